"""Known bugs of PBFT: common mistakes, each of which breaks one rule."""

from collections.abc import Iterable

from playground.protocol import Digest, Pid, Signed, breaks, upon
from playground.protocol.services import Returned, Value
from protocols.byzantine.pbft import Changes, Client, Commit, Operation, Prepared, PrePrepare
from protocols.byzantine.pbft import Proposals, Replica, Reply, View


@breaks("true_results", search="--corrupt r3 --forgeries 1")
class FirstReply(Client):
    """The client accepts the first reply."""

    @upon(Reply)
    def on_reply(self, src: Pid, v: View, t: int, result: Value) -> None:
        if self.pending and t == self.t:
            self.pending = None
            self.output(Returned(result))


@breaks("one_certificate", search="--set clients=2 --corrupt r0 --forgeries 2 --timers 0")
class SmallQuorum(Replica):
    """A replica uses quorums of f+1, so two certificates may share only a Byzantine replica."""

    def quorum(self) -> int:
        return self.f + 1


@breaks("one_order", search="pbft_no_certificates --until 2")
class NoCertificates(Replica):
    """A replica omits its prepared certificates from VIEW-CHANGE."""

    def prepared_certificates(self) -> Prepared:
        return frozenset()


@breaks("one_order", search="--set clients=2 --timers 5 --walks 50000")
class Hasty(Replica):
    """A replica executes a request as soon as it has prepared it, skipping the commit phase. It may
    be the only replica that has prepared the request.
    """

    def committed_local(self, p: PrePrepare) -> bool:
        return p.n == self.executed + 1 and (p.v, p.n, p.d) in self.prepared(self.log)


@breaks("one_order", search="pbft_credulous --until 2 --timers 0 --walks 20000")
class Credulous(Replica):
    """A replica does not verify the proposals in a NEW-VIEW."""

    def is_valid_new_view(self, src: Pid, v: View, V: Changes, O: Proposals) -> bool:
        return True


@breaks("exactly_once", search="pbft_forgetful --until 1 --timers 0")
class Forgetful(Replica):
    """A replica does not check whether it has already executed a request."""

    def is_new(self, m: Signed[Operation]) -> bool:
        return True


@breaks("one_certificate", search="--set clients=2 --corrupt r0 --forgeries 2 --timers 0")
class NoPrepare(Replica):
    """A replica skips the prepare phase: a PRE-PREPARE alone makes it prepared. An equivocating
    primary then leaves conflicting certificates for the next view.
    """

    def accept_pre_prepare(self, proposal: Signed[PrePrepare]) -> None:
        v, n, d, m = proposal.body
        self.log |= {proposal}
        if m:
            self.wait_for_execution(m)
        self.send(Commit(v, n, d), to=self.replicas)

    def prepared(self, log: Iterable[Signed]) -> dict[tuple[View, int, Digest], PrePrepare]:
        proposals = (s for s in log if isinstance(s.body, PrePrepare))
        return {(p.v, p.n, p.d): p for p, by in proposals if by == self.primary(p.v)}
