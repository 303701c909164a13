"""Assesses a violation in the step in which it occurs, while the violating world is at hand.

The assessment says whether the violation is a bug, which nodes it concerns, and which of their
outputs are wrong, so that the screen can mark them. A property only returns a message, so the
outputs are found by experiment: one counts as evidence if the property's verdict would be different
had it not been observed. When in doubt, an output is not marked.

A `Clash` is a false verdict with a message that explains the violation. A `Dispute` is one that
also names the nodes whose decisions conflict. A world keeps the observations that a property `sees`
in its `ghosts`. A state remembers each node's first decision (`decisions`), last decision
(`latest`) and last output (`last_outputs`). A violation's `results` are its wrong outputs.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from playground.core import World
from playground.core.monitor import Monitor, Verdicts
from playground.protocol import Output, Pid, Property, Verdict
from playground.protocol.observations import Trace
from playground.protocol.properties import Dispute, Unchecked
from playground.session.blame import blame
from playground.session.state import BrokenProperty, OutputRecord, State
from playground.values import replace

_Result = tuple[Pid, OutputRecord]
"""An output, with the node that made it."""


def assess_violations(state: State, known: int, verdicts: Verdicts, monitor: Monitor) -> State:
    """Complete the records of violations from the last step's verdicts.

    The first `known` violations are from earlier steps, and only a dispute adds to them.
    """
    if not state.broken:
        return state
    failed = {p.name: verdict for p, verdict in verdicts if not verdict}
    assessed = []
    for index, broken in enumerate(state.broken):
        # A property that was violated earlier need not fail in this step. True is then its verdict.
        verdict = failed.get(broken.property, True)
        if index >= known:
            broken = _assess(state, broken, verdict, monitor.properties)
            broken = replace(broken, waived=_is_waived(state, broken, monitor))
        if isinstance(verdict, Dispute) and not broken.dispute:
            broken = _add_dispute(state, broken, verdict)
        assessed.append(broken)
    return replace(state, broken=tuple(assessed))


def _assess(
    state: State, broken: BrokenProperty, verdict: Verdict, properties: Sequence[Property]
) -> BrokenProperty:
    position = [p.name for p in properties].index(broken.property)
    violated = properties[position]
    broken = replace(broken, position=position, bug=blame(state, violated, broken).bug)
    if isinstance(verdict, Dispute):
        return broken
    broken = replace(broken, nodes=_find_named_nodes(broken.why, state.world.rules.pids))
    return replace(broken, results=_find_wrong_results(state, violated, broken))


def _is_waived(state: State, broken: BrokenProperty, monitor: Monitor) -> bool:
    """Whether a violation raises no alarm. A forgery ends a demo's excuse of a missing assumption.

    A detector without synchrony is expected to suspect wrongly, but not to invent a restart.
    """
    is_forged = any(each.breach.assumption == "auth" for each in state.outside)
    return broken.property in monitor.waived and (broken.given_up or not is_forged)


def _add_dispute(state: State, broken: BrokenProperty, dispute: Dispute) -> BrokenProperty:
    """Mark the nodes of a dispute, and those of their latest decisions that it calls invalid."""
    decided = [(pid, state.latest[pid]) for pid in dispute.nodes if pid in state.latest]
    wrong = [(pid, record) for pid, record in decided if record.output not in dispute.valid]
    results = tuple(dict.fromkeys([*broken.results, *wrong]))
    return replace(broken, dispute=str(dispute), nodes=frozenset(dispute.nodes), results=results)


def _find_named_nodes(why: str, pids: Iterable[Pid]) -> frozenset[Pid]:
    """Return the nodes that an explanation names. A plain Clash has nothing but this text."""
    return frozenset(pid for pid in pids if re.search(rf"(?<!\w){re.escape(pid)}(?!\w)", why))


def _find_wrong_results(
    state: State, violated: Property, broken: BrokenProperty
) -> tuple[_Result, ...]:
    """Return the output that completed a violation, and those that contradict each other.

    Being named is not enough: a node may be named as the victim, or for one of its variables. Nor
    is being evidence: a committed entry is not wrong because a later leader lacks it.
    """
    if violated.kind != "always":
        return ()
    recorded = zip(state.world.rules.observed, state.world.ghosts, strict=True)
    if not any(entries for observation, entries in recorded if observation in violated.sees):
        return _find_equal_last_outputs(state, broken.nodes)
    evidence = [
        (pid, record)
        for pid, record in _list_candidates(state, violated, broken.nodes)
        if _is_evidence(state.world, violated, broken.why, (pid, record.output))
    ]
    # Two outputs of one kind that are both evidence contradict each other, as two decisions do.
    kinds = Counter(type(record.output) for _, record in evidence)
    return tuple(
        (pid, record)
        for pid, record in evidence
        if record.step == state.step or kinds[type(record.output)] > 1
    )


def _list_candidates(state: State, violated: Property, named: frozenset[Pid]) -> Iterator[_Result]:
    """Yield the outputs that may be wrong: those of the named nodes, or of all if none is named.

    Only the last step's count if no node is named, or if the property sees an ordered history, in
    which all was well until the last output.
    """
    is_ordered = any(isinstance(observation, Trace) for observation in violated.sees)
    since = state.step if is_ordered or not named else 0
    for pid in state.world.rules.pids:
        if named and pid not in named:
            continue
        for record in dict.fromkeys(_list_outputs(state, pid)):
            if record.step >= since:
                yield pid, record


def _find_equal_last_outputs(state: State, nodes: frozenset[Pid]) -> tuple[_Result, ...]:
    """Return the last outputs of the named nodes if they conflict, as two grants of a lock do.

    A property that has observed nothing has no outputs as evidence. But equal outputs from all the
    nodes that it names announce the violation, if one of them came in its very step.
    """
    last = [
        (pid, state.last_outputs[pid])
        for pid in state.world.rules.pids
        if pid in nodes and pid in state.last_outputs
    ]
    if len(nodes) < 2 or len(last) != len(nodes):
        return ()
    are_equal = len({record.output for _, record in last}) == 1
    is_recent = any(record.step == state.step for _, record in last)
    return tuple(last) if are_equal and is_recent else ()


def _list_outputs(state: State, pid: Pid) -> Iterator[OutputRecord]:
    """Yield the outputs of a node that a state remembers, some of them more than once."""
    replies = (request.replies for request in state.requests)
    for by_node in (state.decisions, *replies, state.latest, state.last_outputs):
        if pid in by_node:
            yield by_node[pid]


def _is_evidence(world: World, violated: Property, why: str, entry: tuple[Pid, Output]) -> bool:
    """Check whether the verdict would be different had an output not been observed."""
    ghosts = tuple(
        _forget(recorded, entry) if observation in violated.sees else recorded
        for observation, recorded in zip(world.rules.observed, world.ghosts, strict=True)
    )
    if ghosts == world.ghosts:
        return False
    try:
        verdict = violated(replace(world, ghosts=ghosts))
    except Exception:  # noqa: BLE001 - a check may rely on what every reachable state has
        return False
    if isinstance(verdict, Unchecked):
        return False
    return bool(verdict) or violated.why(verdict) != why


def _forget(recorded: object, entry: tuple[Pid, Output]) -> object:
    """Remove an entry from an observed set, or its last occurrence from a trace."""
    if isinstance(recorded, frozenset):
        return recorded - {entry}
    if isinstance(recorded, tuple) and entry in recorded:
        last = len(recorded) - 1 - recorded[::-1].index(entry)
        return recorded[:last] + recorded[last + 1 :]
    return recorded  # a user's observation may keep anything
