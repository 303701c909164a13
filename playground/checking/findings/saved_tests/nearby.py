"""Searches the variations of a saved run for the failure that the run itself no longer shows.

The first variations stay faithful to the lines, and only take some kinds of message or timer to be
new. The others depart from the run at random. All are seeded, and the search ends after a fixed
amount of work, so a test has the same result on every machine.

A variation must not accuse a fixed protocol of what was never promised. So it counts only if its
failure is a bug, or needs no more than the saved run did.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import count
from random import Random
from typing import NamedTuple

from playground.catalog.program_names import is_program
from playground.checking.findings.saved_tests.follow import Follower, Variation
from playground.checking.findings.saved_tests.script import Script
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.liveness.judge import judge_run
from playground.checking.model_checker.liveness.ruling import Ruling
from playground.core import CannotStep
from playground.protocol import Message, Property, Timer
from playground.session.session import Session
from playground.session.verdicts import FAILURES, FairRun, blame, run_to_end
from playground.text.errors import BadInput

NEARBY_WORK = 12_000
"""The steps of one search, which take a few seconds at most."""

MIN_RUN_WORK = 30
"""The least that a variation is charged, so that a short run is not varied without end."""

PROGRAM_RUN_WORK = 1_000
"""The same for a real program, whose processes start anew for each variation."""

GOAL_STEPS = 200
"""The fair steps in which most variations reach a goal, so that it needs no closer look."""

GOAL_WORK = 300
"""What that closer look is charged."""

DEPARTURES = (0.5, 1, 2, 4, 8)
"""The mean numbers of random departures per run, which successive variations take in turn."""

MAX_NOISE = 0.6
"""The highest probability of a departure at one line. A postponed line must come up in the end."""


class Assertion(NamedTuple):
    """What a test asserts about a property.

    bug      the saved failure was a bug, so one that the model excuses does not count
    reached  the goal must hold at the end of the run, and not merely be within reach
    """

    property: Property
    bug: bool = True
    reached: bool = False

    def is_refuted_by(self, session: Session) -> bool:
        """Check whether a session that has played the saved run shows the failure."""
        p = self.property
        if p.kind == "eventually":
            status = session.stored_verdicts()[p.name]
            if not session.state.step:  # a dead end may begin at the start
                status = run_to_end(session.compute_outlook_from_start()).statuses[p.name]
            is_missed = status != "reached" if self.reached else status in FAILURES
            is_excusable = self.bug and status != "violated"
            return is_missed and (not is_excusable or is_owed(session, p))
        broken = (each for each in session.state.broken if each.property == p.name)
        return any(not self.bug or blame(session.state, p, each).bug for each in broken)


class NearbySearch:
    """A search around `saved`, the execution of a script that stays closest to its lines.

    runs  the number of variations that it has executed
    """

    def __init__(self, script: Script, saved: Follower) -> None:
        self.runs = 0
        self._script = script
        self._saved = saved.session
        self._work = 0

    def find_failures(self, assertions: Sequence[Assertion]) -> dict[str, Follower]:
        """Return a variation that refutes each assertion, by property name, as far as found."""
        found: dict[str, Follower] = {}
        is_real = is_program(self._script.start.protocol.name)
        self._work = 0
        for variation in self._list_variations():
            left = [each for each in assertions if each.property.name not in found]
            if not left or self._work >= NEARBY_WORK:
                break
            run = Follower(self._script, variation)
            # An exception ends only this variation: it is not the failure that the test is about.
            with suppress(BadInput, CannotStep, SearchError):
                run.follow()
                if all(each.property.kind != "eventually" for each in left):
                    run.go_on()
            with suppress(BadInput, CannotStep, SearchError):
                found |= {each.property.name: run for each in left if self._refutes(run, each)}
            self.runs += 1
            self._work += max(run.work, PROGRAM_RUN_WORK if is_real else MIN_RUN_WORK)
        return found

    def find_other_failures(self) -> dict[str, Follower]:
        """Search for the failure of any property that does not fail in the saved run. Goals take
        more work, so they get a search of their own.
        """
        assertions = [Assertion(p) for p in self._saved.properties]
        statuses = self._saved.stored_verdicts()
        invariants = (each for each in assertions if each.property.kind != "eventually")
        safety = [each for each in invariants if not each.is_refuted_by(self._saved)]
        unstuck = (each for each in assertions if statuses[each.property.name] not in FAILURES)
        goals = [each for each in unstuck if each.property.kind == "eventually"]
        # The test of a run that leaves the model may be about a failure that is no bug.
        is_excused = bool(self._saved.state.outside) and not self._saved.state.broken
        excused = [each._replace(bug=False) for each in safety if is_excused]
        return self.find_failures(excused) | self.find_failures(safety) | self.find_failures(goals)

    def _list_variations(self) -> Iterator[Variation]:
        events = self._script.start.protocol.events.values()
        kinds = {each.__name__ for each in events if issubclass(each, Message | Timer)}
        unnamed = sorted({*kinds, *self._saved.state.sent} - self._script.named)
        guesses = [frozenset[str](), frozenset(unnamed), *(frozenset({kind}) for kind in unnamed)]
        faithful = [Variation(new) for new in dict.fromkeys(guesses)]
        random = Random(0)
        # The two sorts alternate, so that neither uses up the work where runs are long.
        for seed in count():
            if seed < len(faithful):
                yield faithful[seed]
            departures = DEPARTURES[seed % len(DEPARTURES)]
            noise = min(departures / max(len(self._script.lines), 1), MAX_NOISE)
            new = random.choice(guesses) if random.random() < 0.5 else frozenset[str]()
            yield Variation(new, noise, seed)

    def _refutes(self, run: Follower, assertion: Assertion) -> bool:
        session = run.session
        p = assertion.property
        for broken in session.state.broken:
            if broken.property == p.name:
                needs_no_more = _list_breached(session) <= _list_breached(self._saved)
                return blame(session.state, p, broken).bug or (not assertion.bug and needs_no_more)
        return p.kind == "eventually" and run.is_complete and self._misses_goal(run, assertion)

    def _misses_goal(self, run: Follower, assertion: Assertion) -> bool:
        """Judge a faithful run as the saved one. Any other must end in a dead end that is a bug."""
        session = run.session
        goal = assertion.property
        if goal.name in session.state.goals:
            return False
        if run.is_faithful:
            self._work += GOAL_WORK
            return assertion.is_refuted_by(session)
        # A random step may have given a client's next input, which its line then gave again.
        if not Counter(session.state.list_asks()) <= Counter(self._saved.state.list_asks()):
            return False
        ahead = session.fork()
        self._work += ahead.run(FairRun(lambda state: goal.name in state.goals), GOAL_STEPS)
        if goal.name in ahead.state.goals or session.world.cuts:
            return False
        self._work += GOAL_WORK
        is_stuck = session.stored_verdicts()[goal.name] in FAILURES
        return is_stuck and _judge(session, goal).is_bug


def is_owed(session: Session, goal: Property) -> bool:
    """Check whether the protocol has to reach a goal after this session's run."""
    if is_program(session.protocol.name):  # its workload has already made the final requests
        return True
    return not _judge(session, goal).is_excused


def _judge(session: Session, goal: Property) -> Ruling:
    return judge_run(session.world, (), goal, session.state.summarise_past())


def _list_breached(session: Session) -> set[str]:
    return {each.breach.assumption for each in session.state.outside}
