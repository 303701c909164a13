"""The one-line changes to five protocols that could make them unsafe.

The generator is that of `make mutants`. This file adds operators for the mistakes that are typical
of consensus protocols, and leaves out the changes that cannot affect safety.
"""

import ast
import re
from collections.abc import Iterator, Mapping
from functools import partial
from random import Random
from typing import Any, NamedTuple

from benchmarks.planted import Planted, list_places, read_sources
from tests.mutants import Change, Mutant, mutants


class Subject(NamedTuple):
    """A protocol to mutate.

    setups   those to try, the simplest first
    skipped  a pattern for the places that only route requests, retransmit or set timeouts
    """

    setups: tuple[Mapping[str, Any], ...]
    skipped: str


SUBJECTS = {
    "replication/multi_paxos": Subject(
        ({}, {"n": 5}),
        "Founder|others|submit|take|pending|queue|is_full|undecided|caught_up|rival|remind|give_way",
    ),
    "replication/viewstamped_replication": Subject(
        ({}, {"n": 5}), r"OnDisk|\.start|timers|others|take|\.primary"
    ),
    "replication/zab": Subject(({}, {"n": 5}), "take|reconnect|retry"),
    "replication/raft": Subject(
        ({}, {"noop": False}, {"n": 5}),
        "PreVoting|Transfer|timer|timeout_length|submit|forward|serve$|others|may_be|may_camp"
        r"|paused|command_at|\.start$|recover",
    ),
    "byzantine/pbft": Subject(
        ({"clients": 2},),
        r"retry|\.submit|timer|timeout|wait_for|retransmit|unexecuted|fetch|on_request|\.primary",
    ),
}

HARMLESS = re.compile(r"self\.(send|output|\w*timers?|watch_rival|serve|after_\w+|waiting)\b")
"""Statements that are safe to omit, since links lose messages and timers fire at any time."""

POINTLESS = re.compile(r"_timer|self\.failed|(?<![\w.])([\w.]+) [<>=!]=? \1(?![\w.])")
"""Timeouts, and comparisons of a value with itself, which other operators cover."""

LOOSER = {
    ast.Eq: (ast.LtE, ast.GtE),
    ast.NotEq: (ast.Lt, ast.Gt),
    ast.Lt: (ast.NotEq,),
    ast.Gt: (ast.NotEq,),
}
UNORDERED = re.compile(r"'|src|pid|primary|digest|\.body ==|\.d\b")
COUNTERS = {"Term", "View", "Epoch", "Ballot", "Slot", "int"}


def generate(seed: int) -> list[Planted]:
    """Return the candidates in a seeded order, in which every prefix is a random sample."""
    found: dict[str, Planted] = {}
    for protocol, subject in SUBJECTS.items():
        for source in read_sources(protocol).values():
            places, confuse = [*list_places(source)], partial(_confuse, ast.parse(source))
            for mutant in mutants(source, _weaken, confuse):
                for place, span in places:
                    is_here = span.start < mutant.line <= span.stop
                    if is_here and not re.search(subject.skipped, place) and _may_harm(mutant):
                        bug = _describe(protocol, place, span, source, mutant)
                        found[bug.name] = bug
    return Random(seed).sample([found[name] for name in sorted(found)], len(found))


def _may_harm(mutant: Mutant) -> bool:
    line = mutant.source.splitlines()[mutant.line - 1].strip()
    omitted = mutant.new == "pass" and HARMLESS.match(mutant.old)
    return not (omitted or "\n" in mutant.old or POINTLESS.search(line))


def _describe(protocol: str, place: str, span: slice, source: str, mutant: Mutant) -> Planted:
    lines, at = source.splitlines(keepends=True), mutant.line - 1
    right, wrong = lines[at].strip(), mutant.source.splitlines()[at].strip()
    return Planted(protocol, place, right, wrong, "".join(lines[span.start : at]).count(right))


def _weaken(node: Any) -> Iterator[Change]:
    """Looser comparisons, volatile fields, smaller quorums, and ranks that lack a component."""
    text = ast.unparse
    match node:
        case ast.Compare(ast.Tuple(left), [op], [ast.Tuple(right)]):
            for one, other in zip(left, right, strict=True):
                yield node, node, text(ast.Compare(one, [op], [other]))
        case ast.Compare(left, [op], right) if not UNORDERED.search(text(node)):
            for looser in LOOSER.get(type(op), ()):
                yield node, node, text(ast.Compare(left, [looser()], right))
        case ast.Call(ast.Name("stable"), [initial]):
            yield node, node, text(initial)
        case ast.Call(ast.Attribute(attr="quorum")):
            yield node, node, f"({text(node)} - 1)"
        case ast.Call(ast.Name("min" | "max" as name) as function, arguments):
            yield function, function, "max" if name == "min" else "min"
            if len(arguments) == 2 and not isinstance(arguments[1], ast.Starred):
                yield from ((node, node, f"({text(each)})") for each in arguments)
        case ast.Return(ast.Tuple([first, second]) as rank):
            yield from ((part, part, "0") for part in (first, second))
            yield rank, rank, f"{text(second)}, {text(first)}"


def _confuse(module: ast.Module, node: Any) -> Iterator[Change]:
    """Another field or parameter of the same type, or a test that admits a second status."""
    if not isinstance(node, ast.ClassDef):
        return
    fields = _list_fields(module, node)
    for method in (part for part in node.body if isinstance(part, ast.FunctionDef)):
        typed = {p.arg: ast.unparse(p.annotation) for p in method.args.args if p.annotation}
        counters = {name: kind for name, kind in (fields | typed).items() if kind in COUNTERS}
        for use in ast.walk(method):
            match use:
                case ast.Name(ctx=ast.Load()) | ast.Attribute(ctx=ast.Load()):
                    name = ast.unparse(use)
                    alike = (k for k, kind in counters.items() if kind == counters.get(name))
                    yield from ((use, use, other) for other in alike if other != name)
                case ast.Compare(left, [ast.Eq() | ast.NotEq() as op], [ast.Constant(str(status))]):
                    field, test = ast.unparse(left), "in" if isinstance(op, ast.Eq) else "not in"
                    for other in sorted(_list_literals(module, fields.get(field)) - {status}):
                        yield use, use, f'{field} {test} ("{status}", "{other}")'


def _list_fields(module: ast.Module, role: ast.ClassDef) -> dict[str, str]:
    """Return the types of a role's variable fields, with those of its bases in the module."""
    bases = {ast.unparse(base) for base in role.bases}
    owners = [top for top in module.body if isinstance(top, ast.ClassDef) and top.name in bases]
    return {
        f"self.{ast.unparse(part.target)}": ast.unparse(part.annotation)
        for owner in (*owners, role)
        for part in owner.body
        if isinstance(part, ast.AnnAssign) and part.value
    }


def _list_literals(module: ast.Module, alias: str | None) -> set[str]:
    for top in module.body:
        match top:
            case ast.Assign([ast.Name(name)], ast.Subscript(ast.Name("Literal"), values)):
                if name == alias:
                    return {*ast.literal_eval(values)}
    return set()
