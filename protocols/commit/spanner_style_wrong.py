"""Known bugs of Spanner-style commit."""

from playground.protocol import breaks
from protocols.commit.spanner_style import Zone


@breaks("AC.S1", search="--set n=2")
class CountsUnwritten(Zone):
    """A zone treats a record as decided when it proposes it, but consensus may decide otherwise."""

    def write(self, name: str, value: str) -> None:
        super().write(name, value)
        self.read(name, value)
