"""Filters the messages in flight to those whose rows contain every given word."""

from collections.abc import Sequence

from playground.core.network import Link
from playground.protocol import Pid
from playground.session.schedule import is_unobstructed, why_not_deliverable
from playground.session.state import InFlightMessage, State
from playground.views.event_text import spell_event
from playground.views.queue_rows import queue_row


class MessageFilter:
    """The filter's words, with a cache of each message's text.

    A message's content never changes, so it is searched once. The reason why it cannot be delivered
    depends on the state, so that is checked again for messages that lack a word.
    """

    def __init__(self, pids: Sequence[Pid]) -> None:
        self.words: tuple[str, ...] = ()
        self._pids = frozenset(pid.lower() for pid in pids)
        self._sought: list[str] = []
        """The text to search for, for each word."""
        # Both caches are by key. A key may be reused, so an entry holds the message that it is for.
        self._texts: dict[int, tuple[InFlightMessage, str]] = {}
        """The text of each message."""
        self._lacking: dict[int, tuple[InFlightMessage, list[str]]] = {}
        """The sought words that each message's text does not contain."""

    def set_words(self, words: str) -> None:
        self.words = tuple(words.lower().split())
        self._sought = [self._search_text(word) for word in self.words]
        self._lacking = {}

    def filter_keys(self, keys: Sequence[int], state: State) -> list[int]:
        """Return the keys of the matching messages, in the given order."""
        if len(self._texts) > 2 * len(keys):
            self._texts, self._lacking = {}, {}  # most of them have arrived
        flights = state.flights
        lacking = self._lacking
        may_be_blocked = not is_unobstructed(state.world)
        reasons: dict[Link | int, str] = {}
        found = []
        for key in keys:
            flight = flights[key]
            known = lacking.get(key)
            if known is None or known[0] is not flight:
                known = lacking[key] = flight, self._missing_words(state, flight)
            missing = known[1]
            if not missing:
                found.append(key)
            elif may_be_blocked:
                reason = _blocking_reason(state, flight, reasons)
                if all(word in reason for word in missing):
                    found.append(key)
        return found

    def _missing_words(self, state: State, flight: InFlightMessage) -> list[str]:
        """Return the words that are neither in a message's fields nor in its row's fixed part."""
        known = self._texts.get(flight.key)
        if known is None or known[0] is not flight:
            row = queue_row(state, flight)
            fields = spell_event(flight.envelope.message)
            flags = (flag.text for flag in row.flags)
            parts = (row.id, f"{row.src}>{row.dst}", row.label, row.what, fields, *flags)
            known = self._texts[flight.key] = flight, f" {' '.join(parts)} ".lower()
        return [word for word in self._sought if word not in known[1]]

    def _search_text(self, word: str) -> str:
        """Return the text to search for. In a link, * is a wildcard and a1 does not match a10."""
        src, arrow, dst = word.replace("->", ">").replace("→", ">").partition(">")
        if not arrow:
            return word
        # A link has spaces around it, so a space matches only a whole name.
        before, after = (" " if end in self._pids else "" for end in (src, dst))
        return f"{before}{src.removeprefix('*')}>{dst.removesuffix('*')}{after}"


def _blocking_reason(state: State, flight: InFlightMessage, known: dict[Link | int, str]) -> str:
    """Return why a message cannot be delivered, in full and in brief.

    On a non-FIFO link, all messages that are not held share one cached reason.
    """
    envelope = flight.envelope
    has_own_reason = flight.held or "fifo" in state.world.rules.model.links
    key = flight.key if has_own_reason else (envelope.src, envelope.dst)
    text = known.get(key)
    if text is None:
        why = why_not_deliverable(state, flight)
        text = known[key] = f" {why} {why.brief} ".lower() if why else ""
    return text
