"""Notices a condition whose number is merely further off than any run has gone.

A term grows with each timeout, and a clock with each request. That no run has reached `p1.term ==
40` then says nothing. So the highest number in each variable that the condition names is recorded,
at any depth, which covers ballots, vectors and the keys of a log.
"""

from collections.abc import Iterator
from typing import Any

from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.portfolio.way.question import WayQuestion
from playground.protocol import Pid, Role
from playground.protocol.role import variables
from playground.values import parts_of

MARGIN = 2
"""How many times the condition's number a counter must reach. Runs near their end are too few."""

ANY_VARIABLE = ""
"""The name of the counter for a condition that names no variable, as one about outputs."""


class Counters:
    """The highest numbers that the nodes in a question have held, by node and variable.

    plain  the states of the plain search, with which all later ones are compared
    """

    def __init__(self, question: WayQuestion, plain: Behaviour | None) -> None:
        self._question = question
        self._target = max((int(word) for word in question.words if word.isdecimal()), default=0)
        self._highest: dict[tuple[Pid, str], int] = {}
        self.record(plain)
        self._plain = dict(self._highest)

    def record(self, behaviour: Behaviour | None) -> None:
        """Take note of the nodes' states in a search or in random runs."""
        if behaviour is None or not self._target:
            return
        roles = (body.role for bodies in behaviour.bodies for body in bodies)
        named = (role for role in roles if role.pid in self._question.nodes)
        for key, value in {each for role in named for each in self._list_counted(role)}:
            self._highest[key] = max([self._highest.get(key, 0), *_list_numbers(value)])

    def _list_counted(self, role: Role) -> Iterator[tuple[tuple[Pid, str], Any]]:
        for name, value, _ in variables(role):
            is_named = name.rpartition(".")[2] in self._question.words
            yield (role.pid, name if is_named else ANY_VARIABLE), value

    def describe_rising(self) -> str:
        """Name a counter that grows with the bounds, and is not yet well past the condition's
        number, as a clause. Return "" if there is none.
        """
        named = [(pid, name) for pid, name in self._highest if name != ANY_VARIABLE]
        for pid, name in sorted(named or self._highest):
            before = self._plain.get((pid, name), 0)
            highest = self._highest[pid, name]
            if before < min(highest, self._target) and highest < MARGIN * self._target:
                subject = f"the variable {name} of {pid}" if name else f"a number at {pid}"
                return f"{subject} still grows with the bounds, and has reached {highest}"
        return ""


def _list_numbers(value: Any) -> Iterator[int]:
    pending = [value]
    while pending:
        match part := pending.pop():
            case bool() | str():
                pass
            case int():
                yield part
            case dict():
                pending += [*part, *part.values()]
            case tuple() | frozenset():
                pending += part
            case _:
                pending += (parts_of(part) or {}).values()
