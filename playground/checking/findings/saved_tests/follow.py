"""Executes a saved run in a protocol that may have been edited since.

Each line takes the message or timer that it describes. If there is none, the protocol may have
gained a phase, so the follower adds steps of kinds that the run does not name. Failing that, it
takes the most similar event that no later line describes, and otherwise the line counts as missed.

A *variation* departs further from the lines. Whatever it does, its steps are ordinary ones or the
run's own faults and inputs, and a session executes them. So any failure that it shows is real.
"""

from collections import Counter, deque
from collections.abc import Callable
from random import Random
from typing import NamedTuple

from playground.catalog.program_names import is_program
from playground.checking.findings.folding import ScriptLine
from playground.checking.findings.saved_tests.script import SavedLine, Script, Subject, refuse_line
from playground.core import CannotStep, Elapse, Fire, NotEnabled
from playground.core.enabled import time_until_due
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.notation.node_names import ANY_NODE
from playground.protocol import Instant
from playground.protocol.events import Send, SetTimer
from playground.protocol.execution import can_handle
from playground.session.schedule import (
    FairSchedule,
    RandomSchedule,
    Schedule,
    enabled_timers,
    why_not_deliverable,
)
from playground.session.selectors import find_kind_and_link
from playground.session.spelling import spell
from playground.session.state import InFlightMessage
from playground.session.transitions import MessageAction, SessionAction
from playground.text.errors import BadInput
from playground.values import replace

MAX_ADDED_STEPS = 20
"""The most steps that are added to bring about the event of one line."""

MAX_CLEARED_STEPS = 200
"""The most steps that are added in one place to get other messages and timers out of the way."""

DETOUR_STEPS = 3
"""The most random steps in one place, and the most lines by which a line is postponed."""

ENDING_STEPS = 40
"""The steps after the last line of a variation, and those of a schedule in a random one."""


class Variation(NamedTuple):
    """How a run departs from its lines.

    new    kinds of message and timer that are taken to be additions to the protocol. Such messages
           arrive at once, and neither ids nor crash points count them.
    noise  the probability of a random departure at each line
    """

    new: frozenset[str] = frozenset()
    noise: float = 0
    seed: int = 0


class Miss(NamedTuple):
    """A line that could not be followed."""

    line: str
    reason: str


