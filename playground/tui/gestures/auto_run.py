"""The live schedule on the screen: one step at a time, or continuously.

A continuous run takes its steps on the ticks of a timer, one frame per tick. The schedule skips
simulated time at no cost, so timeouts would follow each other as fast as deliveries do. To prevent
that, skipped time builds up a wait, which is counted in steps and shrinks with every tick. Until it
is over, no frame begins with a timer, and the demo gives idle nodes no input. Other steps go on.
For example, skipping 10 time units adds a wait of 5 steps, which is a second at 5 steps a second.

In free play, a protocol's `Demo` adds to a live run: delays of messages, a recurring input for idle
nodes, and cues, which are commands for given steps, such as {12: "crash p3"}. A cue is the only
command here that is a string.
"""

from bisect import bisect_left

from textual.screen import ModalScreen

from playground.core import Fire
from playground.notation import commands as c
from playground.protocol.demos import Demo
from playground.session.demo import choose_command, demo_of, find_addition, find_next_action
from playground.session.state import State
from playground.text.english import format_count
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.part import GesturePart, PlayView
from playground.tui.textual_internals import count_unsent_writes
from playground.values import replace

SPEEDS = (1, 2, 5, 10, 20, 50, 100, 200)
"""The run speeds, in steps per second."""

MAX_FRAME_RATE = 20
"""The most frames per second. At a higher speed, a frame takes several steps."""

UNITS_PER_STEP = 2
"""The skipped simulated time that adds one step to the wait.

Without a wait, an isolated node would resend at every step and flood the queue.
"""

LONGEST_WAIT = 15
"""The maximum number of ticks that a continuous run waits for the next timer."""

RECURRING_WAIT = 4
"""The number of ticks for which the nodes stay idle before a demo's recurring input."""

MAX_PENDING_WRITES = 3
"""The number of pending terminal writes, about one frame, above which no frame is drawn."""


class AutoRun(GesturePart):
    """A run that continues until a key ends it.  It waits during dialogs and while the nodes are
    idle, so that requests and faults can be added to a running cluster."""

    def __init__(self, play: PlayView, commands: Commands) -> None:
        super().__init__(play)
        self._commands = commands
        self._ticking = commands.live_run  # holds the timer, and is true while that is set
        self._demo = Demo() if self.opened.playback else demo_of(self.session.protocol)
        self._speed = min(bisect_left(SPEEDS, self._demo.speed), len(SPEEDS) - 1)  # an index
        self._wait = 0.0
        self._idle: State | None = None  # in which this run found nothing to do
        self._reached: State | None = None  # by the last tick of this run

    @property
    def running(self) -> str:
        """The speed indicator, such as "▶ 5 events/s", or "" while paused."""
        if not self._ticking:
            return ""
        return f"▶ {format_count(SPEEDS[self._speed], 'event')}/s" if self.moving else "▶ idle"

    @property
    def moving(self) -> bool:
        """Whether the run is on and may have work. An idle run resumes once the state changes."""
        return bool(self._ticking) and self.session.state is not self._idle

    @property
    def has_recurring_input(self) -> bool:
        """Whether the demo would give idle nodes an input, such as the next block to mine."""
        return find_addition(self.session, self._demo, None) is not None

    def step(self) -> None:
        """Take one step of the live schedule, or report why none is possible."""
        command = choose_command(self.session, self._demo, find_next_action(self.session))
        if command is None:
            self._commands.explain_idle()
        else:
            self.report(self._execute(command))

    def _execute(self, command: c.Command | str, continues: bool = False) -> str | None:
        """Execute a command or a cue. A cue is announced, since nobody asked for it."""
        wrong = self._commands.do(command, continues)
        if not isinstance(command, str):
            return wrong
        if wrong:  # as in an edited copy of the protocol; the run goes on without cues
            self._demo = replace(self._demo, cues={})
        self.play.notice(f"the demo {'skips' if wrong else 'adds'} `{command}`", wrong=False)
        return None

    def action_run(self) -> None:
        """Start the run, or pause it."""
        if not self._ticking:
            self._reached = None
            self._idle = None
            self._wait = 0
            self._start()
        else:
            self.pause()
        self.play.sync()

    def pause(self) -> None:
        self._ticking.stop()

    def change_speed(self, by: int) -> None:
        self._speed = max(0, min(len(SPEEDS) - 1, self._speed + by))
        if self._ticking:
            self._start()
            self.play.sync()
        else:
            self.play.notice(f"speed: {SPEEDS[self._speed]} events per second", wrong=False)

    def _start(self) -> None:
        rate = min(SPEEDS[self._speed], MAX_FRAME_RATE)
        self._ticking.set(self.screen.set_interval(1 / rate, self._tick))

    def _tick(self) -> None:
        """Run one frame, which is several steps at a high speed.

        Skip the frame while a slow terminal lags behind, or the run would seem to continue after a
        pause.
        """
        app = self.screen.app
        backed_up = count_unsent_writes(app) > MAX_PENDING_WRITES
        if not self.moving or backed_up or isinstance(app.screen, ModalScreen):
            return
        steps = max(1, SPEEDS[self._speed] // MAX_FRAME_RATE)
        action = find_next_action(self.session)
        self._wait = max(0, self._wait - steps)
        command = choose_command(self.session, self._demo, action, steps)
        wakes_idle_nodes = action is None and command is not None
        if self._wait and (isinstance(action, Fire) or wakes_idle_nodes):
            return
        if command is None:
            self._become_idle()
        else:
            self._run_frame(command, steps)

    def _become_idle(self) -> None:
        self._idle = self.session.state
        if self.opened.waits_for_script:  # otherwise the script's key would only end this run
            self.pause()
        self.play.sync(self.play.since)
        self._commands.explain_idle()

    def _run_frame(self, command: c.Command | str, steps: int) -> None:
        """Execute a frame of at most `steps` steps, and pause at an error or a new violation."""
        if self._idle is not None:
            self._idle = None
            self.screen.app.clear_notifications()  # the nodes are no longer waiting
        before = self.session.state
        # Frames that follow each other without another command in between are undone as one.
        wrong = self._execute(command, continues=before is self._reached)
        self._reached = self.session.state
        added_wait = float(self._reached.clock.now - before.clock.now) / UNITS_PER_STEP
        self._wait = min(self._wait + added_wait, LONGEST_WAIT * steps)  # a tick takes off `steps`
        if self._demo.recurring and find_next_action(self.session) is None:
            self._wait = RECURRING_WAIT * steps
        if wrong or len(self._reached.list_alarms()) > len(before.list_alarms()):
            self.pause()
            self.play.notice(wrong or "paused: a property is violated")
            self.play.sync()

    def action_faster(self) -> None:
        self.change_speed(1)

    def action_slower(self) -> None:
        self.change_speed(-1)
