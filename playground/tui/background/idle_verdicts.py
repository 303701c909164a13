"""Computes the verdicts that need lookahead in idle time, so that they never delay a key press.

A state's quick verdicts are shown at once. Its `Outlook`, which says whether its open goals and
requests are stuck, takes trial runs. These start after a short idle time and run in slices, between
which keys are handled. So do the replays that tell whether a violation outside the model is a bug.
Only one computation is alive at a time.
"""

from collections.abc import Callable, Sequence
from functools import cached_property, partial
from time import perf_counter

from textual.screen import Screen

from playground.core import Crash
from playground.core.requests import RequestIdentity
from playground.player.open_session import OpenSession
from playground.session.outlook import Outlook, compute_outlook_from, has_pending_request
from playground.session.playback.waivers import list_checked_properties
from playground.session.state import State
from playground.session.transitions import CrashInStep
from playground.session.verdicts import Computation, quick_verdicts, run_to_end
from playground.text.styled_text import Cell
from playground.tui.timers import TimerSlot
from playground.views.progress import find_forgotten, list_notes, list_rows
from playground.views.property_rows import PropertyRow
from playground.views.violation import lead_with_violation

IDLE_SECONDS = 0.15
"""The idle time in seconds before slow verdicts are computed."""

SLICE_SECONDS = 0.001
PAUSE_SECONDS = 0.001
"""The length in seconds of one slice of work, and of the pause for keys and drawing after it.

A key that arrives during a slice waits for its end, so a slice is much shorter than a key's work.
Textual shortens each pause by half a millisecond, so that one of that length would be none.
"""

MAIN_PROPERTIES = 2
"""A protocol declares its promises first, and then the lemmas that a class has not met."""


