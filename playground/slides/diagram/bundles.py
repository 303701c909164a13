"""Groups the messages of a figure that can share a label.

A *bundle* is the equal messages of one phase, such as a broadcast, or the replies to it. Phases are
not declared, so two counts stand for them. The length of the chain of messages that has caused a
message tells a forwarded one from its original. The number of earlier events that sent the same on
its link tells a retransmission from the first try.

A *fan* is the part of a bundle that has one sender, or one receiver.
"""

from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence

from playground.slides.diagram.events import NodeEvent, Transfer
from playground.slides.diagram.wording import Rows
from playground.views.grouping import group_by


def list_bundles(
    messages: Sequence[Transfer], labels: Mapping[Transfer, Rows]
) -> list[list[Transfer]]:
    """Return the bundles, and the messages in each, in the order of their sending."""
    hops: dict[Transfer, int] = {}
    by_link: dict[Hashable, dict[NodeEvent, int]] = defaultdict(dict)  # and by look
    bundles: dict[Hashable, list[Transfer]] = defaultdict(list)
    for message in sorted(messages, key=lambda message: message.n):
        causes = message.source.received
        hops[message] = max((hops.get(cause, 0) + 1 for cause in causes), default=0)
        # Messages with the same look would get the same label.
        look = labels[message], message.origin, message.late, find_round(message)
        sendings = by_link[look, message.link]  # numbers the events that have sent this there
        earlier_sendings = sendings.setdefault(message.source, len(sendings))
        bundles[look, hops[message], earlier_sendings].append(message)
    return [*bundles.values()]


def find_round(message: Transfer) -> int:
    """Return the step that sent a message at the start of a round, or 0 if another cause did."""
    source = message.source
    return 0 if source.received or source.verb or message.origin else source.n


def split_into_fans(bundle: Sequence[Transfer]) -> list[list[Transfer]]:
    """Group messages by their senders, or by their receivers if these are fewer."""
    by_sender = group_by(lambda message: message.envelope.src, bundle)
    by_receiver = group_by(lambda message: message.envelope.dst, bundle)
    return [*min(by_sender, by_receiver, key=len).values()]
