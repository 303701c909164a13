"""What a search found, and how far it came."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Literal, NamedTuple

from playground.core import (
    Action,
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Elapse,
    Fire,
    Forge,
    NotEnabled,
    Recover,
    Replay,
    SetClock,
    World,
    perform,
)
from playground.core.assumptions import breaches
from playground.protocol import Clash, Property, Verdict
from playground.search.errors import Mismatch, SearchError
from playground.search.packed.behaviour import Behaviour
from playground.search.traces.causality import reordered

OFTEN = 20
"""How often a property is asked before it counts as broken: one that draws lots says now this, now
that."""

COVERED = 4
"""Searches with other traitors that stay in memory for the report of lines that never ran."""

LOST = Clash("it was reached, and lost again")

Outcome = Literal["complete", "bounded", "violation"]
Bound = Literal["states", "depth", "seconds", "memory", "walks", "interrupt", "proof"]
Minimal = Literal["shortest", "1-minimal", "circle", "long"]


@dataclass(frozen=True)
class Bounds:
    """Where a search stops; None: nowhere.

    depth    steps from the start
    memory   bytes, of the worlds that it remembers
    """

    states: int | None = None
    depth: int | None = None
    seconds: float | None = None
    memory: int | None = None


@dataclass(frozen=True)
class Violation:
    """A run, from where the search began, that breaks a property.

    trace     the actions of the core that lead there
    world     the world there
    outside   how it leaves the model, if it does
    minimal   "shortest": no run has fewer steps; "1-minimal": no event can be left out; "circle":
              its last steps go round for ever; "long": nobody has waited until it was minimal
    """

    property: Property
    verdict: Verdict
    trace: tuple[Action, ...]
    world: World
    minimal: Minimal = "shortest"
    outside: tuple[str, ...] = ()

    @classmethod
    def of(
        cls, start: World, broken: Property, trace: tuple[Action, ...], minimal: Minimal
    ) -> Violation:
        """The run in the order that is easiest to read, as far as it can be changed: what clients
        saw may be wrong in one order only.  Raises Mismatch if the run does not break the property,
        and SearchError if the property says now this, now that."""
        found = cls._judged(start, broken, trace, minimal)
        easier = trace if minimal == "circle" else reordered(start, trace)
        if easier != trace:
            with suppress(Mismatch, NotEnabled):
                same = cls._judged(start, broken, easier, minimal)
                if set(same.outside) <= set(found.outside):
                    return same
        return found

    @classmethod
    def _judged(
        cls, start: World, broken: Property, trace: tuple[Action, ...], minimal: Minimal
    ) -> Violation:
        worlds, left = [start], dict[str, None]()
        for action in trace:
            done = perform(worlds[-1], action)
            left |= {breach.what: None for breach in breaches(worlds[-1], action, done)}
            worlds.append(done.world)
        systems = worlds[-2:] if broken.kind == "between" else worlds[-1:]
        verdicts = [broken(*systems) for _ in range(OFTEN)]
        if any(verdicts) != all(verdicts):
            said = "asked twice about the same nodes, it says two different things"
            raise SearchError(f"the property {broken.name} is not deterministic: {said}")
        verdict = verdicts[0]
        if verdict:
            said = f"the search says that {broken.name} is broken, and core.step that it is not"
            raise Mismatch(said)
        return cls(broken, verdict, trace, worlds[-1], minimal, tuple(left))

    def phrase(self) -> str:
        """Return "agreement is violated", or "decided may never be reached"."""
        missed = self.property.kind == "eventually" and self.verdict != LOST
        return f"{self.property.name} {'may never be reached' if missed else 'is violated'}"

    def why(self) -> str:
        return self.property.why(self.verdict)


class Progress(NamedTuple):
    """frontier: worlds that are known, but not yet what may happen in them."""

    states: int
    transitions: int
    depth: int
    frontier: int
    seconds: float

    @property
    def rate(self) -> float:
        return self.states / self.seconds if self.seconds else 0.0


@dataclass(frozen=True)
class Result:
    """What a search saw.

    states        distinct worlds, each counted once for every budget of faults left in it
    depth         of the deepest of them
    stopped       by which bound it stopped, if it is not complete
    calls         how many different events were put to a node in how many different states
    never_reached goals that were true in no world
    unseen        properties that see facts of which there never were any
    odds          that a world was missed, as only 64 bits are remembered of each; None if all are
    unfit         what kept a fast search from working on arrays
    workers       that took part, if it needed a cluster
    proof         how many of the states were needed to prove that nothing breaks in all others
    no_proof      why there is no such proof, if that is known
    symmetry      which nodes were interchanged, or why none, if that was asked for
    shifted       how many worlds repeat others with higher ballots, and were not searched again
    cycle         steps that a run can so repeat for ever, without reaching the goal
    behaviour     what the nodes were seen to do
    untried       the bounds that were tighter than the model, such as "no crashes"
    assumed       what the search took on trust when it merged states
    not_promised  violations of properties that the model does not promise; the search went on
    """

    outcome: Outcome
    start: World
    states: int
    transitions: int
    depth: int
    frontier: int
    seconds: float
    calls: int
    stopped: Bound | None = None
    violation: Violation | None = None
    never_reached: tuple[str, ...] = ()
    unseen: tuple[str, ...] = ()
    odds: float | None = None
    unfit: str = ""
    workers: int = 0
    proof: int = 0
    no_proof: str = ""
    symmetry: str = ""
    shifted: int = 0
    cycle: int = 0
    behaviour: Behaviour | None = field(default=None, repr=False)
    untried: tuple[str, ...] = ()
    assumed: tuple[str, ...] = ()
    not_promised: tuple[Violation, ...] = ()

    @property
    def complete(self) -> bool:
        """Was every world within the bounds seen?"""
        return self.outcome == "complete"

    @property
    def rate(self) -> float:
        """States per second."""
        return self.states / self.seconds if self.seconds else 0.0

    def check(self, complete: bool = True) -> Result:
        """Itself, if nothing is broken and everything was tried; else raises AssertionError, which
        tells the run.  `complete=False` is content with what was tried."""
        __tracebackhide__ = True  # pytest shows the line that called it
        if self.violation is not None or (complete and not self.complete):
            raise AssertionError(str(self))
        return self

    def caveats(self) -> list[str]:
        """Return the sentences that qualify a verdict without a violation."""
        found = [f"This assumes that {assumption}." for assumption in self.assumed]
        if self.untried:
            bounds = ", ".join(gap for gap in self.untried if not gap.endswith("not checked"))
            skipped = [gap for gap in self.untried if gap.endswith("not checked")]
            found.append(f"The model allows more than was tried: {'; '.join([bounds, *skipped])}.")
        return found

    def __str__(self) -> str:
        if self.violation is None:
            how = f"stopped by its bound of {self.stopped}" if self.stopped else "complete"
            return "\n".join([f"{self.states} states, {how}; nothing is broken", *self.caveats()])
        broken = self.violation
        kind = {
            "shortest": "a shortest run",
            "1-minimal": "a run without detours",
            "circle": "a run",
            "long": "a run, not made shorter,",
        }
        head = f"{broken.property.name} is violated: {broken.why()}"
        steps = "\n".join(f"  {i}. {told(a)}" for i, a in enumerate(broken.trace, 1))
        left = f"\nit leaves the model: {', '.join(broken.outside)}" if broken.outside else ""
        return f"{head}{left}\n{kind[broken.minimal]} to it:\n{steps}"


def together(before: Result | None, result: Result) -> Result:
    """Two searches as one: they asked the same, of other traitors or by other walks."""
    if before is None:
        return result
    if result.behaviour is not None and before.behaviour is not None:
        result.behaviour.effective |= before.behaviour.effective
        result.behaviour.forged |= before.behaviour.forged
        result.behaviour.collisions.merged |= before.behaviour.collisions.merged
        result.behaviour.earlier = [*before.behaviour.earlier, before.behaviour][:COVERED]
    bounded = result.violation is None and "bounded" in (before.outcome, result.outcome)
    return replace(
        result,
        outcome="bounded" if bounded else result.outcome,
        stopped=result.stopped or (before.stopped if bounded else None),
        states=before.states + result.states,
        transitions=before.transitions + result.transitions,
        depth=max(before.depth, result.depth),
        frontier=before.frontier + result.frontier,
        seconds=before.seconds + result.seconds,
        calls=before.calls + result.calls,
        never_reached=tuple(g for g in result.never_reached if g in before.never_reached),
        unseen=tuple(p for p in result.unseen if p in before.unseen),
        proof=before.proof + result.proof,
        no_proof=before.no_proof if before.stopped else result.no_proof,
        shifted=before.shifted + result.shifted,
        symmetry=before.symmetry or result.symmetry,
        unfit=before.unfit or result.unfit,
        odds=result.odds if before.odds is None else before.odds + (result.odds or 0),
        not_promised=before.not_promised + result.not_promised,
        cycle=before.cycle or result.cycle,
        workers=max(before.workers, result.workers),
    )


def told(action: Action) -> str:
    """An action in about the words of the notation; only a session knows it well."""
    verb = type(action).__name__.lower()
    match action:
        case Ask(pid, what, then):
            return f"{verb} {pid} {' then '.join(map(repr, (what, *then)))}"
        case Fire(pid, what):
            return f"{verb} {pid} {what!r}"
        case Crash(pid, after):
            return f"crash {pid}" if after is None else f"crash {pid} after={after}"
        case Elapse(by):
            return f"{by} passes"
        case SetClock(pid, rate):
            return f"the clock of {pid} goes at {rate}"
        case Recover(pid, amnesia):
            return f"recover {pid} amnesia" if amnesia else f"recover {pid}"
        case Deliver(e) | Drop(e) | Duplicate(e) | Forge(e) | Replay(e):
            return f"{verb} {e!r}"
    return verb
