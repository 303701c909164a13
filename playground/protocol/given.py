"""Given states: a run that starts from stated variables, as in `p1.log = "1 1 4"`.

Variables alone are not a state of a run. They imply other variables, and a past that properties
examine. So a protocol takes given states only if it declares a `GivenStates`, which supplies both.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from playground.protocol.events import Event, Pid
from playground.protocol.nodes import Nodes
from playground.protocol.role import Role
from playground.values import Map, Record

Stated = frozenset[tuple[Pid, str]]
"""The nodes and variables that the user has stated."""

Past = Iterable[tuple[Pid, Event | Role]]
"""What each node has done: inputs received, messages sent, outputs, timers that are still set, and
its earlier states, from the oldest on. None of these messages is still in flight.
"""


class Unreachable(Exception):
    """No run reaches a given state. The message says why."""


class ShortForm(Record):
    """The notation of a paper for one variable, as words that spaces separate.

    read     returns the value of a text, or raises ValueError with the reason
    write    returns the text of a value; conditions compare these texts
    example  a valid text, for error messages
    """

    read: Callable[[str], Any]
    write: Callable[[Any], str]
    example: str


def is_ordinal(word: str) -> bool:
    """Return whether a word is a number from 1 to 999,999, as terms and rounds are."""
    return word.isascii() and word.isdecimal() and len(word) <= 6 and int(word) > 0


class Alternative(Record):
    """Another way to fill in what a set-up leaves open, such as the variant of a paper's figure.

    settings    the settings that choose it, with values as `--set` takes them
    assumption  what holds without them, as a clause: "a new leader appends a no-op"
    """

    settings: Map[str, str]
    assumption: str


class GivenStates(Record):
    """Declares that a scenario's `[setup]` may state variables of the protocol's nodes.

    variables    the names of the variables that may be stated
    complete     returns the nodes with the variables that the stated ones imply
    past         returns the events and earlier states that the complete nodes imply
    short_forms  the variables that have a notation of their own
    is_exact     returns whether, for these nodes, every unreachable state is refused
    alternatives returns those with which a question is asked again, to see if its answer changes
    under_names  returns the declaration for renamed nodes, given the new name of each

    `complete` and `past` raise Unreachable for a state that contradicts itself, and ValueError for
    one that can't be given.
    """

    variables: tuple[str, ...]
    complete: Callable[[Nodes, Stated], Nodes]
    past: Callable[[Nodes], Past]
    short_forms: Map[str, ShortForm] = Map()
    is_exact: Callable[[Nodes], bool] | None = None
    alternatives: Callable[[Nodes, Stated], Iterable[Alternative]] | None = None
    under_names: Callable[[Mapping[Pid, Pid]], GivenStates] | None = None
