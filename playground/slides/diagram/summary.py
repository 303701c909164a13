"""The steps that one figure shows, and what in them matters to the narration.

Narration is matched by its words alone: it is about a message if it has the name of its kind, or of
a node at one of its ends. A wrong guess costs only emphasis or a label.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from typing import Literal, NamedTuple

from playground.protocol import Pid
from playground.slides.diagram.events import RunStep, Transfer
from playground.text.english import mentions

UNDER_WAY_WORDS = frozenset(["flight", "way", "delayed", "slow", "held", "late"])
"""Narration with one of these may be about messages that an earlier step sent."""

MAX_COUNTED_KINDS = 3
"""More kinds of message than this are only counted together."""


class Beat(NamedTuple):
    """What one piece of narration covers: the steps after the previous beat, up to `last`.

    words       those of its narration
    fields      the fields to show, or None to choose them
    is_summary  only the result of its steps matters
    """

    last: int
    words: frozenset[str] = frozenset()
    fields: Sequence[str] | None = None
    is_summary: bool = False

    @property
    def is_about_delay(self) -> bool:
        return not self.words.isdisjoint(UNDER_WAY_WORDS)

    def mentions(self, name: str) -> bool:
        return mentions(self.words, name)


class DiagramPage(NamedTuple):
    """The steps of one figure, by their indexes.

    past      the index from which earlier steps are worth showing faintly
    carried   the messages that are in flight before its first step
    is_still  its beat has no events, and so it shows the steps of an earlier one
    """

    steps: range
    beat: Beat
    past: int = 0
    carried: Sequence[Transfer] = ()
    is_still: bool = False


class Focus(NamedTuple):
    """How a page is shown.

    view         as a "step" after a little of the past, as an "overview" with only the labels that
                 tell its story, or as a "row" of a larger figure, with all labels
    is_question  it may be about any message in flight that it mentions
    violations   the steps at which a violation is marked
    cited        steps that are shown and labelled in any case
    decisive     a step to ring as the decisive one
    marked       nodes whose lifelines are highlighted
    words        those on the slide, if they are not just its beat's: an answer, or a conclusion
    """

    view: Literal["step", "overview", "row"] = "step"
    is_question: bool = False
    violations: Collection[int] = ()
    cited: Collection[int] = ()
    decisive: int | None = None
    marked: Collection[Pid] = ()
    words: frozenset[str] = frozenset()

    def reword(self, beat: Beat) -> Beat:
        """Return a beat with the words that are on the slide."""
        return beat._replace(words=self.words or beat.words)


def list_messages(steps: Sequence[RunStep]) -> list[Transfer]:
    """Return the messages that these steps send or end, except those that they withdraw."""
    messages = dict.fromkeys(m for step in steps for m in (*step.ended, *step.sent))
    return [m for m in messages if m.outcome != "withdrawn" or m.end > steps[-1].n]


def list_ended(steps: Iterable[RunStep]) -> list[Transfer]:
    """Return the messages that these steps deliver or lose."""
    return [message for step in steps for message in step.ended if message.outcome != "withdrawn"]


def find_mentioned(
    in_flight: Sequence[Transfer], own: Sequence[Transfer], beat: Beat, is_question: bool
) -> list[Transfer]:
    """Return those of some earlier messages in flight that the narration talks about.

    `own` are the messages of the figure's steps. If the narration names nodes, only the messages
    from or to those count. Then the first of these ways of naming that finds any wins:

    by kind      "the Accept is still on its way"
    by sender    "c1's write", although the figure has other nodes' writes of its own
    by "flight"  "two messages are in flight"
    """
    at_named_nodes = list_at_named_nodes(in_flight, own, beat)
    if by_kind := _find_named_by_kind(at_named_nodes, own, beat, is_question):
        return by_kind
    if by_sender := _find_named_by_sender(at_named_nodes, own, beat):
        return by_sender
    # The word "flight" alone means the figure's own messages, unless all those have ended.
    has_own_in_flight = any(message.end > beat.last for message in own)
    return at_named_nodes if "flight" in beat.words and not has_own_in_flight else []


def _find_named_by_kind(
    in_flight: Sequence[Transfer], own: Sequence[Transfer], beat: Beat, is_question: bool
) -> list[Transfer]:
    """Return the messages in flight whose kind the narration names.

    A kind that the figure's `own` messages have too is taken to mean those, unless the narration is
    about delay. Then, and in a question, an inflected word counts as well: "votes" for `Vote`.
    """
    own_kinds = {message.kind for message in own}
    candidates = [m for m in in_flight if beat.is_about_delay or m.kind not in own_kinds]
    named = [m for m in candidates if m.kind in beat.words]
    if not named and (beat.is_about_delay or is_question):
        return [m for m in candidates if beat.mentions(m.kind)]
    return named


def list_at_named_nodes(
    in_flight: Sequence[Transfer], own: Sequence[Transfer], beat: Beat
) -> list[Transfer]:
    """Return the messages in flight from or to a narrated node, or all if none is named."""
    named = beat.words.intersection(pid for m in (*in_flight, *own) for pid in m.link)
    return [m for m in in_flight if not named or not named.isdisjoint(m.link)]


def _find_named_by_sender(
    in_flight: Sequence[Transfer], own: Sequence[Transfer], beat: Beat
) -> list[Transfer]:
    """Return messages such as "c1's write", if the figure's `own` are all from other nodes."""
    senders = beat.words - {message.envelope.src for message in own}
    return [m for m in in_flight if m.envelope.src in senders and beat.mentions(m.kind)]


def choose_shown(steps: Sequence[RunStep], most: int, needed: Collection[int]) -> set[int]:
    """Return the numbers of about `most` steps to draw.

    They form equally long runs, which may overlap: one from the first step, one up to each `needed`
    step, and one up to the last. Nine of the steps 1 to 50, with 20 needed, are 1-3, 18-20 and
    48-50.
    """
    first = steps[0].n
    last = steps[-1].n
    if len(steps) <= most:
        return {*range(first, last + 1)}
    ends = [*sorted(n for n in needed if first <= n < last), last]
    share = max(most // (len(ends) + 1), 1)  # one more for the run from the first step
    shown = {*range(first, first + share)}
    for end in ends:
        shown.update(range(max(end - share + 1, first), end + 1))
    return shown


def count_kinds(messages: Iterable[Transfer]) -> str:
    """Return a summary such as "3 Prepare, 1 Promise"."""
    counts = Counter(message.kind for message in messages)
    if len(counts) > MAX_COUNTED_KINDS:
        return f"{counts.total()} messages"
    return ", ".join(f"{count} {kind}" for kind, count in counts.items())
