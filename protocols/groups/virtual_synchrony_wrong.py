"""Known bugs of virtual synchrony."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.broadcast import Delivered, Payload
from playground.protocol.groups import Vid
from protocols.groups.group_membership import Plan
from protocols.groups.virtual_synchrony import MC, Process

SUSPECTED = "--ask 'p1 Broadcast m=a' --ask 'p2 Accuse who=p1' --timers 0"


@breaks("same_messages", search=SUSPECTED)
class NoFlush(Process):
    """A process keeps delivering messages after it has reported its messages for a view change (the
    flush).
    """

    def is_open(self) -> bool:
        return bool(self.members)


@breaks("same_messages", search=SUSPECTED)
class NoFill(Process):
    """A process installs the next view without delivering the old view's missing messages."""

    def finish(self, plan: Plan) -> None:
        pass


@breaks("kept_while_lacking", "same_messages", search=SUSPECTED)
class ForgetsAtOnce(Process):
    """A process that has delivered a message keeps no copy for others."""

    def keep(self, message: MC) -> None:
        pass


@breaks("same_view", search=SUSPECTED)
class TakesLateOnes(Process):
    """A process delivers late messages of an old view in the new one."""

    @upon(MC)
    def hear(
        self, src: Pid, vid: Vid, sender: Pid, seq: int, m: Payload, after: Map[Pid, int]
    ) -> None:
        super().hear(src, vid, sender, seq, m, after)
        if vid < self.vid:
            self.deliver(frozenset({MC(vid, sender, seq, m, after)}))


@breaks("causal_order", search="--ask 'p1 Broadcast m=a' --ask 'p1 Broadcast m=b' --timers 0")
class IgnoresGaps(Process):
    """A process delivers a message immediately, even if a causal predecessor is missing."""

    def deliver(self, messages: frozenset[MC]) -> None:
        for message in sorted(messages - self.have, key=repr):
            self.have |= {message}
            self.output(Delivered(message.m, message.sender))
