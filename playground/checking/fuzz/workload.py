"""Derives the fuzzer's inputs from a protocol's workload and from the inputs its roles accept.

A workload is a few requests, and many bugs need more. So each request becomes a *template*, which
lists the values that each field may take. `p1 Put key=x value=A` gives a Put of the key x at any
node of p1's role, with a value that no other request has. Such `repeats` stay close to what the
author meant, so runs with them must still reach their goals. The `others` go further: more keys,
operations that the workload lacks, and kinds of input that it never uses.

An input's *payload* is the field that carries its data, such as `value`. A `FreshValue` among a
field's values stands for one that no earlier request has. `ask.then` are the inputs that a client
submits after `ask.input`, as in a transaction.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from enum import Enum
from itertools import combinations, islice
from string import ascii_uppercase
from typing import Any

from playground.checking.fuzz.runs.inputs import AskTemplate, FreshValue, Inputs, Template
from playground.checking.inputs import is_request
from playground.core import Ask
from playground.notation.value_types import types_in
from playground.protocol import Input, Pid, Role
from playground.protocol.execution import can_handle
from playground.protocol.replies import payload_field
from playground.protocol.services import OBJECTS, Call, Client, reads, understood
from playground.protocol.typed_values import (
    choices_of,
    class_of,
    fields_of,
    strip_marks,
    strip_optional,
)
from playground.session.session import Session
from playground.values import fixed

VALUE_NAMES = [f"{letter}{suffix}" for suffix in ("", 2, 3) for letter in ascii_uppercase]

MAX_SETS = 40
"""The number of sets of nodes that a field may take. A large cluster has too many to list."""

FRESH_NUMBERS = 99
"""The least number of unused integers for payloads. A run has far fewer requests."""


def vary_workload(session: Session, workload: Sequence[Ask], examples: Sequence[Ask]) -> Inputs:
    """Return the workload, with further requests modelled on the examples."""
    examples = [ask for ask in examples if is_request(type(ask.input))]
    domains = _Domains(session, [each for ask in examples for each in (ask.input, *ask.then)])
    repeats = _repeat_examples(examples, domains)
    others = [*_derive_key_variants(repeats), *_request_unused_operations(examples, domains)]
    for node in session.nodes:
        own = (request for request in repeats if request.pid == node.pid)
        used = {template.kind for request in own for template in request.templates}
        others += _invent_unused_inputs(node, used, domains)
        # A client of a replicated object may also query it, whatever the workload does.
        if Call in used:
            repeats += [AskTemplate(node.pid, (query,)) for query in _list_reads(node)]
    return Inputs(tuple(workload), tuple(repeats), tuple(others))


def add_offered(inputs: Inputs, session: Session) -> Inputs:
    """Add the requests that the protocol offers to the repeats.

    A file that imports a protocol inherits its offers, but may set up other nodes. So a request is
    left out unless its node exists and handles it.
    """
    nodes = {node.pid: node for node in session.nodes}
    offered = [
        AskTemplate(pid, tuple(map(_fix_values, asked)))
        for pid, *asked in session.protocol.list_offered(session.nodes)
        if pid in nodes and all(can_handle(nodes[pid], type(each)) for each in asked)
    ]
    asks = frozenset(each.make_example() for each in offered)
    return replace(inputs, repeats=(*offered, *inputs.repeats), offered=asks)


def _fix_values(request: Input) -> Template:
    """Return the template that yields only this input."""
    return Template(type(request), {name: [getattr(request, name)] for name in request.names()})


def _repeat_examples(examples: Sequence[Ask], domains: _Domains) -> list[AskTemplate]:
    """Return the distinct templates of the examples, at every node of the same role."""
    repeats: list[AskTemplate] = []
    for ask in examples:
        for pid in domains.peers(ask.pid):
            templates = tuple(domains.vary(each, pid) for each in (ask.input, *ask.then))
            request = AskTemplate(pid, templates)
            if request not in repeats:
                repeats.append(request)
    return repeats


def _derive_key_variants(repeats: Sequence[AskTemplate]) -> Iterator[AskTemplate]:
    """Yield the requests with more keys, and then the transactions with one kind of access."""
    for request in repeats:
        spread = _spread_over_keys(request)
        if spread != request:
            yield spread
    for request in repeats:
        yield from _repeat_one_access(request)


def _request_unused_operations(examples: Sequence[Ask], domains: _Domains) -> Iterator[AskTemplate]:
    """Yield each example with its operation swapped, at every node of the same role."""
    first_inputs = [ask.input for ask in examples]
    for ask in examples:
        for template in _swap_operation(ask.input, first_inputs, domains):
            yield from (AskTemplate(pid, (template,)) for pid in domains.peers(ask.pid))


def _invent_unused_inputs(
    node: Role, used: Collection[type[Input]], domains: _Domains
) -> Iterator[AskTemplate]:
    """Yield requests of the kinds that a node handles and the workload does not give it."""
    for kind in node.handlers:
        if issubclass(kind, Input) and is_request(kind) and kind not in used:
            for template in domains.invent(kind, node.pid):
                yield AskTemplate(node.pid, (template,))


def _spread_over_keys(request: AskTemplate) -> AskTemplate:
    """Spread a request over more keys, which a store may place on other nodes."""

    def spread(template: Template) -> Template:
        match template.fields.get("key"):  # a single key, in a field that takes any text
            case [str(key)] if strip_optional(fields_of(template.kind)["key"]) is str:
                keys = [key, f"{key}1", f"{key}2"]
                return Template(template.kind, {**template.fields, "key": keys})
        return template

    return AskTemplate(request.pid, tuple(map(spread, request.templates)))


def _repeat_one_access(request: AskTemplate) -> Iterator[AskTemplate]:
    """From a transaction that reads and writes, derive ones that only read or only write.

    Other sequences may have to keep their order, as a lock and its release do.
    """
    accesses = [template for template in request.templates if "key" in template.fields]
    kinds = {access.kind.__name__ for access in accesses}
    is_transaction = len(accesses) < len(request.templates)  # it also has a commit, for example
    if kinds == {"Read", "Write"} and is_transaction:
        for access in accesses:  # it takes the place of every access
            templates = tuple(access if each in accesses else each for each in request.templates)
            yield AskTemplate(request.pid, templates)


def _swap_operation(example: Input, examples: list[Input], domains: _Domains) -> Iterator[Template]:
    """Yield the example with another operation, and all other fields unchanged.

    An operation is one of two things:

    - The value of a Literal or Enum field that is not the payload. It becomes those values that
      none of the `examples` has, so an `add` of x gives a `remove` of x.
    - A set of nodes that is the only field, as in a change of membership. It becomes any set of
      that size and role.
    """
    unchanged = _fix_values(example).fields
    has_one_field = len(unchanged) == 1
    alike = [each for each in examples if type(each) is type(example)]
    for name, kind in fields_of(type(example)).items():
        used = [getattr(each, name) for each in alike]
        unused = [option for option in _enumerate_values(kind) if option not in used]
        if unused and strip_optional(kind) is not bool and name != _payload_name(example):
            yield Template(type(example), {**unchanged, name: unused})
        elif has_one_field and (sets := domains.list_similar_sets(getattr(example, name))):
            yield Template(type(example), {name: sets})


def _list_reads(node: Role) -> Iterator[Template]:
    """Yield the read-only operations of a client's object that take no argument, such as `read`."""
    if isinstance(node, Client):
        for name in OBJECTS[node.object].calls:
            if understood(node.object, name, None) and reads(node.object, name, None):
                yield Template(Call, {"f": [name], "value": [None]})


