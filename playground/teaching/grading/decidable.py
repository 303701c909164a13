"""Challenges that ask whether their goal is possible: the rules that a search can decide.

"Impossible" is true only if the search tries every run that `Task.grade` would accept. The two
differ in several ways: a student may forge any value, repeat an input, heal a partition, or let any
amount of time pass. A challenge that allows such a move is refused. That does not depend on its
answer, or a student could tell from the allowed moves that the goal is possible.

A challenge's goal is a search command. Its verb is `search` (violate a property), `reach` (reach a
goal) or `way` (make a condition true). A *gap* is something that a student may do and the search
does not try.
"""

from collections.abc import Iterator

from playground.catalog.program_names import is_program
from playground.catalog.scenario import Challenge
from playground.checking.model_checker.caveats import do_losses_matter
from playground.checking.model_checker.result import Result
from playground.checking.search.request import Limits, SearchRequest
from playground.core.crash_bounds import binding_groups, crashable_nodes
from playground.notation.syntax_trees import split_at_word
from playground.session.session import Session
from playground.text.errors import BadInput

BOUND_OF_STOP = {"seconds": "time", "states": "states", "depth": "depth", "memory": "memory"}
"""The bound in a goal that lifts each limit at which a search may stop."""


def require_decidable(
    start: Session, challenge: Challenge, request: SearchRequest, limits: Limits
) -> None:
    """Raise BadInput, with the fix, if a solution could do what the search does not try."""
    if gaps := list_gaps(start, challenge, request, limits):
        raise BadInput(f"no search can decide whether this goal is possible: {gaps[0]}")


def list_gaps(
    start: Session, challenge: Challenge, request: SearchRequest, limits: Limits
) -> list[str]:
    """Describe what a solution could do that the search does not try."""
    return [
        *_find_goal_gaps(start, request),
        *_find_model_gaps(start, challenge),
        *_find_fault_gaps(start, limits),
    ]


def _find_goal_gaps(start: Session, request: SearchRequest) -> Iterator[str]:
    if request.verb == "search":
        named = map(start.protocol.property, request.what.split())
        for goal in (p.name for p in named if p.kind == "eventually"):
            yield (
                f"the search for a run that never reaches {goal} is not exhaustive; "
                f"name a safety property, or ask with reach {goal}"
            )
    if request.verb == "way" and any(map(_joins_violation, split_at_word(request.what, "or"))):
        yield (
            "a violation counts for the rest of a run, but a search sees only the current state; "
            "ask for the violation alone"
        )


def _joins_violation(conjunction: str) -> bool:
    conditions = split_at_word(conjunction, "and")
    return len(conditions) > 1 and any(each.split()[-1] == "violated" for each in conditions)


def _find_model_gaps(start: Session, challenge: Challenge) -> Iterator[str]:
    world = start.world
    if is_program(start.protocol.name):
        yield "a program is too slow for an exhaustive search; use a protocol"
    if world.time is not None:
        yield "with clocks, a student may let any time pass; use a model without clocks"
    if challenge.inputs:
        yield (
            "a student may repeat the inputs, with any values; "
            "remove inputs, and give them with ask in the first step"
        )
    if world.cuts:
        yield (
            "a student may heal the partition; end the first step with heal, "
            "or crash the nodes that must not take part"
        )
    if world.corrupt - world.rules.traitors:
        yield "a search does not follow a traitor's strategy; remove corrupt from the script"


def _find_fault_gaps(start: Session, limits: Limits) -> Iterator[str]:
    for name in ("forgeries", "traitors"):
        if limits[name] != 0:
            yield f"a student may forge any message, and a search only some; set {name}=0"
    if limits.get("reports", 0) != 0:
        yield "a student may not give a failure detector's reports; set reports=0"
    if limits["copies"] != 0 and not _are_replays_duplicates(start):
        yield "a student may replay old messages, which a search does not; set copies=0"
    if (crashes := limits["crashes"]) and not _are_all_crashes_tried(start, crashes):
        yield (
            "a student may crash nodes that a search keeps up in this model; "
            "set crashes=0, and crash nodes in the first step"
        )


def _are_replays_duplicates(start: Session) -> bool:
    """Check that a search has a duplicate for each replay.

    It does if the script has used up no message, and a duplicate may wait in flight unnoticed.
    """
    in_flight = {flight.number for flight in start.state.in_flight()}
    # `numbers` counts the messages sent so far. A duplicate has the number of its original.
    is_complete = len(in_flight) == start.state.numbers
    return is_complete and not do_losses_matter(start.world, liveness=False)


def _are_all_crashes_tried(start: Session, crashes: int) -> bool:
    """Check that only the budget limits the crashes of a search, as it does a student's."""
    world = start.world
    allowed = frozenset(world.rules.pids) - world.rules.memory  # shared memory never crashes
    is_limited = binding_groups(world, crashes) or world.crash_points
    return crashable_nodes(world, crashes) == allowed and not is_limited


def require_complete(result: Result) -> None:
    """Raise BadInput unless a search that found no run has explored every state."""
    if result.stopped == "interrupt":
        raise KeyboardInterrupt
    if not result.complete:
        bound = BOUND_OF_STOP.get(result.stopped or "", "time")
        raise BadInput(
            f"the answer is unknown: the search reached its limit on {bound} after "
            f"{result.states:,} states; in the goal, allow fewer timers and faults, "
            f"or raise {bound}="
        )
    if result.assumed:
        raise BadInput(f"the answer is unknown: the search assumed that {result.assumed[0]}")
