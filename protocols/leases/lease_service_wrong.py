"""Known bugs of leases: each breaks one rule."""

from playground.protocol import Instant, Pid, breaks, upon
from protocols.leases.lease_service import Deny, Epoch, Grantor, Holder, LeaseGrant, LeaseReq, Nonce


@breaks("one_owner", search="--ask 'h1 Acquire' --ask 'h2 Acquire' --crashes 1 --horizon 12")
class NoRebootWait(Grantor):
    """A recovered grantor has forgotten the expiry, and grants the lease to the next node that
    asks.
    """

    def recover(self) -> None:
        pass


@breaks(
    "one_owner",
    search="--set retry=20 --ask 'h1 Acquire' --ask 'h2 Acquire' --horizon 10 --grain 5",
)
class TermFromReceipt(Holder):
    """The holder measures its term from the arrival of the grant, not from its request."""

    @upon(LeaseGrant)
    def own(self, src: Pid, nonce: Nonce, epoch: Epoch, term: Instant) -> None:
        if nonce == self.asked:
            self.t0 = self.local_time()
        super().own(src, nonce, epoch, term)


@breaks(
    "one_owner",
    search="--set rho=0.5 --ask 'h1 Acquire' --ask 'h2 Acquire' --drifts 1 --horizon 12",
    needs=lambda rho: "" if rho else "rho=0.5",
)
class FullTerm(Holder):
    """The holder uses the full term, without allowing for clock drift."""

    def expires(self, t0: Instant, term: Instant) -> Instant:
        return t0 + term


@breaks(
    "one_owner",
    search="--set retry=20 --ask 'h1 Acquire' --ask 'h2 Acquire' --ask 'h1 Acquire' --crashes 1 "
    "--horizon 11 --grain 11",
)
class SameLife(Holder):
    """The holder has no incarnation number.  After a crash it mistakes the reply to an old request
    for the reply to a new one.
    """

    def recover(self) -> None:
        pass


@breaks(
    "one_owner",
    search="--ask 'h1 Acquire' --ask 'h2 Acquire' --ask 'h1 GiveUp' --ask 'h1 Acquire' --horizon 1",
)
class SameEpoch(Grantor):
    """The grantor starts a new epoch only for a different holder.  A delayed release can then free
    a lease that the same holder has since reacquired.
    """

    @upon(LeaseReq)
    def grant(self, src: Pid, nonce: Nonce, term: Instant) -> None:
        if src != self.holder and not self.free():
            self.send(Deny(nonce), to=src)
            return
        self.epoch += src != self.holder
        self.holder = src
        self.lend(src, nonce, min(term, self.term))
