"""Known bugs of the lock service."""

from playground.protocol import Pid, breaks, upon
from protocols.coordination.lock_service import Alive, Client, Number, Session, Token


@breaks("one_holder", search="lk_late_answer --until 3")
class FromTheAnswer(Client):
    """The client measures its lease from the arrival of the reply. The servers started measuring
    earlier, so the client may still use the lock after the lease has expired.
    """

    @upon(Alive)
    def hear(self, src: Pid, session: Session, number: Number, token: Token) -> None:
        if self.t0 is not None:
            self.t0 = self.local_time()
        super().hear(src, session, number, token)
