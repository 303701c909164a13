"""Known bugs of consensus in shared memory."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.consensus import Value
from playground.protocol.registers import Value as Held
from playground.protocol.registers import Written
from protocols.consensus.ofcons_registers import Entry, Process

TWO = "--ask 'p1 Propose value=A' --ask 'p2 Propose value=B' --timers 0"


@breaks("agreement", search=TWO)
class ReadsFirst(Process):
    """A process checks for a higher ballot before it imposes a value, but not afterwards. Two
    processes may each read just too early to see the other.
    """

    @upon(Written, of="registers")
    def look(self, owner: Pid, value: Held) -> None:
        super().look(owner, value)
        if self.phase == "checking":
            self.seen = Map((pid, self.own) for pid in self.all)
            self.judge()


@breaks("agreement", search=TWO)
class OwnValue(Process):
    """A process imposes its own value, even if another value may already be decided."""

    def suitable_value(self) -> Value | None:
        return self.proposal


@breaks("agreement", search="consensus/reg_bit_split --until 3 --timers 0")
class TwoWrites(Process):
    """A process writes the new ballot and its value separately. Between the two writes, its old
    value appears to be the most recently imposed one.
    """

    late: Value | None = None

    def impose(self, value: Value | None) -> None:
        self.late = value
        self.phase = "imposing"
        self.write(Entry(self.ballot, self.ballot, self.own.value))

    @upon(Written, of="registers")
    def look(self, owner: Pid, value: Held) -> None:
        if self.phase == "imposing" and self.own.value != self.late:
            self.write(Entry(self.ballot, self.ballot, self.late))
        else:
            super().look(owner, value)
