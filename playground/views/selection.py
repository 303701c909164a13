"""What the user has selected: a message, perhaps a node or timer, and the marked messages."""

from collections.abc import Iterable
from itertools import chain

from playground.core import Fire
from playground.protocol import Pid, Property
from playground.session.live import LiveSchedule, propose_action
from playground.session.schedule import find_next_delivery, why_not_deliverable
from playground.session.state import InFlightMessage, State
from playground.session.transitions import SessionAction
from playground.views.grouping import group_by
from playground.views.message_filter import MessageFilter

Target = int | Pid | Fire
"""Something that can be selected: a message by its key, a node, or a timer."""

MAX_SORTED_MESSAGES = 500
"""The queue length up to which sorting is as fast as an incremental update."""


class Selection:
    """The selection that the stage and the queue's table share.

    A message is known by its key, a number that grows with each message that is sent.

    One message is current whenever any is listed, and message actions apply to it. While a node or
    a timer is selected, `enter` and the node actions apply to that, and message actions return to
    the message.

    passable  the keys of the messages that no crash or partition blocks, oldest first
    blocked   the other keys, oldest first
    keys      both lists, without the messages that the filter or folding hides
    index     the position of the current message in `keys`
    by_hand   whether the user has selected the current message since the last step
    marks     the keys of the messages that the user has marked, to act on them together
    folded    whether only the oldest message of each kind is listed; `kind_counts` counts them
    due       the step that must come next because no message can arrive, such as a timeout
    """

    def __init__(self, state: State) -> None:
        self.state = state
        self.index = 0
        self.node: Pid | None = None
        self.timer: Fire | None = None
        self.due: SessionAction | None = None
        self.by_hand = False
        self.marks: set[int] = set()
        self.folded = False
        self.kind_counts: dict[str, int] = {}
        self._filter = MessageFilter(state.world.rules.pids)
        self._all = [flight.key for flight in state.in_flight()]
        self._list_keys()
        self._skip_to_deliverable()

    def follow(self, state: State) -> None:
        """Move to another state, and from the current message on to one that can be delivered.

        If the message has gone, that is the next of those sent with it, or else the oldest. After
        an undo, it is the first message that has come back.
        """
        before = self.state
        # If all messages were blocked, none is worth staying at, so start again from the first.
        here = self.key if self.passable else None
        if not self.passable:
            self.index = 0
        self._all = _update_keys(self._all, before, state)
        self.state = state
        self.due = None
        self.by_hand = False
        self.marks = {key for key in self.marks if key in state.flights}
        if self.timer and (self.timer.pid, self.timer.timer) not in state.world.timers:
            self.node = self.timer = None
        self._list_keys()
        self._stay_at(here)
        self._skip_to_deliverable()
        if state.step < before.step:
            self._select_restored(before)
        elif here is not None and here not in state.flights and not self.is_filtered:
            self._go_on_from(before.flights[here])

    def _go_on_from(self, gone: InFlightMessage) -> None:
        """Stay at a later message of the same event or at a duplicate, or return to the oldest."""
        flight = self.flight
        is_later = flight is not None and flight.key > gone.key
        if not (flight and is_later and (flight.step == gone.step or flight.number == gone.number)):
            self.index = 0
            self._skip_to_deliverable()

    def _select_restored(self, undone: State) -> None:
        for index, key in enumerate(self.keys):
            later = undone.flights.get(key)
            if later is None or later.held != self.state.flights[key].held:
                self.index = index
                return

    def _skip_to_deliverable(self) -> None:
        """Move on to a message that can be delivered, wrapping around at the end. Stay if none."""
        # Blocked messages come last in `keys`, so no deliverable one is beyond this count.
        count = min(len(self.keys), len(self.passable))
        for index in chain(range(self.index, count), range(min(self.index, count))):
            if why_not_deliverable(self.state, self.state.flights[self.keys[index]]) is None:
                self.index = index
                return

    def find_due(self, properties: Iterable[Property], seed: int = 0) -> None:
        """Set `due` to the next step of the live schedule, unless a message can be delivered."""
        state = self.state
        self.due = None
        if all(why_not_deliverable(state, state.flights[key]) for key in self.passable):
            self.due = propose_action(LiveSchedule(properties, seed), state)

    def _list_keys(self) -> None:
        """Compute `passable`, `blocked` and `keys` from the keys of all messages in flight."""
        world = self.state.world
        flights = self.state.flights
        self.passable = self._all
        self.blocked = list[int]()
        if world.down or world.cuts:
            self.passable = []
            for key in self._all:
                stuck = is_blocked(self.state, flights[key])
                (self.blocked if stuck else self.passable).append(key)
        self.keys = self._matching_keys()
        if self.folded:
            kinds = group_by(self.kind_of, self.keys)
            self.kind_counts = {kind: len(keys) for kind, keys in kinds.items()}
            self.keys = [keys[0] for keys in kinds.values()]

    def _matching_keys(self) -> list[int]:
        """Return the keys that match the filter, including folded ones."""
        keys = self.passable + self.blocked if self.blocked else self.passable
        return self._filter.filter_keys(keys, self.state) if self._filter.words else keys

    def _stay_at(self, here: int | None) -> None:
        """Make the message `here` current or, if the filter hides it, the next one.

        If it is no longer in flight, the position stays, so the message after it becomes current.
        """
        if here is not None and here in self.state.flights:
            later = (index for index, key in enumerate(self.keys) if key > here)
            self.index = self.keys.index(here) if here in self.keys else next(later, len(self.keys))
        elif here is not None and not self.is_filtered and self.index == len(self.passable):
            self.index -= 1  # the last passable message has gone; do not slip into the blocked ones
        self.index = max(min(self.index, len(self.keys) - 1), 0)

    # ---- the current message, node or timer

    @property
    def key(self) -> int | None:
        return self.keys[self.index] if self.keys else None

    @property
    def flight(self) -> InFlightMessage | None:
        """The current message."""
        return None if self.key is None else self.state.flights[self.key]

    @property
    def action(self) -> SessionAction | None:
        """The step other than a delivery that `enter` takes: the selected timer or the due step."""
        if self.timer:
            return self.timer
        has_chosen = self.node or self.by_hand or self.marks
        return None if has_chosen else self.due

    @property
    def target(self) -> Target | None:
        """What `enter` acts on, if the stage draws it."""
        action = self.action
        if action is None:
            return self.node or self.key
        return action if isinstance(action, Fire) else None

    def select(self, target: Target | None, by_hand: bool = True) -> None:
        """Select a node, a timer or a listed message; None returns to the current message."""
        self.timer = None
        self.node = None
        self.by_hand = False
        if isinstance(target, Fire):
            self.timer = target
            self.node = target.pid
        elif isinstance(target, str):
            self.node = target
        elif target is not None and target in self.keys:
            self.by_hand = by_hand
            self.index = self.keys.index(target)

    def select_in_turn(self, key: int) -> None:
        """Select a message that the user has just made or, if it must wait for its turn, the one
        to deliver first.
        """
        if key in self.state.flights and (first := find_next_delivery(self.state, key)) is not None:
            self.select(first, by_hand=False)

    def move(self, by: int) -> None:
        """Select an older or a newer message."""
        self.select(None)
        self.by_hand = bool(self.keys)
        self.index = max(min(self.index + by, len(self.keys) - 1), 0)

    # ---- filtering and marking

    @property
    def is_filtered(self) -> bool:
        return self.folded or bool(self._filter.words)

    def set_filter(self, words: str | None = None, fold: bool | None = None) -> None:
        """List only messages matching all `words`; with `fold`, only the oldest of each kind."""
        here = self.key
        if words is not None:
            self._filter.set_words(words)
        self.folded = self.folded if fold is None else fold
        self._list_keys()
        self._stay_at(here)

    def kind_of(self, key: int) -> str:
        return type(self.state.flights[key].envelope.message).__name__

    def mark(self) -> None:
        """Toggle the mark of the current message and of those folded into its row."""
        if (here := self.key) is not None:
            row = {here}
            if self.folded:
                kind = self.kind_of(here)
                row = {key for key in self._matching_keys() if self.kind_of(key) == kind}
            self.marks = self.marks - row if here in self.marks else self.marks | row

    def mark_all(self) -> None:
        """Mark all matching messages, or unmark them if all are already marked."""
        shown = set(self._matching_keys())
        self.marks = self.marks - shown if shown <= self.marks else self.marks | shown

    def marked(self) -> list[InFlightMessage]:
        """Return the marked messages, oldest first, or else the current one."""
        keys = sorted(self.marks) or self.keys[self.index : self.index + 1]
        return [self.state.flights[key] for key in keys]

    @property
    def position(self) -> str:
        return f"{self.index + 1:,} of {len(self.keys):,}" if self.keys else "none"

    def describe(self) -> str:
        """Return the filter, the position and the number of marks."""
        total = f" shown of {len(self._all):,}" if len(self.keys) < len(self._all) else ""
        words = f"/{' '.join(self._filter.words)} · " if self._filter.words else ""
        marks = f" · {len(self.marks):,} marked" if self.marks else ""
        return f"{words}{self.position}{total}{marks}"


