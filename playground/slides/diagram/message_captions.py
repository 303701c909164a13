"""Lists the labels that the arrows of a space-time diagram could have, each with a rank.

A figure has room for few labels, so `layout` keeps them by `Rank`, from ESSENTIAL down to REPEAT. A
lower number is needed more, so `rank <= Rank.STORY` means "at least as needed as STORY".

A label has the message's kind and some parts, as in "Accept" and "value A". Each of the `bundles`
gets at most one label. The bundles are taken in the order of their sending, and the rank of each
depends on what is new in it: its kind, only its values, or nothing. A label then loses its parts
where they would add words but no insight. For example, in an overview with many arrows, whose
narration names none of these:

    Prepare 1, on an input         KIND     the first of its kind
    Promise 1, in reply            KIND     likewise
    Prepare 2, on an input         OPENING  new values, and no delivery has caused it
    Promise 2, in reply            VALUE    new values within an exchange
    Prepare 2 again, on a timeout  VALUE    a retransmission, labelled just "Prepare"

Above these are STORY, for duplicates, losses and narrated kinds, and ESSENTIAL. In a figure with
few arrows, the last three would be FAN, which is just below KIND.

`traffic` has the bundles, and knows which messages are routine, such as heartbeats. It also says
whether the figure is roomy, with few arrows, or the outline of a long run.
"""

from collections.abc import Hashable, Sequence
from dataclasses import replace
from typing import NamedTuple

from playground.session.verbs import StepVerb
from playground.slides.diagram.bundles import find_round
from playground.slides.diagram.captions import FLAT_GAP, Caption, Rank
from playground.slides.diagram.events import Transfer
from playground.slides.diagram.traffic import SlideTraffic
from playground.slides.diagram.wording import Rows, Wording, list_named_fields
from playground.slides.prose import space_out
from playground.text.styled_text import line
from playground.views.event_text import REFUSAL_WORDS

MAX_DETAILED_FORGERIES = 4
"""An overview with more gives only their kinds. Their colours still tell their values apart."""

NAMED_ENOUGH = 3
"""Narration is about a message if it names so many of: sender, receiver, kind, and any part."""

MAX_UNCROWDED_BUNDLES = 3
MAX_BRIEF_WORDS = 2
"""With more bundles than that, a part with more words than this is shown only on the first kind of
message that carries it."""


class _Known(NamedTuple):
    """What earlier bundles of the figure have in common with a bundle.

    kind   one has the same kind of message, from the same role, and is a refusal if this one is
    label  one also has the same label, in the same round
    part   one of another kind has the same first part, so this bundle only passes that on
    """

    kind: bool
    label: bool
    part: bool