class IdleVerdicts:
    """Holds the verdicts on the state that a screen shows, and calls `show` when it has more."""

    def __init__(self, screen: Screen[None], opened: OpenSession, show: Callable[[], None]) -> None:
        self._screen = screen
        self._opened = opened
        self._session = opened.session
        self._show = show
        self._timer = TimerSlot()
        self._state = opened.session.state
        self._outlook = Outlook()
        self._work: Computation[Outlook] | None = None
        self._situation: object = None  # the faults, requests and goals of `_state`
        self._is_postponed = False
        self._forgotten: frozenset[RequestIdentity] = frozenset()

    @property
    def forgotten(self) -> frozenset[RequestIdentity]:
        """The requests left unanswered by the latest outlook without an outage; none in a script.

        They outlast that outlook, or a card would flicker between "waits" and "no answer".
        """
        is_scripted = self._opened.playback is not None and not self._opened.has_left_script
        return frozenset() if is_scripted else self._forgotten

    @property
    def is_pending(self) -> bool:
        """Whether an outlook is being computed, which may yet find a goal stuck."""
        return bool(self._timer)

    def list_shown(self, asking: bool) -> tuple[list[PropertyRow], list[Cell]]:
        """Return the verdicts and the notes for the bar, which are fewer while `asking`."""
        rows = self._opened.select_shown(self.list_rows(), asking)
        return rows, [] if asking else self.list_notes()

    def select_projected(self, rows: Sequence[PropertyRow]) -> list[PropertyRow]:
        """Leave out what tells a class nothing: further properties that hold and that the lesson
        does not check, and goals that hold only because nothing was asked or a node has crashed.
        """
        holding = [row.name for row in rows if row.word == "holds"]
        omitted = {name for name in holding[MAIN_PROPERTIES:] if name not in self._checked}
        for name, since in self._state.goals.items():
            if not since or isinstance(self._session.history.action(since), Crash | CrashInStep):
                omitted.add(name)
        return [row for row in rows if row.name not in omitted]

    @cached_property
    def _checked(self) -> set[str]:
        """The properties that the lesson checks, except lemmas."""
        script = self._opened.playback
        promises = [each for each in self._session.properties if not each.lemma]
        return list_checked_properties(promises, script.scenario) if script else set()

    def list_notes(self) -> list[Cell]:
        return list_notes(self._state, self._outlook)

    def list_rows(self) -> list[PropertyRow]:
        """Return the quick verdicts, with each open goal that the outlook finds stuck marked so."""
        rows = list_rows(self._session, self._state, self._outlook)
        return lead_with_violation(rows, self._state)

    def follow(self, state: State, moving: bool = False) -> None:
        """Take a state, and look ahead from it in the next idle period.

        `moving` says that a live run is taking steps, so that there will be no idle period.
        """
        world = state.world
        pending = [(each.pid, each.input) for each in state.requests if each.pending]
        situation = world.down, world.cuts, state.asks, pending, set(state.goals)
        is_faulty = bool(world.down or world.cuts)
        is_same_outage = is_faulty and situation == self._situation
        is_same_state = state is self._state
        if state.step < self._state.step:
            self._forgotten = frozenset()
        self._state = state
        self._situation = situation
        if moving:
            self._follow_moving(state, is_faulty, keeps_outlook=is_same_outage)
        else:
            self._follow_still(state, keeps_outlook=is_same_outage and is_same_state)

    def _follow_still(self, state: State, keeps_outlook: bool) -> None:
        """Start the computation for a run that stands still. A kept outlook shows until it ends."""
        self.cancel()
        if not keeps_outlook:
            self._outlook = Outlook()
        if self._needs_outlook(state):
            self._start(IDLE_SECONDS, self._judge(), only_in=state)

    def _judge(self) -> Computation[Outlook]:
        if self._lacks_replay():
            from playground.why.analysis import settle_blames  # the first frame does without it

            yield from (None for _ in settle_blames(self._session))
        return (yield from self._session.compute_outlook())

    def _lacks_replay(self) -> bool:
        return any(self._session.find_blame(each).lacks_replay for each in self._state.broken)

    def _follow_moving(self, state: State, is_faulty: bool, keeps_outlook: bool) -> None:
        """Compute one outlook for all steps of a live run until a fault, a request or a goal
        changes. It needs none while all nodes are up and connected.
        """
        if keeps_outlook and (self._timer or self._outlook.statuses):
            return  # it is being computed, or known
        self.cancel()
        if not keeps_outlook:
            self._outlook = Outlook()
        if is_faulty and self._needs_outlook(state):
            work = compute_outlook_from(state, self._session.properties)
            self._start(IDLE_SECONDS, work, only_in=None)

    def _needs_outlook(self, state: State) -> bool:
        """Check whether this is the session's state, and a verdict on it may yet change."""
        if state is not self._session.state:
            return False
        has_open_goal = "open" in quick_verdicts(state, self._session.properties).values()
        return has_open_goal or has_pending_request(state) or self._lacks_replay()

    def finish(self) -> None:
        """Compute the verdicts on the current state at once."""
        self.cancel()
        self._state = self._session.state
        self._take(run_to_end(self._judge()))

    def _take(self, outlook: Outlook) -> None:
        self._outlook = outlook
        world = self._state.world
        if not (world.down or world.cuts):  # else a request may only be waiting for the repair
            self._forgotten = find_forgotten(outlook)
        self._show()

    def postpone(self) -> None:
        """Wait for another idle period, so that no slice comes between a key and its effect."""
        self._is_postponed = True

    def cancel(self) -> None:
        self._work = None
        self._timer.stop()

    def _start(self, delay: float, work: Computation[Outlook], only_in: State | None) -> None:
        """Schedule a slice of `work`, which is abandoned once the session has left the state
        `only_in`. With None, it goes on while the run takes steps.
        """
        self._work = work
        self._is_postponed = False
        self._timer.set(self._screen.set_timer(delay, partial(self._compute, work, only_in)))

    def _compute(self, work: Computation[Outlook], only_in: State | None) -> None:
        """Compute for one time slice, and then show the outlook or schedule the next slice."""
        if work is not self._work:  # a timer that was stopped may already have queued this call
            return
        self._timer.stop()
        if self._is_postponed:
            self._start(IDLE_SECONDS, work, only_in)
            return
        until = perf_counter() + SLICE_SECONDS
        while only_in is None or self._session.state is only_in:
            try:
                next(work)
            except StopIteration as stop:
                self._take(stop.value)
                return
            if perf_counter() > until:
                self._start(PAUSE_SECONDS, work, only_in)
                return