class Follower:
    """One execution of a script; without a variation, it stays as close to the lines as it can.

    misses  the lines that were skipped, or whose event had another kind
    folds   the commands that ran a schedule, with their steps
    work    the steps and commands that it has tried, including those that it took back
    """

    def __init__(self, script: Script, variation: Variation | None = None) -> None:
        self.session = script.start.fork()
        self.variation = variation
        self.misses: list[Miss] = []
        self.folds: list[ScriptLine] = []
        self.work = 0
        self.is_complete = False  # no exception has ended it
        self._script = script
        self._rest = deque(script.lines)
        self._new, self._noise, seed = variation or Variation()
        self._random = Random(seed)
        self._new_numbers: set[int] = set()  # those in the ids of messages of new kinds

    @property
    def is_faithful(self) -> bool:
        """Whether it has executed every line, and nothing at random."""
        return not (self.misses or self._noise)

    def follow(self) -> Follower:
        """Execute all lines. Raises BadInput if one is invalid, or the protocol's code fails."""
        while self._rest:
            line = self._rest.popleft()
            try:
                self._follow_line(line)
            except CannotStep as error:  # in a step that was added
                raise refuse_line(line.text, BadInput(str(error))) from error
        if self.variation is None and self.misses:  # other steps may lead to the same failure
            self._execute(c.FinishCommand())
        self.is_complete = True
        return self

    def go_on(self) -> None:
        """Continue after the last line, since the failure may now take more steps."""
        self._run(self._draw_schedule() if self._noise else FairSchedule(), ENDING_STEPS)

    def _follow_line(self, line: SavedLine) -> None:
        if self.variation is not None and not _interrupts_step(line.command):
            self._deliver_new_messages()
            if self._is_lucky(self._noise) and self._depart(line):
                return
        try:
            if self._script.strict and line.has_subject:
                self.session.resolver.check(line.command)
            self._execute(self._adapt(line))
        except BadInput as error:
            if not self._is_impossible_now(line.command, error):
                raise refuse_line(line.text, error) from error
            self.misses.append(Miss(line.text, str(error)))

    def _depart(self, line: SavedLine) -> bool:
        """Add random steps before a line, or postpone it. Return whether it was postponed."""
        distance = self._random.randint(1, DETOUR_STEPS)
        if not self._rest or self._is_lucky(0.5):
            self._run(self._draw_schedule(), distance)
            return False
        self._rest.insert(distance, line)
        return True

    def _adapt(self, line: SavedLine) -> c.Command:
        """Return the command that a line stands for now, after the steps that it needs."""
        command = line.command
        if line.has_subject:
            return self._aim(line)
        if self.variation is None:
            return command
        match command:
            case c.MessageCommand(verb, which):
                flight = self._guess_flight(which.id)
                return self._address(verb, flight) if flight else command
            case c.EditCommand(which) | c.ReplayCommand(which) if which.id:
                return replace(command, which=c.Selector(id=self._renumber(which.id)))
            case c.CrashCommand(pid, int(after)):
                return c.CrashCommand(pid, self._move_crash_point(after))
            case c.TickCommand():
                self._deliver_all(lambda _: True)
            case c.AdvanceCommand(by):
                return c.AdvanceCommand(self._meet_deadlines(by))
            case c.RunCommand(_, steps) if self._noise:
                return replace(command, steps=min(steps, ENDING_STEPS))
            case c.FinishCommand() if self._noise and not is_program(self.session.protocol.name):
                return c.RunCommand("fifo", ENDING_STEPS)
        return command

    # Finding the message or timer of a line

    def _aim(self, line: SavedLine) -> c.Command:
        """Return the command for the event that is most like the line's, or else the line's own."""
        command = line.command
        is_found = self._bring_about(lambda: bool(self._list_candidates(line, exact=True)))
        if not is_found:
            is_found = self._bring_about(lambda: bool(self._list_candidates(line, exact=False)))
        if not is_found or _selects_several(command):
            return command
        candidates = self._list_candidates(line, exact=False)
        chosen = self._random.choice(candidates) if self._is_lucky(self._noise) else candidates[0]
        if line.has_unknown_kind(self.session):
            self.misses.append(Miss(line.text, "the protocol has no event of that name"))
        if isinstance(chosen, Fire):
            return parse(spell(self.session.state, chosen))
        assert isinstance(command, c.MessageCommand)
        return self._address(command.verb, chosen)

    def _list_candidates(self, line: SavedLine, exact: bool) -> list[InFlightMessage | Fire]:
        """Return the events that a line may mean: the nearest first, and then the oldest."""
        distances: list[tuple[int, InFlightMessage | Fire]] = []
        for event in self._list_events(line.command):
            subject = event if isinstance(event, Fire) else event.envelope
            distance = line.measure(self.session, subject)
            if distance == 0 or (distance and not exact and not self._is_reserved(subject)):
                distances.append((distance, event))
        return [event for _, event in sorted(distances, key=lambda pair: pair[0])]

    def _list_events(self, command: c.Command) -> list[InFlightMessage] | list[Fire]:
        state = self.session.state
        if isinstance(command, c.MessageCommand):  # a held message is released before it arrives
            return sorted(state.in_flight(), key=lambda f: f.held != (command.verb == "release"))
        return [Fire(*timer) for timer in sorted(state.world.timers, key=repr)]

    def _is_reserved(self, subject: Subject) -> bool:
        later = (line for line in self._rest if line.has_subject)
        return any(line.measure(self.session, subject) == 0 for line in later)

    def _bring_about(self, is_there: Callable[[], bool]) -> bool:
        """Add steps until an event is there, and return whether it is. Steps that do not help are
        taken back. They are deliveries of kinds that the run does not name, then the same after
        each timer that it does not name, and in a random variation any steps.
        """
        if is_there():
            return True
        history = self.session.history
        mark = history.mark()
        timers = (Fire(*timer) for timer in enabled_timers(self.session.state))
        unnamed = [fire for fire in timers if _name_kind(fire) not in self._script.named]
        for first in (None, *unnamed):
            if first is not None:
                self._take(first)
            if self._step_until(is_there, self._find_unnamed_delivery):
                return True
            history.roll_back(mark)
        if self._noise and self._is_lucky(0.5):
            schedule = self._draw_schedule()
            if self._step_until(is_there, lambda: schedule.next(self.session.state)):
                return True
            history.roll_back(mark)
        return False

    def _step_until(
        self, is_there: Callable[[], bool], choose: Callable[[], SessionAction | None]
    ) -> bool:
        for _ in range(MAX_ADDED_STEPS):
            if is_there() or (action := choose()) is None:
                break
            self._take(action)
        return is_there()

    def _find_unnamed_delivery(self) -> MessageAction | None:
        return self._find_delivery(lambda f: _name_kind(f) not in self._script.named)

    # Keeping a variation inside the model

    def _address(self, verb: c.Verb, flight: InFlightMessage) -> c.MessageCommand:
        """Return the command for a message. In a variation, it waits its turn on a FIFO link."""
        if self.variation and verb == "deliver" and self.session.world.rules.model.fifo:
            link = flight.envelope.src, flight.envelope.dst
            self._deliver_all(
                lambda f: (f.envelope.src, f.envelope.dst) == link and f.order < flight.order
            )
        return c.MessageCommand(verb, c.Selector(id=flight.name))

    def _meet_deadlines(self, by: Instant) -> Instant:
        """Take the steps that a bound on delays demands within some time. Return the time left."""
        delay = self.session.world.rules.model.delay
        for _ in range(MAX_CLEARED_STEPS if delay is not None else 0):
            wait = time_until_due(self.session.world)
            if wait is None or wait >= by:
                break
            action = Elapse(wait) if wait else self._find_due_step()
            if action is None:
                break
            self._take(action)
            by -= wait
        return by

    def _find_due_step(self) -> SessionAction | None:
        if timers := enabled_timers(self.session.state):
            return Fire(*timers[0])
        return self._find_delivery(lambda _: True)  # the oldest message is due first

    # Leaving out what is taken to be new

    def _deliver_new_messages(self) -> None:
        if self._new:
            self._deliver_all(lambda flight: _name_kind(flight) in self._new)

    def _renumber(self, name: str) -> str:
        """Return the present id of a message that had this one before the new kinds were added."""
        self._note_new_numbers()
        number = int(name.strip("m'"))
        for new in sorted(self._new_numbers):
            if new <= number:
                number += 1
        return f"m{number}" + "'" * name.count("'")

    def _note_new_numbers(self) -> None:
        flights = self.session.state.flights.values()
        self._new_numbers |= {each.number for each in flights if _name_kind(each) in self._new}

    def _guess_flight(self, name: str) -> InFlightMessage | None:
        """Return the message that an id may have meant. Earlier releases wrote an id only where
        several messages had the same kind and link, so a random guess is one of those.
        """
        state = self.session.state
        flight = state.flight(self._renumber(name))
        if not self._noise:
            return flight
        flights = state.in_flight()
        routes = Counter(find_kind_and_link(each.envelope) for each in flights)
        ambiguous = [each for each in flights if routes[find_kind_and_link(each.envelope)] > 1]
        is_plausible = flight in ambiguous and self._is_lucky(0.5)
        return flight if is_plausible or not ambiguous else self._random.choice(ambiguous)

    def _move_crash_point(self, after: int) -> int:
        """Return a crash point in the last step: a random one, or the same without new effects."""
        last = self.session.history.recompute_last()
        effects = [e for each in last.step.node_steps for e in each.effects] if last else []
        if self._noise and self._is_lucky(0.5):
            return self._random.randint(0, max(len(effects), after))
        for index, effect in enumerate(effects):
            if index < after and _name_kind(effect) in self._new:
                after += 1
        return after

    # Taking steps

    def _execute(self, command: c.Command) -> None:
        self.work += 1
        steps = self.session.do(command)
        if isinstance(command, c.RunCommand | c.FinishCommand):
            self.work += len(steps)
            self.folds.append(ScriptLine(str(command), steps))

    def _take(self, action: SessionAction) -> None:
        self.work += 1
        self.session.history.do(action)

    def _run(self, schedule: Schedule, steps: int) -> None:
        self.work += self.session.run(schedule, steps)

    def _find_delivery(self, is_wanted: Callable[[InFlightMessage], bool]) -> MessageAction | None:
        state = self.session.state
        wanted = filter(is_wanted, state.in_flight())
        ready = next((each for each in wanted if not why_not_deliverable(state, each)), None)
        return None if ready is None else MessageAction("deliver", ready.key)

    def _deliver_all(self, is_wanted: Callable[[InFlightMessage], bool]) -> None:
        for _ in range(MAX_CLEARED_STEPS):
            self._note_new_numbers()
            if (delivery := self._find_delivery(is_wanted)) is None:
                return
            self._take(delivery)

    def _draw_schedule(self) -> Schedule:
        return RandomSchedule(self._random.getrandbits(32))

    def _is_lucky(self, probability: float) -> bool:
        return self._random.random() < probability

    # Telling an edit from an error

    def _has_known_nodes(self, command: c.MessageCommand | c.FireCommand) -> bool:
        if isinstance(command, c.MessageCommand):
            pids = {*command.which.srcs, *command.which.dsts}
        else:
            pids = {command.pid}
        return pids <= {ANY_NODE, *self.session.world.nodes}

    def _is_impossible_now(self, command: c.Command, error: BadInput) -> bool:
        """Check whether a refused line is valid for this protocol, and only the state rules it out.
        Without its inputs, nodes or forgeries a run would test nothing, so those must stay valid.
        """
        cause = error.__cause__
        if isinstance(cause, CannotStep) and not isinstance(cause, NotEnabled):
            return False  # the protocol's code has failed
        if isinstance(command, c.MessageCommand | c.FireCommand) and not self._script.strict:
            return is_program(self.session.protocol.name) or self._has_known_nodes(command)
        resolver = self.session.resolver
        try:
            resolver.check(command)
        except BadInput:
            return False
        if isinstance(command, c.AskCommand):  # it is always possible at a node that accepts it
            ask = resolver.ask(command)
            return can_handle(self.session.world.nodes[ask.pid], type(ask.input))
        return True


def _interrupts_step(command: c.Command) -> bool:
    return isinstance(command, c.CrashCommand) and command.after is not None


def _selects_several(command: c.Command) -> bool:
    if not isinstance(command, c.MessageCommand):
        return False
    which = command.which
    return which.wild or len(which.srcs) > 1 or len(which.dsts) > 1


def _name_kind(item: object) -> str:
    """Return the kind of the message or timer in a flight, an action or an effect, or else ""."""
    match item:
        case InFlightMessage(envelope=envelope):
            return type(envelope.message).__name__
        case Send(message=message):
            return type(message).__name__
        case Fire(timer=timer) | SetTimer(timer=timer):
            return type(timer.bare).__name__
    return ""
