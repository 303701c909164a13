"""Names the assumptions of a model as a textbook does, and says why a violation is no bug."""

from collections.abc import Iterable

from playground.core import World
from playground.core.assumptions import tolerated_traitors
from playground.protocol.model import Assumption
from playground.session.blame import NOT_A_BUG
from playground.text.english import format_count, join_words
from playground.why.explanation import Explanation
from playground.why.summary.point import Point, make_point

ASSUMPTION_NAMES: dict[Assumption, str] = {
    "synchrony": "synchrony",
    "drift": "accurate clocks",
    "reliable links": "reliable links",
    "no duplication": "links without duplicates",
    "fifo": "FIFO links",
    "crash bound": "fewer crashes",
    "byzantine bound": "fewer faulty nodes",
    "auth": "unforged messages",
    "stable memory": "stable storage",
    "crash-stop": "no recoveries",
    "operator": "correct inputs and failure reports",
}
"""Noun phrases that fit into "the protocol assumes ..."."""


def name_assumptions(assumptions: Iterable[Assumption]) -> str:
    return join_words(ASSUMPTION_NAMES[each] for each in dict.fromkeys(assumptions))


def describe_excuse(found: Explanation) -> Point:
    """Say why a violation is no bug, or return an empty point if it may be one.

    The property needs assumptions that the run has broken (`blame.left`), or that the model does
    not make (`blame.missing`).
    """
    blame = found.blame
    if blame is None or blame.bug or blame.lacks_replay:
        return Point(())
    if blame.names_breach:
        breaches = (each.breach for each in found.run.last.outside)
        broken = [breach.assumption for breach in breaches if breach.what in blame.left]
        # Groups of nodes have bounds of their own, so no single number can be given.
        has_groups = bool(found.run.last.world.rules.groups)
        if {*broken} == {"byzantine bound"} and not has_groups:
            return make_point(NOT_A_BUG, [_describe_tolerance(found.run.last.world)])
        clauses = [f"the protocol assumes {name_assumptions(broken)}"] if broken else []
        return make_point(NOT_A_BUG, clauses)
    needs = f"this property needs {name_assumptions(blame.missing)}, which the model does not give"
    return make_point(NOT_A_BUG, [needs] if blame.missing else [])


def _describe_tolerance(world: World) -> str:
    if not world.rules.model.byzantine:
        return "the protocol assumes that no node is Byzantine"
    if bound := tolerated_traitors(world):
        return f"at this size, the protocol tolerates only {format_count(bound, 'faulty node')}"
    return "with so few nodes, the protocol tolerates no traitor"
