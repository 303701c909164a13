"""The safety prover, which runs in time slices that alternate with the breadth-first search.

Neither is known to win: only the search finds counterexamples, and only the proof finishes on a
large correct protocol, but it may never end. So the prover's allowance grows with the work that the
search has done, at first faster (WORK_RATIO) and then at the same rate (MAX_LEAD). Work is counted,
not timed, so they alternate in the same way on every machine.

A proof explores regions, each of which stands for many worlds (see the package's docstring). It has
a `Space` of its own, and takes the model, the faults and the work done from the search's.
"""

from collections.abc import Callable
from dataclasses import replace

from playground.checking.model_checker.errors import SearchError, UnsupportedModel
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Widths
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.asynchronous import AsyncRegions
from playground.checking.model_checker.proof.effort import CALL_COST, ProofEffort, SliceExpired
from playground.checking.model_checker.proof.regions import Regions
from playground.checking.model_checker.proof.rounds import RoundRegions
from playground.checking.model_checker.properties.checks import find_vacuous
from playground.checking.model_checker.result import Result
from playground.core import Ask
from playground.core.crash_bounds import total_crashes
from playground.protocol import Property

HEAD_START = 1_500_000
"""The work that the prover may do before the search continues; about a second."""

WORK_RATIO = 10
"""The units of work that the prover may do per unit of the search's work, after HEAD_START."""

MAX_LEAD = 12_000_000
"""The most work that the prover may do beyond the search's, since a proof may never terminate."""

MIN_GROWTH = 1.25
"""The factor by which the allowance must exceed the work done before another slice begins. A slice
first repeats the work that was interrupted, so a short one would achieve nothing.
"""

PROOF_WIDTHS = Widths(body=32, ghost=32, copies=16, history=32, time=32)
"""Field widths so large that memory runs out before they overflow."""


class Prover:
    """The state of a proof attempt.

    proved    no property is violated in any world within the bounds
    obstacle  why there is no proof, once that is known
    """

    def __init__(self, properties: tuple[Property, ...], most_work: int | None = None) -> None:
        self._most_work = most_work
        self.proved = False
        self.obstacle = ""
        self._properties = properties
        self._effort = ProofEffort()
        self._regions: Regions | None = None

    @property
    def bytes(self) -> int:
        return self._regions.bytes if self._regions else 0

    @property
    def states(self) -> int:
        return self._regions.count if self._regions else 0

    def run_slice(self, searched: Space, transitions: int, must_stop: Callable[[], bool]) -> None:
        """Run the prover for one time slice, sized by the work that the breadth-first search has
        done.

        Slices get longer, because each one first repeats the work that was interrupted in the last.
        """
        effort = self._effort
        handler_runs = 2 * searched.behaviour.calls  # the search runs each twice, as a check
        work = transitions + CALL_COST * handler_runs
        allowed = min(HEAD_START + WORK_RATIO * work, MAX_LEAD + work)
        allowed = min(allowed, self._most_work or allowed)
        if self.obstacle or allowed < MIN_GROWTH * effort.done:
            return
        effort.allowed = allowed
        effort.must_stop = must_stop
        try:
            self._regions = self._regions or self._begin(searched)
            self._regions.explore()
            self.proved = True
        except SliceExpired:
            pass
        except UnsupportedModel as unfit:
            self.give_up(str(unfit))
        except SearchError as error:
            self.give_up(f"{error}, though perhaps only beyond these bounds")
        except RecursionError:
            self.give_up("duplicate messages nest the state of a node too deeply")

    def give_up(self, obstacle: str) -> None:
        self.obstacle = obstacle
        self._regions = None

    def complete_result(self, result: Result) -> Result:
        """Return the search's result, completed by the proof if there is one."""
        regions = self._regions
        if regions is None or not self.proved:
            return replace(result, no_proof=self.obstacle)
        missed = {checker.property.name for checker in regions.checkers}
        return replace(
            result,
            outcome="complete",
            stopped=None,
            frontier=0,
            states=result.states + regions.count,
            transitions=result.transitions + regions.steps,
            calls=regions.space.behaviour.calls,
            never_reached=tuple(goal for goal in result.never_reached if goal in missed),
            unseen=find_vacuous(regions.space, self._properties),
            proof=regions.count,
            behaviour=regions.space.behaviour,
        )

    def _begin(self, searched: Space) -> Regions:
        """Return the first region of a proof for this search. Raises UnsupportedModel."""
        _require_supported(searched)
        # Regions cover losses and duplicates anyway, and add the forgeries themselves.
        faults = replace(searched.faults, drops=0, duplicates=0, forgeable=())
        has_duplicates = searched.faults.duplicates or searched.copies or searched.copies_on_demand
        if faults.forgeries and has_duplicates:
            faults = replace(faults, forgeries=None)  # one forgery may arrive several times
        behaviour = Behaviour(searched.start, trusting=True)
        space = Space(behaviour, faults, widths=PROOF_WIDTHS, pairs=searched.pairs)
        kind = RoundRegions if space.rounds else AsyncRegions
        return kind(space, self._properties, searched.forgeries, self._effort)


def _require_supported(space: Space) -> None:
    """Raise UnsupportedModel if the model has a feature that proofs do not cover, such as FIFO
    links.

    Proofs assume that a sent message may arrive at any time and any number of times.
    """
    faults = space.faults
    start = space.start
    failures = total_crashes(faults.crashes) or faults.drops or start.down or start.crash_points
    has_scripted_faults = not all(isinstance(action, Ask) for action in faults.extra)
    obstacles = {
        "FIFO links": space.fifo,
        "links with a capacity, or properties of messages in flight": space.counts_messages,
        "shared memory": start.rules.memory,
        "bounded delays": space.timed and space.awaits_messages,
        "more crashes than a group may have at once": space.outages,
        "the reports of a failure detector": faults.reports != 0,
        "fixed time steps": faults.grain,
        "crashes or losses in rounds": space.rounds and (failures or has_scripted_faults),
    }
    for obstacle, is_present in obstacles.items():
        if is_present:
            raise UnsupportedModel(f"proofs do not cover {obstacle}")
