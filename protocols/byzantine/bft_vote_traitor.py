"""Byzantine strategies for replicate and vote."""

from protocols.byzantine.bft_vote import Replica


class Wrong(Replica):
    """A software bug: every replica that runs this version returns the same wrong answer."""

    def compute(self, x: int) -> int:
        return x * x + 1
