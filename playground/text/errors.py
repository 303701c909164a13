"""Errors in user input: one sentence, with the location and the closest valid name."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path, PurePath
from typing import NamedTuple

MAX_LISTED_CHOICES = 20

HISTORY_SUFFIXES = (".edn", ".json", ".jsonl", ".log")
"""The usual suffixes of the recorded histories that `lincheck` reads."""


class Place(NamedTuple):
    """A location in a file. Line and column count from 1, and are None if unknown."""

    file: str
    line: int | None = None
    column: int | None = None

    def __str__(self) -> str:
        return ":".join(str(x) for x in (self.file, self.line, self.column) if x is not None)


class BadInput(Exception):
    """Invalid input from a user or a file. The message is one sentence, shown to the user.

    `keys` lead to the value at fault in a scenario, for code that does not know the file.
    """

    def __init__(self, sentence: str, place: Place | None = None, keys: Sequence[str] = ()) -> None:
        super().__init__(f"{place}: {sentence}" if place else sentence)
        self.sentence = sentence
        self.place = place
        self.keys = keys

    @property
    def brief(self) -> str:
        """The message with the file's base name instead of its path, for notifications."""
        if self.place is None:
            return self.sentence
        return f"{self.place._replace(file=PurePath(self.place.file).name)}: {self.sentence}"

    def at(self, place: Place) -> BadInput:
        """Return this error with a location, unless it already has one."""
        return self if self.place else BadInput(self.sentence, place)


@contextmanager
def locate_errors(find_place: Callable[..., Place], *keys: str | int) -> Iterator[None]:
    """Give a BadInput the location `find_place(*keys)`, which is looked up only after an error."""
    try:
        yield
    except BadInput as error:
        raise error.at(find_place(*keys)) from None


def shorten(message: str, limit: int) -> str:
    """Cut the middle out of a message, which may quote input of any length."""
    half = limit // 2
    return message if len(message) <= limit else f"{message[:half]} ... {message[-half:]}"


def describe_unknown(what: str, name: str, known: Iterable[str]) -> str:
    """Describe an unknown name, with the closest match or the valid choices."""
    names = list(known)
    closest = nearest_name(name, names)
    if closest:
        hint = f"did you mean {closest}?"
    elif names:
        rest = len(names) - MAX_LISTED_CHOICES
        more = f" and {rest} more" if rest > 0 else ""
        hint = f"choose from {', '.join(names[:MAX_LISTED_CHOICES])}{more}"
    else:
        hint = "there are none"
    return f"unknown {what} {name!r}; {hint}"


def suggest_choice(name: str, choices: Sequence[str]) -> str:
    closest = nearest_name(name, choices)
    return f"did you mean {closest}?" if closest else f"choose from {', '.join(choices)}"


def describe_unlisted(what: str, name: str, known: Iterable[str], ending: str = "") -> str:
    """Return the error message for an unknown protocol or scenario name, with a suggestion.

    `ending` is the file suffix, such as ".py", if a path would also have been accepted.
    """
    names = list(known)
    if any(k.startswith(f"{name}/") for k in names):
        return f"{name} is a family, not a {what}; playground list {name} shows its contents"
    if ending and Path(name).is_file():
        refusal = f"{name} is not a {what}; the file name should end in {ending}"
        if name.lower().endswith(HISTORY_SUFFIXES):
            return f"{refusal}, and a history is checked with playground lincheck"
        return refusal
    lacks_suffix = ending and Path(name + ending).is_file()
    closest = f"./{name}{ending}" if lacks_suffix else nearest_name(name, names)
    hint = f"did you mean {closest}?" if closest else "playground list shows the names"
    return f"unknown {what} {name!r}; {hint}"


def nearest_name(name: str, known: Iterable[str], similarity: float = 0.6) -> str | None:
    """Return the known name closest to `name`, ignoring case, or None.

    `similarity` is the least ratio of difflib that counts as close; the default is difflib's own.
    """
    from difflib import get_close_matches  # imported late: only errors need it

    by_lower = {k.lower(): k for k in known}
    closest = get_close_matches(name.lower(), by_lower, 1, similarity)
    return by_lower[closest[0]] if closest else None
