"""Omits, doubles and falsifies what nodes output, to find the properties that notice them."""

from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial
from typing import Any, Literal, get_args, get_origin

from playground.core import Ask, Crash, World
from playground.core.client_programs import start_client
from playground.core.effects import observe
from playground.core.step import Step
from playground.protocol import Decision, Instant, Map, Output, Property
from playground.protocol.events import Effect, Emit
from playground.protocol.observations import NodeStep
from playground.protocol.replies import reply_rule
from playground.protocol.typed_values import fields_of
from playground.session.live import SettlingSchedule
from playground.session.session import Session
from playground.session.verdicts import is_guaranteed
from playground.values import Record, replace
from tests.protocols.sequences import list_pairs, start
from tests.protocols.sweeps import MODELS, PROTOCOLS

Mistake = Callable[[Step, Output], list[Output]]
"""Returns what a node outputs in a step in place of one of its outputs."""

CRASH_STEPS = 150
"""Enough for a timeout and what follows it. A run whose goals are blocked would go on."""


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
    return list_steps(run)


def run_with_crash(name: str) -> list[Step]:
    """Return the steps of the workload after a crash, which a detector needs to report anything."""
    run = start(name)
    run.history.do(Crash(run.nodes[0].pid))
    for ask in run.protocol.workload(run.nodes):
        if ask[0] not in run.world.down:
            run.history.do(start_client(*ask))
    run.run(SettlingSchedule(run.properties, run.reached, run.seed), CRASH_STEPS)
    return list_steps(run)


def list_steps(run: Session) -> list[Step]:
    steps = [result.step for _, result in run.history.walk(1, run.state.step)]
    return [Step(run.history.at(0).world), *steps]


def list_outputs(steps: list[Step]) -> Iterator[tuple[int, Output]]:
    for at, step in enumerate(steps):
        effects = (effect for done in step.node_steps for effect in done.effects)
        yield from ((at, effect.output) for effect in effects if type(effect) is Emit)


def is_result(output: Output) -> bool:
    return isinstance(output, Decision) or reply_rule(output) is not None


def list_checks(name: str, steps: list[Step]) -> list[Property]:
    """Return the properties that could notice an output, and that the run satisfies."""
    last = steps[-1].world
    return [p for p in PROTOCOLS[name].properties if p.sees and holds(p, last, last)]


def find_failures(checks: list[Property], steps: list[Step], mistake: Mistake) -> Iterator[str]:
    """Yield the properties that fail if the nodes keep their states, but make a mistake in what
    they output. Goals are checked at the end.
    """
    world, checks = steps[0].world, list(checks)
    for step in steps[1:]:
        done = [misreport(each, partial(mistake, step)) for each in step.node_steps]
        before, world = world, replace(step.world, ghosts=observe(world, done))
        if world.ghosts == step.world.ghosts:
            continue
        for p in [p for p in checks if p.kind != "eventually" or step is steps[-1]]:
            if not holds(p, before, world):
                checks.remove(p)
                yield p.name


def misreport(done: NodeStep, change: Callable[[Output], list[Output]]) -> NodeStep:
    effects: list[Effect] = []
    for effect in done.effects:
        if type(effect) is Emit:
            effects += [replace(effect, output=output) for output in change(effect.output)]
        else:
            effects.append(effect)
    return replace(done, effects=effects)


def holds(p: Property, before: World, after: World) -> bool:
    return bool(p(before, after) if p.kind == "between" else p(after))


def repeat(kind: type[Output], times: int) -> Mistake:
    return lambda _, output: [output] * times if type(output) is kind else [output]


def swap(where: Step, old: Output, new: Output) -> Mistake:
    return lambda step, output: [new if step is where and output is old else output]


def falsify_fields(
    steps: list[Step], outputs: list[tuple[int, Output]]
) -> Iterator[tuple[str, list[Step], Mistake]]:
    """Change each field of the first and the last output of each kind. Yield the field, as in
    `Returned.value`, the steps from the one before the output, and the mistake.
    """
    ends = [{type(output): (at, output) for at, output in o} for o in (outputs, outputs[::-1])]
    for at, output in dict.fromkeys([*ends[0].values(), *ends[1].values()]):
        for field, kind in fields_of(type(output)).items():
            if (rule := reply_rule(output)) and rule.same == field:
                continue  # with another value it answers no request, and the run says so
            value = falsify(getattr(output, field), kind, steps[0].world.rules.pids)
            mistake = swap(steps[at], output, replace(output, **{field: value}))
            yield f"{type(output).__name__}.{field}", steps[at - 1 :], mistake


@cache
def falsify_results(name: str) -> list[tuple[str, set[str]]]:
    """Return each falsified field of a result, with the properties that fail."""
    steps = run_requests(name)
    checks = list_checks(name, steps)
    results = [(at, output) for at, output in list_outputs(steps) if is_result(output)]
    return [
        (field, set(find_failures(checks, rest, mistake)))
        for field, rest, mistake in falsify_fields(steps, results)
    ]


def list_noticing(name: str) -> set[str]:
    return {p for _, failed in falsify_results(name) for p in failed}


def list_mistakes(steps: list[Step]) -> Iterator[tuple[str, list[Step], Mistake]]:
    """Omit and double each kind of output, and falsify those that `falsify_results` leaves."""
    outputs = list(list_outputs(steps))
    for kind in dict.fromkeys(type(output) for _, output in outputs):
        yield f"no {kind.__name__}", steps, repeat(kind, 0)
        yield f"two {kind.__name__}", steps, repeat(kind, 2)
    yield from falsify_fields(steps, [(at, o) for at, o in outputs if not is_result(o)])


def list_unnoticed(name: str) -> set[str]:
    """Return the mistakes in outputs that no promised property notices in any of the runs."""
    runs = [run_requests(name), *([run_with_crash(name)] if MODELS[name].crashes else [])]
    made, noticed = set(), set()
    for steps in runs:
        checks = [
            p for p in list_checks(name, steps) if is_guaranteed(steps[0].world.rules.model, p)
        ]
        for label, rest, mistake in list_mistakes(steps):
            made.add(label)
            if label not in noticed and any(find_failures(checks, rest, mistake)):
                noticed.add(label)
    return made - noticed
