"""Known bugs of Spanner-style commit."""

from playground.protocol import breaks
from protocols.commit.spanner_style import Zone


@breaks("agreement", search="--set n=2")
class CountsUnwritten(Zone):
    """A zone treats a vote or an outcome as decided as soon as it proposes it, although consensus
    may decide a different value.
    """

    def write(self, name: str, value: str) -> None:
        super().write(name, value)
        self.read(name, value)
