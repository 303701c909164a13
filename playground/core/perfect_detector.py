"""The reports that a perfect failure detector would give in a world."""

from collections.abc import Iterator

from playground.core import Ask, World, step
from playground.protocol import Pid, Role
from playground.protocol.detector import Accuse, Appoint, Clear, Detector, Oracle
from playground.protocol.execution import can_handle, stack
from playground.protocol.membership import NewView


def detector_inputs(node: Role) -> dict[str, type[Oracle]]:
    """Return the failure detector inputs, such as Accuse, that a node or its layers handle.

    The keys are the names of their commands, such as "suspect".
    """
    kinds = [kind for _, part in stack(node) for kind in part.handlers]
    return {kind.label: kind for kind in kinds if issubclass(kind, Oracle)}


def has_detector(world: World) -> bool:
    """Return whether any node handles the reports of a failure detector."""
    return any(map(detector_inputs, world.nodes.values()))


def oracle_corrections(world: World) -> Iterator[Ask]:
    """Yield the reports of a perfect oracle that would change a node."""
    return (report for report in oracle_reports(world) if _changes_node(world, report))


def crash_reports(world: World) -> Iterator[Ask]:
    """Yield the reports of crashes that would change a node. A fair run withholds none of them."""
    if not world.down:
        return
    for report in oracle_reports(world):
        if isinstance(report.input, Accuse) and _changes_node(world, report):
            yield report


def _changes_node(world: World, report: Ask) -> bool:
    return step(world, report).nodes != world.nodes


def oracle_reports(world: World) -> Iterator[Ask]:
    """Yield all reports of a perfect oracle, each to the running nodes that accept it."""
    up = [pid for pid in world.rules.pids if pid not in world.down]
    accepted = {pid: set(detector_inputs(world.nodes[pid]).values()) for pid in up}
    leader = _find_followed_leader(world, up)
    for pid in up:
        for other in world.rules.pids:
            report = Clear if other in up else Accuse
            if other != pid and report in accepted[pid]:
                yield Ask(pid, report(other))
        if Appoint in accepted[pid]:
            if leader is None:  # the first running node that accepts such a report becomes it
                leader = pid
            yield Ask(pid, Appoint(leader))


def list_view_changes(world: World, down: frozenset[Pid]) -> list[Ask]:
    """Return the input that removes these nodes from the group, if the protocol has views."""
    up = (pid for pid in world.rules.pids if pid not in down)
    members = tuple(pid for pid in up if can_handle(world.nodes[pid], NewView))
    return [Ask(members[0], NewView(members))] if members and down else []


def _find_followed_leader(world: World, up: list[Pid]) -> Pid | None:
    """Return the leader that all running nodes follow, if they agree and it is up."""
    followed = {detector.leader for detector in world.up(Detector)}
    return next((pid for pid in up if followed == {pid}), None)
