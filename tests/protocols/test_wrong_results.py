"""Properties judge what clients receive: each result is replaced by a wrong one, and the nodes'
own records stay as they are."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, Literal, get_args, get_origin

import pytest

from playground.core import Ask, World
from playground.core.client_programs import start_client
from playground.core.step import Step, observe
from playground.protocol import Decision, Instant, Map, Output, Property
from playground.protocol.events import Emit
from playground.protocol.replies import reply_rule
from playground.session.verdicts import is_guaranteed
from playground.text.notation import fields_of
from playground.values import Record, replace
from tests.helpers import played
from tests.protocols.test_conformance import PROTOCOLS
from tests.protocols.test_sequences import list_pairs, start

ECHOES = {"Written.value", "Stored.value", "Aborted.reason"}
"""Fields that only repeat the request, or describe a refusal in words."""

EXPLAINED = {
    "Locked.token": "no property can call a token wrong",
    "Acquired.epoch": "no property can call an epoch too high",
    "Confirmed.slot": "No property can call an index too high",
    "Compacted.slot": "which no property needs to check",
}
"""Fields that no property judges, and the words in which the protocol's page says why."""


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


@pytest.mark.sampled
@pytest.mark.parametrize("name", PROTOCOLS)
def test_a_property_notices_each_wrong_result_or_the_page_says_why_none_can(name: str) -> None:
    protocol = PROTOCOLS[name]
    page = " ".join(" ".join([protocol.doc, *(p.doc for p in protocol.properties)]).split())
    explained = {field for field, words in EXPLAINED.items() if words in page}
    model = protocol.model(start(name).nodes)
    promised = {p.name for p in protocol.properties if is_guaranteed(model, p)}
    unnoticed = {field for field, failed in falsify_results(name) if not failed & promised}
    assert unnoticed - ECHOES - explained == set()


def transact(client: str, *operations: str) -> list[str]:
    return [line for each in operations for line in (f"ask {client} {each}", "run fifo 2")]


def read_as_50(client: str, reply: str) -> list[str]:
    return [f"ask {client} Read key=x", "run fifo 1", f"edit {reply} value=50", "run fifo 1"]


DEPOSIT = transact("t1", "Write key=x value=60", "Commit")


@pytest.mark.parametrize("name", [name for name in PROTOCOLS if name.startswith("transactions/")])
@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ([*DEPOSIT, *read_as_50("t2", "m6"), *transact("t2", "Commit")], "version of x is 60"),
        ([*DEPOSIT[:2], *read_as_50("t1", "m4")], "after writing x=60"),
        ([*DEPOSIT[:2], "ask t2 Read key=x", "forge ReadOk db>t2 seq=1 key=x value=60",
          "deliver ReadOk *"], "which no transaction has committed"),
        ([*DEPOSIT[:3], "forge CommitOk db>t1 seq=2", "deliver CommitOk *"], "not those"),
        ([DEPOSIT[0], "edit m1 value=6", *DEPOSIT[1:]], "not those in the log"),
        ([*DEPOSIT[:3], "forge Abort db>t1 seq=2 reason=no", "deliver Abort *", "finish"],
         "did not commit"),
    ],
    ids=["stale", "own write", "dirty", "lost commit", "lost write", "false abort"],
)  # fmt: skip
def test_a_transaction_with_a_plausible_but_wrong_result_is_noticed(name, lines, why) -> None:
    broken = {b.property: b.why for b in played(name, *lines).state.broken}
    assert why in broken["results_correct"]
