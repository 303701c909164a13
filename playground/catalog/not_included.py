"""The well-known protocols and systems that the catalog lacks, from scenarios/not_included.txt."""

from functools import cache
from typing import NamedTuple

from playground.catalog import scenarios
from playground.catalog.spelling import has_phrase, make_keys
from playground.files.encodings import try_read_text


class NotIncluded(NamedTuple):
    """A protocol that is not included, the `nearest` one that is, or "", and how they differ."""

    name: str
    nearest: str
    difference: str

    def describe(self) -> str:
        nearest = f" The nearest protocol is {self.nearest}." if self.nearest else ""
        return f"{self.name} is not included. {self.difference}{nearest}"


def find(name: str) -> NotIncluded | None:
    """Return the protocol of this name, in any spelling, if it is known not to be included."""
    keys = make_keys(name)
    return next((each for each in list_all() if keys & make_keys(each.name)), None)


def find_mention(text: str) -> NotIncluded | None:
    """Return a lacking protocol that a text names among other words, as in "SWIM membership"."""
    mentioned = (each for each in list_all() if has_phrase(text, each.name))
    return find(text) or next(mentioned, None)


@cache
def list_all() -> tuple[NotIncluded, ...]:
    found: list[NotIncluded] = []
    for line in try_read_text(scenarios.ROOT / "not_included.txt").splitlines():
        if line and not line.startswith("#"):
            names, nearest, difference = map(str.strip, line.split("|"))
            found += [NotIncluded(name, nearest, difference) for name in names.split(", ")]
    return tuple(found)
