"""A field of a message that forgeries gave no value beyond those of honest messages."""

from collections.abc import Sequence
from typing import NamedTuple

from playground.protocol.accidents.sources import name_place

REMEDIES = {
    True: "To try other values, list them in the protocol's forgeries().",
    False: "A message is forged only if a command can write it: check that each annotation fits "
    "its values, and is a plain type such as int, str, a tuple or a record.",
}
"""What to do about a field, by whether the notation can write its message."""


class UnvariedField(NamedTuple):
    """`name` is "Vote.term", or for a part of a field "Vote.ballot[0]". Only a field in a user's
    file has a `file` and a `line`. `writable` is whether the notation can write its message.
    """

    name: str
    file: str | None = None
    line: int | None = None
    writable: bool = True

    def __str__(self) -> str:
        if self.file is None or self.line is None:
            return self.name
        return f"{self.name} ({name_place(self.file, self.line)})"


def describe_unvaried(
    fields: Sequence[UnvariedField], heading: str = "Never forged with a new value"
) -> list[str]:
    """Return the line that names these fields and the remedy, if there are any."""
    if not fields:
        return []
    names = ", ".join(map(str, fields))
    remedies = dict.fromkeys(REMEDIES[field.writable] for field in fields)
    return [f"{heading}: {names}. {' '.join(remedies)}"]
