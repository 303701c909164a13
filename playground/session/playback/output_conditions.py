"""Conditions on what nodes have output: `p1 decided A`, `p3 delivered b before a`.

Such a condition is a sequence of patterns, and holds once outputs have matched them in that order,
with any others in between. Taking the earliest match for each pattern finds a sequence whenever
there is one, so all that matters of the past is how many patterns have been matched.

A search merges runs that reach the same state. The matches so far are therefore an observation,
which is part of that state.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from playground.catalog.role_code import find_mentions
from playground.notation.node_names import NAME_PATTERN, parse_name
from playground.notation.spellings import split_pair, split_values, strip_brackets
from playground.notation.syntax_trees import split_at_word
from playground.protocol import Decision, Output, Pid, System
from playground.protocol.events import Emit
from playground.protocol.labels import describe
from playground.protocol.observations import NodeStep, OfOutputs, Told, Trace
from playground.protocol.role import kinds
from playground.protocol.typed_values import fields_of
from playground.session.playback.comparisons import ANY_WORD, list_meanings
from playground.session.playback.doubts import Doubt, Vocabulary, list_nodes
from playground.session.playback.fields import normalise
from playground.session.playback.predicates import Condition, negate
from playground.session.playback.shown_texts import is_in_either_wording
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput, describe_unknown
from playground.values import Record

ANY_DECISION = "decided"

MAX_LISTED_OUTPUTS = 6

_OUTPUT_PATTERN = r"(?P<kind>[A-Za-z_][\w-]*)(?P<values>[\s(].*)?"

_CLAUSE = re.compile(
    rf"(?P<node>{NAME_PATTERN})\s+(?:has\s+)?(?P<not>not\s+)?(?:output\s+)?{_OUTPUT_PATTERN}"
)


class OutputShape(Record):
    """A class of outputs, and for some of its fields the normalised values that they may have."""

    kind: type[Output]
    values: tuple[tuple[str, frozenset[Any]], ...] = ()


class OutputPattern(Record):
    """The outputs of a node that have one of some shapes, or else that are shown as `label`."""

    pid: Pid
    shapes: tuple[OutputShape, ...]
    pids: frozenset[Pid]
    label: str = ""

    def matches(self, pid: Pid, output: Output) -> bool:
        return pid == self.pid and any(self._has_shape(output, shape) for shape in self.shapes)

    def _has_shape(self, output: Output, shape: OutputShape) -> bool:
        if not isinstance(output, shape.kind):
            return False
        if self.label:
            return is_in_either_wording(self.label, lambda: [describe(output).partition(" ")[2]])
        return all(normalise(getattr(output, n), self.pids) in each for n, each in shape.values)


@dataclass(frozen=True)
class _Match(OfOutputs[bool]):
    """Records whether an output has matched a pattern. Unlike a trace, it is local to a node."""

    pattern: OutputPattern

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, bool]]:
        pid = node_step.pid
        outputs = (effect.output for effect in node_step.effects if type(effect) is Emit)
        return [(pid, True)] if any(self.pattern.matches(pid, each) for each in outputs) else []


@dataclass(frozen=True)
class _Matches(Trace[Any], OfOutputs[Any]):
    """Records the earliest outputs that match a sequence of patterns."""

    patterns: tuple[OutputPattern, ...] = field(kw_only=True)

    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        return (*told, *_match_in_order(self.patterns[len(told) :], news))


def _match_in_order(patterns: Sequence[OutputPattern], outputs: Iterable[tuple[Pid, Any]]) -> Told:
    matched: list[tuple[Pid, Any]] = []
    for pid, output in outputs:
        if len(matched) == len(patterns):
            break
        if patterns[len(matched)].matches(pid, output):
            matched.append((pid, output))
    return tuple(matched)


def _list_outputs(state: State) -> Iterator[tuple[Pid, Output]]:
    return (state.outputs[number] for number in range(len(state.outputs)))


def read_outputs(session: Session, words: str) -> Condition | None:
    """Parse a condition on outputs, or return None if it is not meant as one. Raises BadInput."""
    first, *later = split_at_word(words, "before")
    clause = _CLAUSE.fullmatch(first)
    reader = _Reader(session)
    if clause is None or not (reader.is_node(clause["node"]) or reader.find_kinds(clause["kind"])):
        return None
    reader.add(clause["node"], clause["kind"], clause["values"])
    for each in later:
        reader.add_later(each)
    found = _build_condition(session, tuple(reader.patterns))._replace(doubts=(*reader.doubts,))
    what = words[clause.start("kind") :]
    verb = what if what.split()[0].islower() and clause["kind"].endswith("ed") else f"output {what}"
    found = found._replace(plain=f"{clause['node']} has {verb}")
    if what == ANY_DECISION:
        found = found._replace(explain=partial(_describe_decision, found, clause["node"]))
    return negate(found, f"{clause['node']} has not {verb}") if clause["not"] else found


def _describe_decision(decided: Condition, node: str, state: State) -> str:
    return decided.plain if decided.holds(state) else f"{node} has not decided"


def _build_condition(session: Session, patterns: tuple[OutputPattern, ...]) -> Condition:
    def holds(state: State) -> bool:
        return len(_match_in_order(patterns, _list_outputs(state))) == len(patterns)

    def explain(state: State) -> str:
        pids = dict.fromkeys(pattern.pid for pattern in patterns)
        return " and ".join(_describe_outputs(state, pid) for pid in pids)

    # A search sees only the outputs from now on.
    rest = patterns[len(_match_in_order(patterns, _list_outputs(session.state))) :]
    observed = tuple(dict.fromkeys(shape.kind for each in rest for shape in each.shapes))
    if not rest:
        return Condition("", holds, lambda _: True, explain=explain)
    if len(rest) == 1:
        match = _Match(observed, rest[0])
        return Condition("", holds, lambda s: bool(s.seen(match)), (match,), explain=explain)
    matches = _Matches(observed, patterns=rest)

    def in_search(system: System) -> bool:
        return len(system.told(matches)) == len(rest)

    return Condition("", holds, in_search, (matches,), explain=explain)


def _describe_outputs(state: State, pid: Pid) -> str:
    outputs = [describe(output) for who, output in _list_outputs(state) if who == pid]
    earlier = "... " if len(outputs) > MAX_LISTED_OUTPUTS else ""
    return f"{pid} has output {earlier}{', '.join(outputs[-MAX_LISTED_OUTPUTS:]) or 'nothing'}"


def _refuse_unknown_field(what: str, named: Sequence[str], fields: Sequence[str]) -> None:
    """A value such as x=1 may belong to any field, but not if another value names its field."""
    unknown = [name for name in named if name not in fields]
    if unknown and len(unknown) < len(named):
        raise BadInput(f"{what}: {describe_unknown('field', unknown[0], fields)}")


class _Reader:
    """Parses the patterns of one sequence, and collects the doubts about them."""

    def __init__(self, session: Session) -> None:
        self.patterns: list[OutputPattern] = []
        self.doubts: list[Doubt] = []
        self._session = session
        self._vocabulary = Vocabulary(session)
        self._pids = frozenset(session.world.rules.pids)
        self._node = ""
        self._kind = ""

    def is_node(self, typed: str) -> bool:
        return parse_name(typed) in self._pids

    def find_kinds(self, name: str) -> list[type[Output]]:
        """Return the outputs with this name or label. "decided" stands for every decision."""
        known = self._list_kinds()
        if name == ANY_DECISION:
            return [kind for kind in known if issubclass(kind, Decision)] or [Decision]
        return [k for k in known if name.lower() in (k.__name__.lower(), k.label.lower())]

    def _list_kinds(self) -> list[type[Output]]:
        declared = [e for e in self._session.protocol.events.values() if issubclass(e, Output)]
        in_code = [kind for role in self._vocabulary.roles for kind in find_mentions(role).outputs]
        so_far = [type(output) for _, output in self._session.state.outputs.values()]
        found = {*declared, *in_code, *so_far} - {Output, Decision}
        return sorted(found, key=lambda kind: (kind.__name__, kind.__module__))

    def add_later(self, words: str) -> None:
        """Add what follows "before", which may leave out the node, or the node and the output."""
        clause = _CLAUSE.fullmatch(words)
        output = re.fullmatch(_OUTPUT_PATTERN, words)
        if clause and self.find_kinds(clause["kind"]):
            if clause["not"]:
                raise BadInput(f'"not" can\'t follow "before"; write "and {words}"')
            self.add(clause["node"], clause["kind"], clause["values"])
        elif output and self.find_kinds(output["kind"]):
            self.add(self._node, output["kind"], output["values"])
        else:
            self.add(self._node, self._kind, f" {words}")

    def add(self, node: str, name: str, values: str | None) -> None:
        """Add a pattern. `values` follows the output's name, as in " A" or "(A)"."""
        self._node = node
        self._kind = name
        pid = self._session.resolver.node(parse_name(node))
        found = self.find_kinds(name)
        if not found:
            names = dict.fromkeys(kind.__name__ for kind in self._list_kinds())
            raise BadInput(describe_unknown("output", name, names))
        own = [kind for kind in found if self._can_output(pid, kind)]
        if not own and (name != ANY_DECISION or values or found == [Decision]):
            names = dict.fromkeys(
                k.__name__ for k in self._list_kinds() if self._can_output(pid, k)
            )
            self.doubts.append(Doubt(describe_unknown(f"output of {pid}", name, names)))
        if values:
            self.patterns.append(self._read_values(pid, own or found, values))
        else:
            shapes = [Decision] if name == ANY_DECISION else found
            self.patterns.append(OutputPattern(pid, tuple(map(OutputShape, shapes)), self._pids))

    def _can_output(self, pid: Pid, kind: type[Output]) -> bool:
        """Return whether a node names an output, or passes it on from a layer that does."""
        if any(who == pid and type(o) is kind for who, o in self._session.state.outputs.values()):
            return True
        top, *layers = kinds(self._session.world.nodes[pid])
        is_handled = kind in top.handlers or any(heard is kind for _, heard in top._hears)
        roles: list[type] = [type(part) for part in ([top] if is_handled else [top, *layers])]
        return any(kind in find_mentions(role).outputs for role in roles)

    def _read_values(self, pid: Pid, found: list[type[Output]], values: str) -> OutputPattern:
        shapes = []
        mistakes = []
        for kind in found:
            try:
                shapes.append(self._read_shape(pid, kind, values))
            except BadInput as error:
                mistakes.append(error.sentence)
        if shapes:
            return OutputPattern(pid, tuple(shapes), self._pids)
        pattern = OutputPattern(pid, tuple(map(OutputShape, found)), self._pids, values.strip())
        outputs = self._session.state.outputs.values()
        if not any(pattern.matches(pid, output) for _, output in outputs):
            if len(values.split()) < 2 or values.startswith("("):
                raise BadInput(mistakes[0])
            self.doubts.append(Doubt(mistakes[0]))  # it may be the label of an output to come
        return pattern

    def _read_shape(self, pid: Pid, kind: type[Output], values: str) -> OutputShape:
        types = fields_of(kind)
        what = f"{pid} {kind.__name__}"
        required = []
        doubts: list[Doubt] = []
        for name, typed in self._assign_fields(what, kind, values).items():
            if typed == ANY_WORD:
                continue
            try:
                meanings = list_meanings(self._session, typed, types[name])
            except BadInput as error:
                raise BadInput(f"{what}, {name}: {error.sentence}") from None
            doubts += self._vocabulary.list_doubts(what, meanings[0], types[name])
            required.append((name, frozenset(normalise(each, self._pids) for each in meanings)))
        self.doubts += doubts
        return OutputShape(kind, tuple(required))

    def _assign_fields(self, what: str, kind: type[Output], values: str) -> dict[str, str]:
        """Return the text for each field: by its name, by its position, or by its type."""
        names = [*fields_of(kind)]
        is_call = values.startswith("(")
        parts = split_values(strip_brackets(values) if is_call else values.strip())
        pairs = [split_pair(part) for part in parts]
        if all(pair and pair[0] in names for pair in pairs):
            return dict(filter(None, pairs))
        _refuse_unknown_field(what, [pair[0] for pair in pairs if pair], names)
        if len(parts) == len(names):
            return dict(zip(names, parts, strict=True))
        fitting = [name for name in names if self._fits(values.strip(), fields_of(kind)[name])]
        if len(fitting) == 1 and len(parts) == 1 and not is_call:
            return {fitting[0]: parts[0]}
        if len(fitting) > 1 and len(parts) == 1:
            choices = " or ".join(f"{name}={parts[0]}" for name in fitting)
            raise BadInput(f"{what}: it is not clear which field is {parts[0]}; write {choices}")
        wanted = " ".join(f"{name}=..." for name in names) or "no values"
        raise BadInput(f"{what} takes {wanted}, not {values.strip()!r}")

    def _fits(self, typed: str, kind: Any) -> bool:
        """Return whether a text is a value of a type, without any node that does not exist."""
        with suppress(BadInput):
            value = list_meanings(self._session, typed, kind)[0]
            return self._pids.issuperset(list_nodes(value, kind))
        return False
