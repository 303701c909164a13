"""A confirmed race, as it is presented: with step numbers instead of indices.

A *race* is a message that came late or never, and its *rival*, the step that it had to precede.
`search` confirms it with a replay in the other order, and this module reads from that replay what
the reader needs.

`order` is the happened-before relation on the steps, and knows which of them deliver and drop each
message. The steps from `end` on were added to continue a blocked run, so the reader has no number
for them.
"""

from typing import NamedTuple

from playground.core import Crash, Envelope
from playground.session.session import Session
from playground.session.transitions import MessageAction
from playground.why.races.causal_order import CausalOrder, find_node
from playground.why.races.other_order import Difference, OtherOrder, OtherScript
from playground.why.races.ranking import find_suspect, is_timeout
from playground.why.run import START, Lineage, RecordedStep


class LateMessage(NamedTuple):
    """A message, with the steps at which the run sends, delivers and drops it, or None.

    Step 0 is the start. A duplicate is sent by the step that makes it.
    """

    envelope: Envelope
    sent: int | None
    arrives: int | None
    lost: int | None
    is_duplicate: bool

    @property
    def is_lost(self) -> bool:
        """Whether it is dropped, and no copy of it arrives. Then it is in no race."""
        return self.lost is not None and self.arrives is None


class Race(NamedTuple):
    """The failure is avoided if the `late` messages arrive just before the `rival`.

    late        the message that is named, and any others that must arrive with it
    answers     those that follow from them and must reach the rival's node before it too
    overtaker   the delivery of a younger message on the same link
    meanwhile   a timeout, crash or suspicion between the sending and the rival that bears on them
    difference  what the node does differently in the other order
    script      the commands that play the other order
    is_missing  the named message never arrives, not even where a blocked run is continued
    """

    late: tuple[LateMessage, ...]
    rival: RecordedStep
    answers: tuple[Envelope, ...]
    overtaker: RecordedStep | None
    meanwhile: RecordedStep | None
    difference: Difference
    script: OtherScript
    is_missing: bool

    @property
    def skips_work(self) -> bool:
        """Whether the node would merely do less. A timeout that is avoided is no work."""
        only_avoids = bool(self.difference.avoided) and not self.difference.added
        return only_avoids and not is_timeout(self.rival)

    @property
    def steps(self) -> set[int]:
        """The steps of the run that the description cites."""
        first = self.late[0]
        steps = self.rival, self.overtaker, self.meanwhile
        numbers = {first.sent, first.arrives, first.lost, self.difference.step}
        # This drops None, and also 0: the start is no step that could be cited.
        return {number for number in numbers if number} | {step.number for step in steps if step}


def read_race(session: Session, order: CausalOrder, other: OtherOrder, end: int) -> Race | None:
    """Return the race of a replay, or None if it makes no visible difference or no session can play
    it. The run's own steps are those before `end`.
    """
    # In the replay, `messages` arrive just before the step at index `before`.
    early_delivery = other.early_delivery
    message = early_delivery.messages[0]
    rival = order.steps[early_delivery.before]
    # A step of the network or of time has no node. The message's receiver is compared instead.
    node = find_node(rival) or message.route.dst
    # If the messages that follow from it arrive early too, it may go to another node, and act on
    # this one only through those. So its own arrival is not compared.
    arrival = None if early_delivery.with_follow_ups else order.arrival.get(message)
    difference = other.compare(order.steps, end, node, arrival)
    if difference is None:
        return None
    script = other.write_script(session, end)
    if script is None:
        return None
    overtaker = order.find_overtaker(message, early_delivery.before)
    return Race(
        late=tuple(_read_late(order, each, end) for each in early_delivery.messages),
        rival=rival,
        answers=tuple(e for e in other.follow_ups if e.dst == node),
        overtaker=None if overtaker is None else order.steps[overtaker],
        meanwhile=_find_meanwhile(order, message, early_delivery.before),
        difference=difference,
        script=script,
        is_missing=message not in order.arrival,
    )


def _read_late(order: CausalOrder, message: Lineage, end: int) -> LateMessage:
    """Look up the steps at which a message is sent, delivered and dropped."""

    def find_step(index: int | None) -> int | None:
        if index is None or index >= end:
            return None
        return 0 if index == START else order.steps[index].number

    sending = None if message.sent_at == START else order.steps[message.sent_at].action
    return LateMessage(
        order.sent[message],
        sent=find_step(message.sent_at),
        arrives=find_step(order.arrival.get(message)),
        lost=find_step(order.loss.get(message)),
        is_duplicate=isinstance(sending, MessageAction) and sending.verb == "duplicate",
    )


def _find_meanwhile(order: CausalOrder, message: Lineage, rival: int) -> RecordedStep | None:
    """Return the first notable step while a message was on its way and before the rival.

    That is a crash of its sender or receiver, or a timeout, crash or suspicion that led to the
    rival.
    """
    past = order.past(rival)
    for index in range(message.sent_at + 1, min(rival, order.loss.get(message, rival))):
        step = order.steps[index]
        if isinstance(step.action, Crash) and step.action.pid in message.route.link:
            return step
        if index in past and (is_timeout(step) or find_suspect(step)):
            return step
    return None
