"""The false verdicts of a property that explain themselves."""

from collections.abc import Iterable

from playground.protocol.events import Output, Pid


class Clash(str):
    """A false verdict with a message that explains the violation."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return False

    def between(self, nodes: Iterable[Pid], valid: Iterable[Output] = ()) -> Clash:
        """Add that the last decisions of these nodes conflict, as two grants of one lock do. The
        screen marks them as wrong, except for those that are among the `valid` outputs.
        """
        dispute = Dispute(self)
        dispute.nodes = tuple(nodes)
        dispute.valid = tuple(valid)
        return dispute


class Dispute(Clash):
    """The result of `Clash.between`."""

    nodes: tuple[Pid, ...]
    valid: tuple[Output, ...]


class Unchecked(Clash):
    """The verdict of a check that raised in a tampered run."""

    __slots__ = ()