class MessageCaptioner:
    """Captions the messages of a figure whose lifelines are `gap` apart."""

    def __init__(self, traffic: SlideTraffic, wording: Wording, gap: int) -> None:
        self._traffic = traffic
        self._wording = wording
        self._gap = gap
        self._beat = traffic.beat
        self._focus = traffic.focus
        self._is_overview = traffic.focus.view == "overview"

    def list_captions(self) -> list[Caption]:
        """Return a caption for each bundle, except for routine ones that would distract. Those that
        the narration names most come first.
        """
        traffic = self._traffic
        captions = []
        known_kinds: set[Hashable] = set()
        known_labels: set[Hashable] = set()
        kind_by_part: dict[tuple[str, ...], str] = {}  # the first kind that has it
        for bundle in traffic.bundles:
            first = bundle[0]
            # From another role, a kind has another purpose, as when a reader writes back.
            kind = first.kind, self._wording.roles.get(first.source.pid), first.is_refusal
            label = kind, traffic.labels[first], find_round(first)
            known = _Known(
                kind=kind in known_kinds,
                label=label in known_labels,
                part=kind_by_part.setdefault(first.parts[:1], first.kind) != first.kind,
            )
            if not traffic.routine.issuperset(bundle):
                known_kinds.add(kind)
                known_labels.add(label)
            rank = self._rank_bundle(bundle, known)
            if rank == Rank.REPEAT and self._is_distracting(bundle):
                continue
            caption = caption_bundle(
                bundle, self._choose_label(bundle, rank, known), rank, self._gap
            )
            captions.append(replace(caption, favoured=self._find_favoured(bundle)))
        return sorted(captions, key=self._score_caption, reverse=True)

    def _score_caption(self, caption: Caption) -> int:
        """Return the best score among the messages that may carry a caption."""
        return max(map(self._score_message, caption.favoured))

    def _choose_label(self, bundle: Sequence[Transfer], rank: Rank, known: _Known) -> Rows:
        """Return a bundle's whole label, or its kind with only the parts that it needs here."""
        first = bundle[0]
        whole = self._traffic.labels[first]
        if news := self._list_narrated_news(first):
            return whole if rank == Rank.ESSENTIAL else self._wording.stack(first, news[:1])
        if self._is_kind_enough(first, rank, is_passed_on=known.part):
            return self._wording.stack(first, self._list_needed_parts(first)[:1])
        is_resent = known.label and rank == Rank.VALUE  # see `_rank_repetition`
        if is_resent or self._is_beside_the_point(bundle, rank):
            return self._wording.stack(first, ())
        return whole

    def _is_distracting(self, bundle: Sequence[Transfer]) -> bool:
        """Check whether a bundle is routine, while others are not. A row labels even those."""
        routine = self._traffic.routine
        has_others = not all(map(routine.issuperset, self._traffic.bundles))
        return routine.issuperset(bundle) and has_others and self._focus.view != "row"

    def _is_beside_the_point(self, bundle: Sequence[Transfer], rank: Rank) -> bool:
        """Check whether a bundle arrives late and to no effect, in a step about other kinds."""
        traffic = self._traffic
        if rank <= Rank.STORY or self._beat.is_about_delay:
            return False
        firsts = (each[0] for each in traffic.bundles)
        main_kinds = {first.kind for first in firsts if not traffic.is_straggler(first)}
        is_other_kind = bool(main_kinds) and bundle[0].kind not in main_kinds
        is_straggling = all(map(traffic.is_straggler, bundle))
        return self._focus.view == "step" and is_other_kind and is_straggling

    def _list_narrated_news(self, message: Transfer) -> list[str]:
        """Return the new values in a reply, if an outline's narration mentions its kind."""
        is_named = self._traffic.is_outline and self._beat.mentions(message.kind)
        return self._traffic.list_news(message) if is_named and not message.is_refusal else []

    def _list_needed_parts(self, message: Transfer) -> list[str]:
        """Return the parts that even a short label needs: a refusal, and the narrated ones."""
        refusals = [part for part in message.fields if part in REFUSAL_WORDS]
        return [*refusals, *list_named_fields(message, self._beat)]

    def _count_named_ends(self, message: Transfer) -> int:
        """Count how many of a message's sender and receiver the narration names."""
        return len(self._beat.words.intersection(message.link))

    def _score_message(self, message: Transfer) -> int:
        """Give a point each if the narration names the sender, receiver, kind, and any part."""
        beat = self._beat
        count = self._count_named_ends(message)
        if beat.mentions(message.kind):
            count += 1
        if self._wording.find_named_values(message.parts, beat) or list_named_fields(message, beat):
            count += 1
        return count

    def _is_narrated(self, bundle: Sequence[Transfer]) -> bool:
        """Check whether the narration is about these messages, and not just about their kind."""
        first = bundle[0]
        if self._list_narrated_news(first):
            return True
        if self._traffic.is_outline:
            return self._beat.mentions(first.kind) and first.envelope.src in self._beat.words
        return max(map(self._score_message, bundle)) >= NAMED_ENOUGH

    def _find_favoured(self, bundle: Sequence[Transfer]) -> list[Transfer]:
        """Return the messages that best suit a bundle's label: those between narrated nodes."""
        most = max(map(self._count_named_ends, bundle))
        return [message for message in bundle if self._count_named_ends(message) == most]

    def _is_kind_enough(self, message: Transfer, rank: Rank, is_passed_on: bool) -> bool:
        """Check whether a label can do without its values.

        An essential one can only as one of many forgeries. Any other can in an outline. It also can
        if it ranks as STORY or KIND in a crowded figure other than a row, and its first part is
        long and `is_passed_on` from an earlier kind, as when each phase quotes a client's request.
        """
        bundles = self._traffic.bundles
        if rank == Rank.ESSENTIAL:
            forgeries = sum(1 for bundle in bundles if bundle[0].is_tampered)
            return self._is_overview and message.is_tampered and forgeries > MAX_DETAILED_FORGERIES
        words = message.parts[0].split() if message.parts else []
        is_wordy = len(bundles) > MAX_UNCROWDED_BUNDLES and len(words) > MAX_BRIEF_WORDS
        repeats_long_part = (
            is_passed_on and is_wordy and rank <= Rank.KIND and self._focus.view != "row"
        )
        return self._traffic.is_outline or repeats_long_part

    def _is_in_focus(self, message: Transfer) -> bool:
        """Check whether the slide draws attention to a message.

        It does if the message is sent in the decisive step of an explanation, or ends in a cited
        step, at a highlighted node, or with a violation in an overview.
        """
        focus = self._focus
        if message.n == focus.decisive:
            return True
        if not self._traffic.has_ended(message):
            return False
        if message.end in focus.cited or message.envelope.dst in focus.marked:
            return True
        return (
            self._is_overview and message.outcome == "delivered" and message.end in focus.violations
        )

    def _rank_bundle(self, bundle: Sequence[Transfer], known: _Known) -> Rank:
        """Rank a bundle's label. The first case that applies decides."""
        first = bundle[0]
        if first.is_tampered or first.late or any(map(self._is_in_focus, bundle)):
            return Rank.ESSENTIAL
        if first.origin:  # a duplicate or a replay
            return Rank.STORY
        if self._traffic.routine.issuperset(bundle):
            return Rank.REPEAT
        if known.label:
            return self._rank_repetition(first)
        if any(map(self._is_notable_loss, bundle)):
            return Rank.VALUE if known.kind and self._is_overview else Rank.STORY
        if not known.kind:
            return Rank.STORY if self._beat.mentions(first.kind) else Rank.KIND
        return self._rank_new_values(bundle)

    def _is_notable_loss(self, message: Transfer) -> bool:
        is_lost = message.outcome == "lost" and self._traffic.has_ended(message)
        return is_lost and message not in self._traffic.routine

    def _rank_repetition(self, message: Transfer) -> Rank:
        """Rank a label that an earlier bundle has too."""
        if self._traffic.is_roomy:
            return Rank.FAN
        # In an overview, a retransmission is part of the story.
        is_resent = self._is_overview and message.source.verb is StepVerb.FIRE
        return Rank.VALUE if is_resent else Rank.REPEAT

    def _rank_new_values(self, bundle: Sequence[Transfer]) -> Rank:
        """Rank a label whose kind an earlier bundle has, but with other values."""
        if self._is_narrated(bundle):
            return Rank.KIND
        if self._traffic.is_roomy:
            return Rank.FAN
        # Messages that no delivery has caused begin an exchange.
        return Rank.VALUE if bundle[0].source.received else Rank.OPENING


def caption_bundle(bundle: Sequence[Transfer], label: Rows, rank: Rank, gap: int) -> Caption:
    """Return a bundle's one caption, with a mark such as "late" or "forged" before its kind."""
    first = bundle[0]
    marks = []
    if first.late and first.outcome != "lost":
        marks.append(line(("late", "now")))
    if first.origin:
        marks.append(line((first.origin, "bad")))
    rows = [space_out([*marks, label[0]], 1), *label[1:]]
    if gap < FLAT_GAP:
        rows = [space_out(rows, 1)]
    return Caption(rank, "arrows", bundle, rows)