def is_blocked(state: State, flight: InFlightMessage) -> bool:
    """Return whether a crash or a partition keeps a message from arriving."""
    envelope = flight.envelope
    world = state.world
    return envelope.dst in world.down or (envelope.src, envelope.dst) in world.cuts


def _update_keys(keys: list[int], before: State, now: State) -> list[int]:
    """Return the keys of the messages in flight `now`, oldest first, given those `before`.

    A long queue is not sorted again after each step: the keys that have gone are removed, and the
    new ones appended. A state's `keys` is the number of keys that have been given out.
    """
    flights = now.flights
    if now.world.rules.model.fifo:  # an edited message has a new key, but keeps its place
        return [flight.key for flight in now.in_flight()]
    # Keys are given out in order, so the difference counts the new messages. The old list is of use
    # only if they are few, at most a quarter of the queue, and no undo has taken keys back.
    is_adjacent = 0 <= now.keys - before.keys <= len(flights) // 4
    if len(flights) < MAX_SORTED_MESSAGES or not is_adjacent:
        return sorted(flights)
    new = [key for key in range(before.keys, now.keys) if key in flights]
    if keys and keys[0] not in flights and len(keys) - 1 + len(new) == len(flights):
        return keys[1:] + new  # the oldest has arrived, and nothing else has gone
    kept = [key for key in keys if key in flights] + new
    is_complete = len(kept) == len(flights)  # an undo may have brought an old message back
    return kept if is_complete else sorted(flights)
