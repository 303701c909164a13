"""The *ending* of a run that misses a goal: the repairs that were made in vain, as its last steps.

A run may be stuck because nobody has reported a crash yet, and the correct protocol would be stuck
there too. The bug then lies in what the report sets off. So a counterexample ends only after the
recoveries, the oracles' reports, the inputs that users owe and the repeated requests, each with a
command of its own. Between them runs the live schedule, as on `run live`.
"""

from collections.abc import Iterable
from contextlib import suppress

from playground.checking.findings.counterexample import spell_action
from playground.checking.findings.folding import ScriptLine
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.liveness.dead_ends import is_dead_end
from playground.checking.model_checker.timekeeping import stop_if_overdue
from playground.core import Ask, CannotStep, Heal, Recover
from playground.core.client_programs import required_inputs
from playground.core.repairs import Release, Repeat, list_fault_ends, list_repeats
from playground.notation.property_names import caption
from playground.protocol import Property
from playground.session.live import LiveSchedule, SettlingSchedule
from playground.session.nominal import report_topic
from playground.session.session import Session
from playground.text.errors import BadInput

MAX_LIVE_STEPS = 1_000
"""Steps of the live schedule after each round of requests."""

DEAD_END_STEPS = 60
"""The same in a dead end, where the steps prove nothing, and only let requests get their turn."""

OWED_PER_NODE = 3
"""The rounds of owed inputs, such as unlocks, per node after each round of requests."""


class Ending:
    """Continues a session whose faults have stopped, towards a goal. `lines` are its commands.

    If it `is_optional`, it raises Stopped at the deadline.
    """

    def __init__(self, session: Session, goal: Property, is_optional: bool = False) -> None:
        self.session = session
        self.lines: list[ScriptLine] = []
        self._goal = goal
        self._is_optional = is_optional
        self._repaired = 0  # the number of lines up to the last repair

    def advance(self, requests: Iterable[Ask] = (), limit: int | None = None) -> bool:
        """Submit requests, and let the run settle, with the inputs that users owe, such as unlocks.
        Return whether it reaches the goal.
        """
        session = self.session
        for flight in session.state.in_flight():
            if flight.held:
                self._execute(f"release {flight.name}")
        self.submit(requests)
        reached = self._settle(limit or MAX_LIVE_STEPS)
        for _ in range(OWED_PER_NODE * len(session.nodes)):
            before = session.world
            if reached or not self.submit(required_inputs(before)):
                break
            reached = self._settle(limit or MAX_LIVE_STEPS)
            if session.world == before:
                break
        return reached

    def submit(self, actions: Iterable[Ask | Heal | Recover]) -> bool:
        """Take those of the actions that are possible, and return whether any was."""
        count = len(self.lines)
        for action in actions:
            command = spell_action(self.session, action)
            if self.session.refusal(command) is None:
                self._execute(command)
                self._repaired = len(self.lines)
        return len(self.lines) > count

    def _execute(self, command: str) -> None:
        self.lines.append(ScriptLine(command, self.session.execute(command)))

    def _settle(self, limit: int) -> bool:
        """Run the live schedule, and return whether it reaches the goal."""
        session = self.session
        name = self._goal.name
        live = SettlingSchedule(session.properties, lambda s: name in s.goals, session.seed)
        since = session.state.step
        reached = False
        for count in range(limit):
            if (action := live.next(session.state)) is None:
                break
            if self._is_optional:
                stop_if_overdue()
            if isinstance(action, Ask) and report_topic(action):
                self._fold_steps(since)
                self.submit([action])
                since = session.state.step
            else:
                session.history.do(action)
            # Where traffic never ends, the goal may hold only now and then. So it is enough that it
            # holds at any step in the second half.
            reached |= count >= limit // 2 and name in session.state.goals
        self._fold_steps(since)
        return reached or name in session.state.goals

    def _fold_steps(self, since: int) -> None:
        """Add one line for the steps of the live schedule after step `since`."""
        state = self.session.state
        if steps := range(since + 1, state.step + 1):
            outcome = "holds" if self._goal.name in state.goals else "is not reached"
            goal = caption(self._goal.name, self._goal.label)
            sentence = f"The live schedule runs without faults, and {goal} {outcome}."
            self.lines.append(ScriptLine(f"run live {len(steps)}", steps, sentence))

    def drop_last_wait(self) -> None:
        """Take back the steps after the last repair."""
        if waits := self.lines[self._repaired :]:
            self.session.history.go(waits[0].steps.start - 1)
        del self.lines[self._repaired :]
        self.session = self.session.fork()  # a copy has no steps beyond its current one


def repair_in_vain(dead: Session, goal: Property, workload: Iterable[Ask]) -> Ending:
    """Continue a copy of a session that is in a dead end, with the repairs that leave it in one.

    Those are all if the dead end is a bug. Otherwise the recoveries, and then the repeated
    requests, are left out: they are what the goal waits for. A request of the `workload` whose
    node is down, so that it was never made, counts as one to repeat.
    """
    world = dead.world
    made = {(request.pid, request.input) for request in dead.state.requests}
    unmade = [a for a in workload if a.pid in world.down and (a.pid, a.input) not in made]
    ends = list_fault_ends(world)
    healing = tuple(each for each in ends if isinstance(each, Heal))
    allowed = ends if world.rules.model.recovery else healing
    for fault_ends, repeats in dict.fromkeys([(allowed, True), (healing, True), (healing, False)]):
        with suppress(BadInput, CannotStep, SearchError):  # a handler may refuse a repair
            ending = Ending(dead.fork(), goal)
            _end_faults(ending, fault_ends)
            if repeats:
                ending.submit(_list_repeats(ending.session, unmade))
            ending.drop_last_wait()
            if not ending.lines or is_dead_end(ending.session.world, goal):
                return ending
    return Ending(dead.fork(), goal)


def _end_faults(ending: Ending, fault_ends: Iterable[Heal | Recover]) -> None:
    """End these faults, let the oracles report the others, and let the run settle."""
    session = ending.session
    ending.submit(fault_ends)
    oracle = LiveSchedule(session.properties)
    report = oracle.report(session.state)
    while report and ending.submit([report]):
        report = oracle.report(session.state)
    ending.advance(limit=DEAD_END_STEPS)


def _list_repeats(session: Session, unmade: Iterable[Ask]) -> list[Ask]:
    past = session.state.summarise_past()
    repeats = list_repeats(past.requests, session.world, past.has_failed_node)
    repeats += [Repeat(ask.pid, (ask.input,)) for ask in unmade]
    asks = (ask for each in repeats for ask in Release(session.world).list_asks(each))
    return [ask for ask in dict.fromkeys(asks) if not report_topic(ask)]
