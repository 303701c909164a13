"""The space-time diagram as text: a lane per node, a row per step, time goes down.

An arrow is drawn on the row of its arrival and names its message; the row of a step that sends
lists what it sends.

    ╌  a message that others have overtaken
    ●  the node that ran       ×  a message lost       ┊  a lane that is down
    ✖  a crash                 ▲  a recovery           ═  a cut, across the lanes
    ✂  a crash to come, in the middle of a step
    ‶  a duplicate             !  a forgery            ~  an edit
    ☠  corrupt                 ◌  a belief, or a clock that is set
    ║  a link is cut
    ┄  a round is over, or time has passed
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from typing import NamedTuple

from playground.protocol import Pid
from playground.session.branch import Branch
from playground.session.causality import Order, Vector, Vectors, orders
from playground.session.events import StepRecord, tell
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
)
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, length, line, width
from playground.views.canvas import Canvas, Lanes
from playground.views.view import at_once, refuses, say

PATIENCE = 40
"""How many steps are looked through for a message that has overtaken another."""

CHUNK = 48
"""How many steps are told at once."""

COUNTED = 5_000
"""How many steps have vector clocks: they are counted from the start."""

KEPT = 20_000
"""How many told steps are kept at hand."""


class DiagramStep(NamedTuple):
    """A step, who was down after it, the step that sent what it is about, if any, and whether a
    link was cut after it; `late` tells that the receiver had got a message meanwhile that was sent
    after this one, or that its round had ended.

    Messages that were sent on starting have the cause 0.
    """

    event: StepRecord
    down: frozenset[Pid]
    cause: int | None = None
    cut: bool = False
    late: bool = False


class StepLog:
    """The steps of the line where a session is, told on demand.  What was told of a step of a
    branch stays true, unless it is taken back."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._told: dict[tuple[Branch, int], DiagramStep] = {}
        self._rows: dict[int, tuple[DiagramStep, DiagramStep]] = {}  # as told, and as drawn
        self._states: dict[tuple[Branch, int], State] = {}  # around the last traced step
        self._taken_back = session.history.taken_back
        self._counted: tuple[Branch, Vectors] | None = None

    def __len__(self) -> int:
        """The number of the last step of this line, also when we have gone back."""
        return self._session.history.branch.tip

    def __getitem__(self, step: int) -> DiagramStep:
        """Step `step`, from 1."""
        self._forget()
        branch = self._session.history.branch
        key = branch.owner(step), step
        if key not in self._told:
            self._tell(branch, step)
        return self._told[key]

    def row(self, step: int) -> DiagramStep:
        """The same, with what the steps before it say of it."""
        moment = self[step]
        known = self._rows.get(step)
        if known is None or known[0] is not moment:
            known = self._rows[step] = moment, moment._replace(late=self._is_late(step, moment))
        return known[1]

    def state(self, step: int) -> State:
        """Return the state after a step. Its neighbours are kept, since a seek replays many."""
        self._forget()
        history = self._session.history
        if not step or history.at_hand(step) is not None:
            return history.at(step)
        owner = history.branch.owner
        if (owner(step), step) not in self._states:
            near = history.walk(max(step - CHUNK, 1), min(step + CHUNK, len(self)))
            self._states = {(owner(n), n): result.state for n, result in near}
        return self._states[owner(step), step]

    def _is_late(self, step: int, moment: DiagramStep) -> bool:
        cause, dst = moment.cause, moment.event.dst
        if cause is None or moment.event.action != "deliver":
            return False
        between = (self[n] for n in range(max(cause, step - PATIENCE) + 1, step))
        return any(
            m.event.action == "tick" or (m.event.dst == dst and (m.cause or 0) > cause)
            for m in between
        )

    def _forget(self) -> None:
        """What was told while something was under way that could not be done in the end."""
        if self._taken_back != self._session.history.taken_back:
            self._taken_back = self._session.history.taken_back
            self._told.clear()
            self._states.clear()
            self._counted = None

    def _tell(self, branch: Branch, step: int) -> None:
        if len(self._told) > KEPT:
            self._told.clear()
            self._rows.clear()
        first = last = step
        while (
            first > max(1, step - CHUNK) and (branch.owner(first - 1), first - 1) not in self._told
        ):
            first -= 1
        while last < min(branch.tip, step + CHUNK):
            last += 1
        for moment in self._walk(first, last):
            n = moment.event.n
            self._told[branch.owner(n), n] = moment

    def _walk(self, first: int, last: int) -> Iterator[DiagramStep]:
        history = self._session.history
        before = history.at(first - 1)
        for n, result in history.walk(first, last):
            deed = history.deed(n)
            world = result.state.world
            event, cause = tell(before, deed, result), self._cause(before, deed)
            yield DiagramStep(event, world.down, cause, bool(world.cuts))
            before = result.state

    def _cause(self, before: State, deed: SessionAction) -> int | None:
        """The step that put on its way what a step is about."""
        match deed:
            case MessageAction(_, key) | EditInFlight(key):
                flight = before.flights.get(key)
                return self._sent(flight) if flight else None
            case ReplayMessage(number):
                history = self._session.history
                return bisect_left(range(before.step), number, key=lambda n: history.at(n).numbers)
        return None

    def _sent(self, flight: InFlightMessage) -> int:
        """The step of its sender; who crashes in the middle of a step, that all take, ends it only
        for itself."""
        deed = self._session.history.deed(flight.step) if flight.step else None
        cut_short = isinstance(deed, CrashInStep) and deed.pid != flight.envelope.src
        return flight.step - cut_short

    def orders(self, here: int, steps: range) -> dict[int, Order]:
        """How these steps stand to step `here`, whose causes are its past."""
        first, last = min(here, steps[0]), max(here, steps[-1])
        told = {n: (self[n].event, self[n].cause) for n in range(first, last + 1)}
        return orders(told, here, self._session.world.rules.pids)

    def along(self, step: int, by: int) -> int | None:
        """The other end of an arrow: with -1 the step that sent what this one is about, with 1 the
        first one about something that this one sent.  None if there is none."""
        if by < 0:
            return self[step].cause or None
        history = self._session.history
        before, after = history.at(step - 1), history.at(step)
        for n, code in enumerate(history.codes(step, len(self)), step + 1):
            if code >= 0:
                key = history.key(code)
            else:
                match history.decode(code):
                    case EditInFlight(key):
                        pass
                    case ReplayMessage(number) if before.numbers < number <= after.numbers:
                        return n
                    case _:
                        continue
            if before.keys <= key < after.keys:
                return n
        return None

    def clock(self, step: int) -> Vector | None:
        """The vector clock of a step; None after COUNTED of them."""
        if step > COUNTED:
            return None
        self._forget()
        branch = self._session.history.branch
        if self._counted is None or self._counted[0] is not branch:
            self._counted = branch, Vectors(self._session.world.rules.pids)
        vectors = self._counted[1]
        if len(vectors) < step:
            for moment in self._walk(len(vectors) + 1, step):
                vectors.add(moment.event, moment.cause)
        return vectors[step]


