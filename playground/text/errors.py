"""Bad input: one clear sentence, with the place and the nearest right thing."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path, PurePath
from typing import NamedTuple

MANY = 20
"""How many names a person reads in one sentence."""


class Place(NamedTuple):
    """Where something stands in a file; line and column count from 1, None if unknown."""

    file: str
    line: int | None = None
    column: int | None = None

    def __str__(self) -> str:
        return ":".join(str(x) for x in (self.file, self.line, self.column) if x is not None)


class BadInput(Exception):
    """What a person or a file asked for can't be had; the message is one sentence for them."""

    def __init__(self, sentence: str, place: Place | None = None) -> None:
        super().__init__(f"{place}: {sentence}" if place else sentence)
        self.sentence = sentence
        self.place = place

    @property
    def brief(self) -> str:
        """For a notice: of the file its name alone."""
        if self.place is None:
            return self.sentence
        return f"{self.place._replace(file=PurePath(self.place.file).name)}: {self.sentence}"

    def at(self, place: Place) -> BadInput:
        """The same, said of a place, unless it has one already."""
        return self if self.place else BadInput(self.sentence, place)


def shortened(message: str, limit: int) -> str:
    """Cut the middle out of a message, which may quote input of any length."""
    half = limit // 2
    return message if len(message) <= limit else f"{message[:half]} ... {message[-half:]}"


def unknown(what: str, name: str, known: Iterable[str]) -> str:
    """ "unknown field 'vlaue'; did you mean value?", or a list of what there is."""
    names = list(known)
    near = nearest(name, names)
    if near:
        hint = f"did you mean {near}?"
    elif names:
        more = f" and {len(names) - MANY} more" if len(names) > MANY else ""
        hint = f"choose from {', '.join(names[:MANY])}{more}"
    else:
        hint = "there are none"
    return f"unknown {what} {name!r}; {hint}"


def unlisted(what: str, name: str, known: Iterable[str], ending: str = "") -> str:
    """Like `unknown`, of what `playground list` shows and what a file with this ending may hold."""
    names = list(known)
    if any(k.startswith(f"{name}/") for k in names):
        return f"{name} is a family, not a {what}; playground list shows what is in it"
    if ending and Path(name).is_file():
        return f"{name} is not a {what}, whose file name would end in {ending}"
    beside = ending and Path(name + ending).is_file()
    near = f"./{name}{ending}" if beside else nearest(name, names)
    hint = f"did you mean {near}?" if near else "playground list shows all names"
    return f"unknown {what} {name!r}; {hint}"


def nearest(name: str, known: Iterable[str]) -> str | None:
    """The known name that `name` most likely stands for, in any case of letters."""
    from difflib import get_close_matches  # where nothing is wrong nobody waits for it

    by_lower = {k.lower(): k for k in known}
    near = get_close_matches(name.lower(), by_lower, 1, 0.6)
    return by_lower[near[0]] if near else None
