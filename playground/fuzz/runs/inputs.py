"""Inputs for random runs: the workload, repeated at other nodes and with other values."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from random import Random
from typing import Any, NamedTuple

from playground.core import Action, Ask
from playground.protocol import Input, Pid


class FreshValue(NamedTuple):
    """A placeholder for a value that no earlier input of the run had."""

    values: Sequence[Any]


class Template(NamedTuple):
    """A kind of input, with the values that each field may take."""

    kind: type[Input]
    fields: Mapping[str, Sequence[Any]]

    def draw(self, random: Random, serial: int) -> Input:
        values = {name: random.choice(options) for name, options in self.fields.items()}
        for name, value in values.items():
            if isinstance(value, FreshValue):
                values[name] = value.values[serial % len(value.values)]
        return self.kind(**values)


class AskTemplate(NamedTuple):
    """Inputs for one node, each given when the previous one has been answered."""

    pid: Pid
    templates: tuple[Template, ...]

    def draw(self, random: Random, serial: int) -> Ask:
        """Draw the inputs. `serial` counts those that were drawn earlier in the run."""
        first, *rest = (t.draw(random, serial + n) for n, t in enumerate(self.templates))
        return Ask(self.pid, first, tuple(rest))


@dataclass(frozen=True)
class Inputs:
    """The inputs that the fuzzer may give to nodes.

    workload  each is given at most once
    repeats   the requests of the workload, at every node of the same role
    others    inputs that nodes accept and the workload does not use
    """

    workload: tuple[Ask, ...]
    repeats: tuple[AskTemplate, ...] = ()
    others: tuple[AskTemplate, ...] = ()

    def is_exceeded_by(self, actions: Iterable[Action]) -> bool:
        """Return whether these actions include a request beyond the workload."""
        kinds = {t.kind for request in (*self.repeats, *self.others) for t in request.templates}
        asks = (a for a in actions if isinstance(a, Ask) and type(a.input) in kinds)
        planned = Counter((a.pid, each) for a in self.workload for each in (a.input, *a.then))
        return not Counter((a.pid, a.input) for a in asks) <= planned

    def is_reordered_by(self, actions: Iterable[Action]) -> bool:
        """Return whether some node gets its part of the workload in another order."""
        given = [a for a in actions if isinstance(a, Ask) and a in self.workload]
        for pid in {ask.pid for ask in given}:
            listed = (ask for ask in self.workload if ask.pid == pid)
            if not all(ask in listed for ask in given if ask.pid == pid):  # `in` consumes `listed`
                return True
        return False

    def list_texts(self) -> list[str]:
        """Return the texts in the workload, and the payloads of further requests."""
        given = [each for ask in self.workload for each in (ask.input, *ask.then)]
        values = [getattr(each, name) for each in given for name in each.names()]
        templates = [t for request in (*self.repeats, *self.others) for t in request.templates]
        for option in (o for t in templates for options in t.fields.values() for o in options):
            values += option.values if isinstance(option, FreshValue) else ()
        return [value for value in values if type(value) is str]

    def list_operations(self, pids: Collection[Pid]) -> list[type[Input]]:
        """Return the other kinds of input that name a node, as a change of membership does."""
        firsts = (request.templates[0] for request in self.others)
        named = (t.kind for t in firsts if any(each[0] in pids for each in t.fields.values()))
        return list(dict.fromkeys(named))

    def draw_unanimous(self, random: Random) -> list[Ask]:
        """Draw one input for all nodes that take it, unless its payload has to be unique."""
        templates = random.choice(self.repeats).templates if self.repeats else ()
        options = [o for t in templates for values in t.fields.values() for o in values]
        if len(templates) != 1 or any(isinstance(option, FreshValue) for option in options):
            return []
        try:
            drawn = templates[0].draw(random, 0)
        except ValueError:  # the input's class refuses these values
            return []
        return [Ask(r.pid, drawn) for r in self.repeats if r.templates == templates]

    def select(self, random: Random) -> list[AskTemplate]:
        """Choose the requests of one run.  Leaving kinds out lets the rest go deeper."""
        kinds: Collection[type[Input]] = ()
        if random.random() < 0.5:
            every = dict.fromkeys(request.templates[0].kind for request in self.others)
            kinds = [kind for kind in every if random.random() < 0.6]
        return [*self.repeats, *(r for r in self.others if r.templates[0].kind in kinds)]
