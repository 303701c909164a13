"""Gives clients wrong results, to find the properties that notice them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, Literal, get_args, get_origin

from playground.core import Ask, World
from playground.core.client_programs import start_client
from playground.core.effects import observe
from playground.core.step import Step
from playground.protocol import Decision, Instant, Map, Output, Property
from playground.protocol.events import Emit
from playground.protocol.replies import reply_rule
from playground.protocol.typed_values import fields_of
from playground.values import Record, replace
from tests.protocols.sequences import list_pairs, start
from tests.protocols.sweeps import PROTOCOLS


def falsify(value: Any, kind: Any, pids: tuple[str, ...]) -> Any:
    """Return another value of the same kind."""
    if get_origin(kind) is Literal:
        return next(option for option in get_args(kind) if option != value)
    match value:
        case bool():
            return not value
        case int() | Instant():
            return value + 999
        case str() if value in pids:
            return pids[pids.index(value) - 1]
        case tuple() if value:
            return (*value[:-1], falsify(value[-1], Any, pids))
        case frozenset() if value:
            return value - {min(value)}
        case Mapping() if value:
            key = min(value)
            return Map({**value, key: falsify(value[key], Any, pids)})
        case Record():
            first = type(value).__struct_fields__[0]
            return replace(value, **{first: falsify(getattr(value, first), Any, pids)})
    return "Z"


def run_requests(name: str) -> list[Step]:
    """Return the steps of the workload, followed by one input of each other kind."""
    run = start(name)
    pairs = list_pairs(run)
    for ask in run.protocol.workload(run.nodes):
        run.history.do(start_client(*ask))
    run.settle()
    for pid, asked, _ in pairs:
        if not any(type(request.input) is type(asked) for request in run.state.requests):
            run.history.do(Ask(pid, asked))
            run.settle()
    steps = [result.step for _, result in run.history.walk(1, run.state.step)]
    return [Step(run.history.at(0).world), *steps]


def list_results(steps: list[Step]) -> Iterator[tuple[int, Output]]:
    for at, step in enumerate(steps):
        given = [e.output for done in step.node_steps for e in done.effects if type(e) is Emit]
        yield from ((at, o) for o in given if isinstance(o, Decision) or reply_rule(o))


def list_failures(
    checks: list[Property], steps: list[Step], at: int, old: Output, new: Output
) -> set[str]:
    """Return the properties that fail if step `at` outputs `new` in place of `old`."""
    world, failed = steps[at - 1].world, set()
    for step in steps[at:]:
        done = list(step.node_steps)
        if step is steps[at]:
            done = [replace(each, effects=swap(each.effects, old, new)) for each in done]
        before, world = world, replace(step.world, ghosts=observe(world, done))
        due = (p for p in checks if p.kind != "eventually" or step is steps[-1])
        failed |= {p.name for p in due if p.name not in failed and not holds(p, before, world)}
    return failed


def swap(effects: Any, old: Output, new: Output) -> list[Any]:
    return [replace(e, output=new) if type(e) is Emit and e.output is old else e for e in effects]


def holds(p: Property, before: World, after: World) -> bool:
    return bool(p(before, after) if p.kind == "between" else p(after))


@cache
def falsify_results(name: str) -> list[tuple[str, set[str]]]:
    """Change each field of the first and the last result of each kind. Return the field, as in
    `Returned.value`, with the properties that fail.
    """
    steps = run_requests(name)
    last = steps[-1].world
    checks = [p for p in PROTOCOLS[name].properties if p.sees and holds(p, last, last)]
    results = list(list_results(steps))
    ends = [{type(result): (at, result) for at, result in r} for r in (results, results[::-1])]
    found = []
    for at, result in dict.fromkeys([*ends[0].values(), *ends[1].values()]):
        for field, kind in fields_of(type(result)).items():
            if (rule := reply_rule(result)) and rule.same == field:
                continue  # with another value it answers no request, and the run says so
            value = falsify(getattr(result, field), kind, last.rules.pids)
            failed = list_failures(checks, steps, at, result, replace(result, **{field: value}))
            found.append((f"{type(result).__name__}.{field}", failed))
    return found


def list_noticing(name: str) -> set[str]:
    return {p for _, failed in falsify_results(name) for p in failed}
