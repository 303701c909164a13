"""Assesses a violation in the step in which it occurs, while the violating world is at hand."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from playground.core import World
from playground.protocol import Output, Pid, Property
from playground.protocol.observations import Trace
from playground.session.blame import blame
from playground.session.state import BrokenProperty, OutputRecord, State
from playground.values import replace

_Result = tuple[Pid, OutputRecord]


def assess_violations(state: State, known: int, properties: Sequence[Property]) -> State:
    """Complete the records of all violations but the first `known` ones."""
    if len(state.broken) == known:
        return state
    news = (_assess(state, broken, properties) for broken in state.broken[known:])
    return replace(state, broken=(*state.broken[:known], *news))


def _assess(state: State, broken: BrokenProperty, properties: Sequence[Property]) -> BrokenProperty:
    position = [p.name for p in properties].index(broken.property)
    violated = properties[position]
    nodes = find_named_nodes(broken.why, state.world.rules.pids)
    return replace(
        broken,
        position=position,
        bug=blame(state, violated, broken).bug,
        nodes=nodes,
        results=_find_wrong_results(state, violated, broken.why, nodes),
    )


def find_named_nodes(why: str, pids: Iterable[Pid]) -> frozenset[Pid]:
    """Return the nodes that a check's explanation names. A check reports nothing but this text."""
    return frozenset(pid for pid in pids if re.search(rf"(?<!\w){re.escape(pid)}(?!\w)", why))


def _find_wrong_results(
    state: State, violated: Property, why: str, nodes: frozenset[Pid]
) -> tuple[_Result, ...]:
    """Return the output that completed a violation, and those that contradict each other.

    Being named is not enough: a node may be named as the victim, or for one of its variables. Nor
    is being evidence: a committed entry is not wrong because a later leader lacks it.
    """
    if violated.kind != "always":
        return ()
    evidence = [
        (pid, record)
        for pid, record in _list_candidates(state, violated, nodes)
        if _is_evidence(state.world, violated, why, (pid, record.output))
    ]
    kinds = Counter(type(record.output) for _, record in evidence)
    return tuple(
        (pid, record)
        for pid, record in evidence
        if record.step == state.step or kinds[type(record.output)] > 1
    )


def _list_candidates(state: State, violated: Property, nodes: frozenset[Pid]) -> Iterator[_Result]:
    """Yield the outputs of the last step, and those that the state remembers of the named nodes."""
    # In an ordered history, all was well until the last output.
    is_ordered = any(isinstance(observation, Trace) for observation in violated.sees)
    for pid in state.world.rules.pids:
        kept = state.decisions.get(pid), state.latest.get(pid), state.told.get(pid)
        for record in dict.fromkeys(filter(None, kept)):
            if record.step == state.step or (pid in nodes and not is_ordered):
                yield pid, record


def _is_evidence(world: World, violated: Property, why: str, fact: tuple[Pid, Output]) -> bool:
    """Check whether the verdict would be different had an output not been observed."""
    ghosts = tuple(
        _forget(recorded, fact) if observation in violated.sees else recorded
        for observation, recorded in zip(world.rules.observed, world.ghosts, strict=True)
    )
    if ghosts == world.ghosts:
        return False
    try:
        verdict = violated(replace(world, ghosts=ghosts, tampered=False))
    except Exception:  # noqa: BLE001 - a check may rely on what every reachable state has
        return False
    return bool(verdict) or violated.why(verdict) != why


def _forget(recorded: object, fact: tuple[Pid, Output]) -> object:
    """Remove a fact from a set of observed facts, or its last occurrence from a trace."""
    if isinstance(recorded, frozenset):
        return recorded - {fact}
    if isinstance(recorded, tuple) and fact in recorded:
        last = len(recorded) - 1 - recorded[::-1].index(fact)
        return recorded[:last] + recorded[last + 1 :]
    return recorded  # a user's observation may keep anything
