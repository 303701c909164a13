"""A membership service, for protocols in which the user takes its place."""

from __future__ import annotations

from collections.abc import Collection

from playground.protocol.events import Input, Pid
from playground.protocol.model import Assumption
from playground.protocol.replies import no_reply


@no_reply
class NewView(Input):
    """These processes are left; lead them to a new view."""

    members: tuple[Pid, ...]

    def leaves_while(self, up: Collection[Pid]) -> Assumption | None:
        """Who is up must not be excluded."""
        return "operator" if {*up} - {*self.members} else None
