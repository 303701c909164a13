"""The input by which the user acts as a protocol's membership service."""

from collections.abc import Collection

from playground.protocol.events import Input, Pid
from playground.protocol.model import Assumption
from playground.protocol.replies import no_reply


@no_reply
class NewView(Input):
    """Start a view change to a view with these members."""

    members: tuple[Pid, ...]

    def leaves_while(self, up: Collection[Pid]) -> Assumption | None:
        """Excluding a running node violates the operator assumption."""
        return "operator" if {*up} - {*self.members} else None
