"""Collects the reasons that nodes state in some steps, and chooses those that a story quotes.

The choice never reads a sentence. It goes by what the run has recorded about its step.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from playground.session.long_run import Slices
from playground.session.reasons import Reason, list_reasons
from playground.views.event_text import is_refusal
from playground.why.run import RecordedStep
from playground.why.story.turning_points import takes_over
from playground.why.survival.run_index import list_outputs


class Quote(NamedTuple):
    recorded: RecordedStep
    reason: Reason

    @property
    def step(self) -> int:
        return self.recorded.number

    @property
    def is_significant(self) -> bool:
        """Whether its node changes or refuses, unlike one that only resends or ignores."""
        before, after = self.recorded.before.world, self.recorded.after.world
        has_changed = before.nodes[self.reason.pid] != after.nodes[self.reason.pid]
        return has_changed or any(is_refusal(e.message) for e in self.recorded.result.step.sent)

    @property
    def is_answer(self) -> bool:
        """Whether its step answers a request."""
        pending = {each.identity for each in self.recorded.before.requests if each.pending}
        answered = (each for each in self.recorded.after.requests if each.reply is not None)
        return any(each.identity in pending for each in answered)


def list_quotes(steps: Iterable[RecordedStep]) -> Slices[list[Quote]]:
    quotes = []
    for step in steps:
        yield 0
        if step.result.step.node_steps:
            quotes += [Quote(step, each) for each in list_reasons(step.before, step.action)]
    return quotes


def choose_quotes(quotes: Sequence[Quote], required: Collection[int], most: int) -> list[Quote]:
    """Return the reasons of the `required` steps, and up to `most` in all, in their order.

    Those for the last answer and the last change of leader say how the run ends. Then follows the
    first of each other kind, which says how the protocol responds: significant ones before the
    rest. Any room that is left goes to the latest reasons for outputs.
    """
    chosen = {each.reason: each for each in reversed(quotes) if each.step in required}
    answer = next((q for q in reversed(quotes) if q.is_answer), None)
    takeover = next((q for q in reversed(quotes) if takes_over(q.recorded, q.reason.pid)), None)
    chosen |= {each.reason: each for each in (answer, takeover) if each}
    kinds = {reason.kind for reason in chosen}
    for quote in sorted(quotes, key=lambda each: not each.is_significant):
        if len(chosen) < most and quote.reason.kind not in kinds:
            chosen[quote.reason] = quote
            kinds.add(quote.reason.kind)
    for quote in reversed(quotes):  # the same rule may have led to another result later
        is_new = all(quote.reason.text != each.text for each in chosen)
        if len(chosen) < most and is_new and list_outputs(quote.recorded):
            chosen[quote.reason] = quote
    return [each for each in quotes if chosen.get(each.reason) is each]