ORDERS: dict[Order, tuple[str, str]] = {
    "self": ("◆", "now"),
    "past": ("↑", "kind"),
    "future": ("↓", "good"),
    "concurrent": ("·", "dim"),
    "none": (" ", ""),
}
"""The sign beside a step for how it stands to the chosen one."""


NOW: Cell = ("  ◀ now", "now")


def diagram_line(
    lanes: Lanes,
    moment: DiagramStep,
    now: int,
    order: Order = "none",
    clock: Vector | None = None,
    columns: int = 1_000,
) -> Line:
    """The row of one step; `now` is the step where the session is, `order` how this step stands to
    the chosen one, and `clock` is shown if it is given, unless no process took part.  What can't be
    read of it in so many columns is told by an ellipsis."""
    event = moment.event
    here, future = event.n == now, event.n > now
    number = line(
        (f"{'▸' if here else ' '}{event.n:>{lanes.digits}}", "now" if here else "dim"),
        ORDERS[order],
        _gutter(moment),
    )
    future = future or order == "concurrent"
    canvas = Canvas(lanes, moment.down)
    says_no = event.what is not None and refuses(event.what)
    tag = "now" if here else "refusal" if says_no else "arrow"
    canvas.draw(event, "dim" if future else tag, "╌" if moment.late else "─")
    note: Cell = (note_of(event, lanes), "dim" if future else "refusal" if says_no else "")
    late: Cell = (f"late, sent at step {moment.cause} · " if moment.late else "", "warn")
    if event.src and event.id and not lanes.holds(event.id):
        note = f"{event.id} {note[0]}", note[1]
    alarms = [*(f"✗ {n}" for n, _ in event.broken), *(f"outside: {w}" for w in event.outside)]
    alarm: list[Cell] = [(" · ".join(alarms), "bad"), (" · ", "dim")] if alarms else []
    shown = clock is not None and any(clock)
    vector: Cell = (f"[{' '.join(map(str, clock or ()))}] " if shown else "", "code")
    drawn = canvas.cells(future, canvas.drawn if lanes.tight else lanes.columns)
    head = line(*number, *drawn, " ", vector, *alarm, late)
    whole = line(*head, (_whole_parts(note[0], columns - length(head)), note[1]))
    if here and length((*whole, NOW)) <= columns:
        return *whole, NOW
    return elide_line(whole, columns) if length((*number, *drawn)) + 1 < columns else whole


def _whole_parts(note: str, columns: int) -> str:
    """Without the list of what was sent, if only its first letters would be left."""
    rest, _, last = note.rpartition(" · ")
    return rest if rest and last.startswith("sends ") and width(note) > columns else note


def _gutter(moment: DiagramStep) -> Cell:
    """A rule beside the lanes, from the row of a cut to the row where the last link is mended."""
    action = moment.event.action
    if moment.cut:
        return "╠" if action in ("cut", "heal") else "║", "warn"
    return ("╚", "warn") if action == "heal" else (" ", "")


def note_of(event: StepRecord, lanes: Lanes | None = None) -> str:
    """What the row says beside the lanes, also what has no room on them."""
    parts = [event.note] if event.note else []
    if event.what is not None and event.src is not None:
        parts.insert(1 if event.discarded else 0, say(event.what))
    if event.action == "forge":
        parts[:0] = [] if event.outside else ["forged"]  # else that is told with what it left
    elif event.action in ("ask", "fire", "choose"):
        missing = lanes is not None and event.what is not None and not lanes.holds(say(event.what))
        parts = [event.command, *parts] if missing else parts
    elif event.action not in ("deliver", "drop"):
        parts.insert(0, event.command)
    for who, told in at_once((pid, say(output)) for pid, output in event.told):
        own = lanes is not None and who == event.pid  # the row shows whose it is
        verb = "output" if "," in who else "outputs"
        parts.append(f"★ {told}" if own else f"{who} {verb} {told}")
    if event.sent and event.action not in ("duplicate", "edit", "replay", "forge"):
        parts.append(event.sends)
    return " · ".join(parts)
