"""The sentences that say how a run differs from its replay without some faults."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from playground.core import Fire, World
from playground.protocol import Output, Pid
from playground.text.layer_names import name_variable
from playground.values import format_time
from playground.views.facts import OUTPUT_VERBS
from playground.views.grouping import group_by
from playground.why.facts import Variable
from playground.why.phrases import contrast_values, format_value, name_nodes
from playground.why.rows import MAX_DIFFERENCES
from playground.why.survival.comparison import OutputDifference, ReplayComparison, Told

TIMES = {1: "once", 2: "twice"}


def describe_comparison(found: ReplayComparison) -> list[str]:
    """Say whether a fault changes the outputs, and what else it leaves behind."""
    sentences = [describe_outputs(found, "this fault")]
    if sent := found.passed_on:
        message = f"{format_value(sent[0].message)} to {name_nodes(each.dst for each in sent)}"
        sentences.append(f"Only with the fault does {sent[0].src} send {message}.")
    if found.variable and not found.differences:
        sentences.append(f"In the end, {_describe_variable(found.world, *found.variable)}.")
    return sentences


def describe_outputs(found: ReplayComparison, faults: str) -> str:
    """Contrast the run's outputs with those of the replay without these `faults`."""
    run = _name_run(found)
    replay = f"a replay without {faults}"
    if found.forced is not None:
        replay += f" (but with the timeout at event {found.forced})"
    if found.differences:
        if found.is_hurried:
            replay += ", in which the missed messages arrive at once"
        return f"{run} differs from {replay}: {'; '.join(_list_differences(found))}."
    where = _name_compared(found)
    if found.example is None and found.is_same_state:
        return f"{run} leaves {where or 'the nodes'} in the same state as {replay}."
    same = f"{run} {f'gives {where}' if where else 'has'} the same outputs as {replay}"
    if delayed := next(iter(found.delayed.values()), None):
        output = f"{delayed.pid} {_conjugate([delayed.pid], delayed.output)}"
        same += f", but {output} only after {_name_timeout(delayed, [delayed.pid])}"
    elif found.example:
        same += f", such as {found.example.pid}'s {format_value(found.example.output)}"
    return f"{same}."


def state_premise(world: World) -> str:
    """Begin a forecast. Unlike `F` on the screen, the live schedule heals no partition."""
    return "If the run goes on live" + (" without healing" if world.cuts else "")


def _name_run(found: ReplayComparison) -> str:
    """Begin a sentence about the run, with how far it has been followed."""
    time = "" if found.until is None else f" to time {format_time(found.until)}"
    if found.is_ahead:
        return f"{state_premise(found.world)}{time}, it"
    return f"Up{time}, the run" if time else "The run"


def _name_compared(found: ReplayComparison) -> str:
    """Name the nodes that are compared, or return "" if the others make no difference."""
    world = found.world
    is_by_state = found.example is None and not found.differences
    excluded = world.down | world.corrupt if is_by_state else found.left_out
    kinds = {"loyal": excluded & world.corrupt, "running": excluded & world.down}
    return f"the {' '.join(kind for kind, pids in kinds.items() if pids)} nodes" if excluded else ""


def _describe_variable(world: World, variable: Variable, there: Any, here: Any) -> str:
    """Contrast the values of a variable. Of a mapping, one entry is enough."""
    name = f"{variable.pid}'s {quote_variable(world, variable)}"
    if isinstance(here, Mapping) and isinstance(there, Mapping):
        for key in (*here, *there):
            if key not in here:
                return f"{name} has no entry for {format_value(key)}"
            if key not in there:
                return f"{name} has an extra entry for {format_value(key)}"
            if here[key] != there[key]:
                return f"{name} for {format_value(key)} {contrast_values(here[key], there[key])}"
    return f"{name} {contrast_values(here, there)}"


def quote_variable(world: World, variable: Variable) -> str:
    """Name a variable in quotes, since one such as "voted for" is no noun."""
    return f'"{name_variable(world.nodes[variable.pid], variable.dotted)}"'


def _list_differences(found: ReplayComparison) -> list[str]:
    """Return a clause for each group of nodes that differ alike, and one about all else."""
    groups = [*group_by(found.differences.get, found.differences).values()]
    clauses = [_describe_group(found, pids) for pids in groups[:MAX_DIFFERENCES]]
    if rest := [pid for pids in groups[MAX_DIFFERENCES:] for pid in pids]:
        clauses.append(f"the outputs of {name_nodes(rest)} differ too")
    elif found.example and not found.has_more:
        where = _name_compared(found)
        clauses.append(f"the other outputs{f' of {where}' if where else ''} are the same")
    return clauses


def _describe_group(found: ReplayComparison, pids: list[Pid]) -> str:
    """Say how these nodes differ, and which timer has led to that."""
    clause = _describe_difference(pids, found.differences[pids[0]])
    outputs = (found.delayed[pid] for pid in pids if pid in found.delayed)
    delayed = [each for each in outputs if isinstance(each.timeout, Fire)]
    if not delayed:
        return clause
    first = min(delayed, key=lambda each: each.place)
    if [each.timeout for each in delayed] == [first.timeout] * len(pids):
        return f"{clause}, after {_name_timeout(first, pids)}"
    return f"{clause}; {first.pid} does so after {_name_timeout(first, [first.pid])}"


def _describe_difference(pids: list[Pid], difference: OutputDifference) -> str:
    """Say, for example, "p1 and p2 decide abort instead of commit"."""
    here, there, times, is_order, is_end, sequels = difference
    nodes = name_nodes(pids)
    if here is None:
        verb, value = _split_output(there)
        rest = ", or anything after it" if is_end else ""
        return f"{nodes} {'do' if pids[1:] else 'does'} not {verb} {value}{rest}"
    does = f"{nodes} {_conjugate(pids, here)}"
    if there is None:
        return does
    if times:
        return f"{does} {' instead of '.join(TIMES.get(n, f'{n} times') for n in times)}"
    if is_order:
        return f"{does} before {format_value(there)}, and not after it"
    other = _split_output(there)[1] if type(there) is type(here) else format_value(there)
    also, also_there = (f" and {_split_output(each)[1]}" if each else "" for each in sequels)
    return f"{does}{also} instead of {other}{also_there}"


def _conjugate(pids: list[Pid], output: Output) -> str:
    verb, value = _split_output(output)
    return f"{verb}{'' if pids[1:] else 's'} {value}"


def _split_output(output: Output | None) -> tuple[str, str]:
    """Return ("decide", "A") if the output's name is such a verb, or ("output", "Elected p3")."""
    name, _, rest = format_value(output).partition(" ")
    verb = OUTPUT_VERBS.get(name.lower()) if rest else None
    return (verb, rest) if verb else ("output", format_value(output))


def _name_timeout(told: Told, subject: list[Pid]) -> str:
    """Name the timer or report behind an output, with "its" if that is the `subject`'s own."""
    timeout = told.timeout
    assert timeout is not None
    whose = "its" if subject == [timeout.pid] else f"{timeout.pid}'s"
    if isinstance(timeout, Fire):
        return f"{whose} {type(timeout.timer.bare).__name__} timer"
    return f"a report of {whose} failure detector"