class _Domains:
    """The values that the fields of inputs may take, as far as examples and types suggest any."""

    def __init__(self, session: Session, examples: Sequence[Input]) -> None:
        self._roles = {node.pid: type(node) for node in session.nodes}
        self._examples = examples
        self._non_payloads = _collect_non_payloads(examples)
        kinds = types_in(*session.protocol.classes.values())
        self._literals = [choices for kind in kinds if (choices := choices_of(kind))]
        earlier = [request.input for request in session.state.requests]
        used = {getattr(each, name) for each in (*examples, *earlier) for name in each.names()}
        unused_names = [n for n in VALUE_NAMES if n not in used and n not in self._roles]
        self._names = FreshValue(unused_names or VALUE_NAMES)
        numbers = range(1, FRESH_NUMBERS + len(used) + 1)
        self._numbers = FreshValue([n for n in numbers if n not in used])

    def peers(self, pid: Pid) -> list[Pid]:
        """Return a node and the others of its role."""
        others = (p for p, role in self._roles.items() if role is self._roles[pid] and p != pid)
        return [pid, *others]

    def list_similar_sets(self, value: Any) -> list[frozenset[Pid]]:
        """For a set of nodes of one role, return some sets of as many nodes of that role."""
        if not (isinstance(value, frozenset) and value and value <= self._roles.keys()):
            return []
        peers = self.peers(min(value))
        sets = combinations(peers, len(value)) if value.issubset(peers) else ()
        return [fixed(frozenset(each)) for each in islice(sets, MAX_SETS)]

    def vary(self, example: Input, pid: Pid) -> Template:
        """Return the template of an example at the node `pid`. The values of a field are:

        a node                 the nodes of its role other than `pid`, if there are any
        Literal, Enum or bool  all values of the type
        the payload            usually fresh ones, so that lost and reordered requests show
        any other, as a key    only the example's
        """
        fields: dict[str, Sequence[Any]] = {}
        for name, kind in fields_of(type(example)).items():
            value = getattr(example, name)
            if isinstance(value, str) and value in self._roles:
                fields[name] = [p for p in self.peers(value) if p != pid] or [value]
            elif options := _enumerate_values(kind):
                fields[name] = options
            elif name == _payload_name(example) and name not in self._non_payloads:
                fields[name] = self._payloads(example, name)
            else:
                fields[name] = [value]
        return Template(type(example), fields)

    def _payloads(self, example: Input, name: str) -> Sequence[Any]:
        """Return the values for a payload: new ones, unless the examples suggest a fixed set."""
        value = getattr(example, name)
        alike = (getattr(each, name) for each in self._examples if type(each) is type(example))
        seen = list(dict.fromkeys(each for each in alike if type(each) is type(value)))
        if isinstance(value, str) and not value.isdecimal():
            # A word from one of the protocol's Literal types may only become another of them.
            return next((words for words in self._literals if value in words), [self._names])
        if type(value) is int and 0 not in seen:  # with a 0, the values are probably bits
            return [*seen, self._numbers]
        return seen

    def invent(self, kind: type[Input], pid: Pid) -> Iterator[Template]:
        """Yield a template for a kind of input, if the types of its fields suggest values."""
        example = next((each for each in self._examples if type(each) is kind), None)
        if example is not None:
            yield self.vary(example, pid)
            return
        fields: dict[str, Sequence[Any]] = {}
        for name, field_type in fields_of(kind).items():
            fields[name] = self._suggest_values(name, strip_optional(field_type))
        if all(fields.values()):
            yield Template(kind, fields)

    def _suggest_values(self, name: str, kind: Any) -> Sequence[Any]:
        if kind == Pid:
            return list(self._roles)
        kind = strip_marks(kind)
        if known_keys := [key for key in self._non_payloads.get(name, ()) if type(key) is kind]:
            return known_keys
        if kind in (int, str):
            return [self._numbers if kind is int else self._names]
        return _enumerate_values(kind)


def _collect_non_payloads(examples: Sequence[Input]) -> dict[str, list[Any]]:
    """Return the values of the fields other than payloads, such as the key of a Put, by name.

    A field named `key` always counts. `_payload_name` may pick it, as the last field of a Get, but
    a fresh key would never read what was written.
    """
    keys: dict[str, list[Any]] = {}
    for example in examples:
        for name in example.names():
            if name == "key" or name != _payload_name(example):
                known = keys.setdefault(name, [])
                if (value := getattr(example, name)) not in known:
                    known.append(value)
    return keys


def _enumerate_values(kind: Any) -> Sequence[Any]:
    """Return all values of a Literal, an Enum or bool, and none for any other type."""
    kind = strip_optional(kind)
    cls = class_of(kind)
    if issubclass(cls, Enum) and not choices_of(kind):
        return list(cls)
    return (False, True) if kind is bool else choices_of(kind)


def _payload_name(example: Input) -> str:
    """Return the field that carries an input's data: the declared one, `value`, or the last."""
    names = example.names()
    return payload_field(example) or ("value" if "value" in names else names[-1])
