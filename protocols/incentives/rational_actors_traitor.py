"""Byzantine actors, which do not respond to incentives."""

from protocols.incentives.rational_actors import Actor


class Spiteful(Actor):
    """The actor never sends an update, although it would gain more by sharing."""

    def give(self) -> None:
        """Send no update, even if the partners retaliate by sending none."""
