"""Byzantine leader strategies for HotStuff."""

from protocols.byzantine.hotstuff import Prepare, Replica


class Revisionist(Replica):
    """The leader proposes a chain that starts from scratch, ignoring all certified chains."""

    def propose(self) -> None:
        if self.pid == self.leader(self.v) and self.proposed < self.v and self.waiting:
            self.proposed = self.v
            news = tuple(self.waiting.values())[:1]
            self.send(Prepare(self.v, news, frozenset()), to=self.replicas)
