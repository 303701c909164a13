"""Inputs for random runs: the workload, repeated at other nodes and with other values."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from random import Random
from typing import Any, NamedTuple

from playground.core import Action, Ask
from playground.protocol import Input, Pid

OTHER_INPUTS_RATE = 0.5
KIND_RATE = 0.6
"""How often a run has inputs that the workload lacks, and then each kind of them. Leaving kinds out
lets the rest go deeper."""


class FreshValue(NamedTuple):
    """A placeholder that gives each input of a run another of these `values`, until they wrap."""

    values: Sequence[Any]


class Template(NamedTuple):
    """A kind of input, with the values that each field may take."""

    kind: type[Input]
    fields: Mapping[str, Sequence[Any]]

    def list_fresh_values(self) -> list[Any]:
        """Return all values that the placeholders of the fields stand for."""
        options = chain.from_iterable(self.fields.values())
        placeholders = [option for option in options if isinstance(option, FreshValue)]
        return [value for placeholder in placeholders for value in placeholder.values]

    def draw(self, random: Random, serial: int) -> Input:
        """Draw an input. `serial`, its number in the run, selects the value of a placeholder."""
        values = {name: random.choice(options) for name, options in self.fields.items()}
        for name, value in values.items():
            if isinstance(value, FreshValue):
                values[name] = value.values[serial % len(value.values)]
        return self.kind(**values)


class AskTemplate(NamedTuple):
    """Inputs for one node, each given when the previous one has been answered."""

    pid: Pid
    templates: tuple[Template, ...]

    @property
    def kind(self) -> type[Input]:
        """The kind of the first input."""
        return self.templates[0].kind

    def draw(self, random: Random, serial: int) -> Ask:
        """Draw the inputs. `serial` counts those that were drawn earlier in the run."""
        first, *rest = (t.draw(random, serial + n) for n, t in enumerate(self.templates))
        return Ask(self.pid, first, tuple(rest))

    def make_example(self) -> Ask:
        """Return one of the requests that can be drawn, and always the same."""
        return self.draw(Random(0), 0)


@dataclass(frozen=True)
class Inputs:
    """The inputs that the fuzzer may give to nodes.

    workload  each is given at most once
    repeats   the requests of the workload, at every node of the same role, and the offered ones
    others    inputs that nodes accept and the workload does not use
    offered   the requests that the protocol offers, which may overlap others of their client
    """

    workload: tuple[Ask, ...]
    repeats: tuple[AskTemplate, ...] = ()
    others: tuple[AskTemplate, ...] = ()
    offered: frozenset[Ask] = frozenset()

    def list_kinds(self) -> set[type[Input]]:
        """Return the kinds of all inputs that a run may get."""
        kinds = {t.kind for request in (*self.repeats, *self.others) for t in request.templates}
        return kinds | {type(each) for ask in self.workload for each in (ask.input, *ask.then)}

    def list_unasked(self, actions: Iterable[Action]) -> list[Ask]:
        """Return the part of the workload that these actions lack."""
        asked = Counter(action for action in actions if isinstance(action, Ask))
        return list((Counter(self.workload) - asked).elements())

    def is_exceeded_by(self, actions: Iterable[Action]) -> bool:
        """Return whether these actions include a request beyond the workload."""
        kinds = {t.kind for request in (*self.repeats, *self.others) for t in request.templates}
        asks = (a for a in actions if isinstance(a, Ask) and type(a.input) in kinds)
        planned = Counter((a.pid, each) for a in self.workload for each in (a.input, *a.then))
        given = Counter((a.pid, a.input) for a in asks)
        return not given <= planned  # as multisets, so one repetition too many exceeds it

    def is_reordered_by(self, actions: Iterable[Action]) -> bool:
        """Return whether some node gets its part of the workload in another order."""
        given = [a for a in actions if isinstance(a, Ask) and a in self.workload]
        for pid in {ask.pid for ask in given}:
            listed = (ask for ask in self.workload if ask.pid == pid)
            # Each `in` consumes `listed` up to its match, so this tests for a subsequence.
            if not all(ask in listed for ask in given if ask.pid == pid):
                return True
        return False

    def list_texts(self) -> list[str]:
        """Return the texts in the workload, and the payloads of further requests."""
        given = [each for ask in self.workload for each in (ask.input, *ask.then)]
        values = [getattr(each, name) for each in given for name in each.names()]
        for request in (*self.repeats, *self.others):
            for template in request.templates:
                values += template.list_fresh_values()
        return [value for value in values if type(value) is str]

    def list_operations(self, pids: Collection[Pid]) -> list[type[Input]]:
        """Return the other kinds of input that name a node, as a change of membership does."""

        def names_node(template: Template) -> bool:
            return any(options[0] in pids for options in template.fields.values())

        kinds = (request.kind for request in self.others if names_node(request.templates[0]))
        return list(dict.fromkeys(kinds))

    def draw_unanimous(self, random: Random) -> list[Ask]:
        """Draw one input for all nodes that take it, as a test of validity needs.

        Return [] if the request that is drawn is a sequence, or its payload has to be unique.
        """
        templates = random.choice(self.repeats).templates if self.repeats else ()
        if len(templates) != 1 or templates[0].list_fresh_values():
            return []
        try:
            drawn = templates[0].draw(random, 0)
        except ValueError:  # the input's class refuses these values
            return []
        return [Ask(r.pid, drawn) for r in self.repeats if r.templates == templates]

    def select(self, random: Random) -> list[AskTemplate]:
        """Choose the requests of one run: the repeats, and perhaps some kinds of the others."""
        kinds: Collection[type[Input]] = ()
        if random.random() < OTHER_INPUTS_RATE:
            all_kinds = dict.fromkeys(request.kind for request in self.others)
            kinds = [kind for kind in all_kinds if random.random() < KIND_RATE]
        return [*self.repeats, *(request for request in self.others if request.kind in kinds)]
