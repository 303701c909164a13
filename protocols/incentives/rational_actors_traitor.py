"""Actors that no incentive can reach."""

from protocols.incentives.rational_actors import Actor


class Spiteful(Actor):
    """It gives nothing to anybody, though it would gain more by sharing."""

    def give(self) -> None:
        """It would rather have no news than share its own."""
