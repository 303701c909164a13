"""A challenge's goal and allowed moves as sentences."""

from collections.abc import Iterator

from playground.notation.node_names import ANY_NODE
from playground.teaching.grading.challenge import Task
from playground.text.english import format_count, join_words
from playground.text.styled_text import Line, line

FAULT_MOVES = {
    "crashes": ("crash", "node", ""),
    "recoveries": ("restart", "node", ""),
    "timers": ("fire", "timer", ""),
    "drops": ("drop", "message", ""),
    "copies": ("duplicate", "message", ""),
    "traitors": ("make", "node", " Byzantine"),
    "forgeries": ("forge", "message", ""),
    "reports": ("report", "failure", ""),
    "drifts": ("make", "clock", " drift"),
}
"""The verb of each budget, its object, and what follows that."""

NUMBER_WORDS = {1: "one", 2: "two", 3: "three", 4: "four", 5: "five"}


def describe_goal(task: Task) -> Line:
    """Return the goal as it is checked. The task's narration has its own words for it."""
    ending = ". Is that possible?" if task.challenge.asks_if_possible else "."
    return line(("Goal: ", "key"), task.goal, ending)


def describe_moves(task: Task, par: int | None) -> Line:
    """Return what a player may do, and how many moves are enough."""
    sentences = [f"{join_words([*_list_moves(task), *_list_inputs(task)])}."]
    if task.forbids_old_messages:
        sentences.append("No older messages are in flight.")
    if not task.challenge.asks_if_possible and par is not None:
        sentences.append(f"It can be done in {format_count(par, 'move')}.")
    return line(("You may ", "key"), " ".join(sentences))


def _list_moves(task: Task) -> Iterator[str]:
    world = task.start.world
    model = world.rules.model
    yield "deliver messages in FIFO order" if "fifo" in model.links else "deliver messages"
    if model.timing == "rounds":
        yield "end rounds"
    for name in task.list_budgets():
        limit = task.limits[name]
        if name == "timers" and limit is None and world.time is not None:
            yield "fire due timers"
        elif name == "horizon":
            yield f"let {_count(limit, 'time unit')} pass"
        elif name in FAULT_MOVES:
            verb, noun, rest = FAULT_MOVES[name]
            yield f"{verb} {_count(limit, noun)}{rest}"


def _count(limit: int | None, noun: str) -> str:
    if limit is None:
        return f"{noun}s"
    inflected = noun if limit == 1 else f"{noun}s"
    return f"{NUMBER_WORDS.get(limit, limit)} {inflected}"


def _list_inputs(task: Task) -> Iterator[str]:
    """Yield a phrase for the requests that a player may start. Nodes with the same share one."""
    requests: dict[str, list[str]] = {}
    for pid, program in task.start.world.programs.items():
        kinds = join_words(type(each).__name__ for each in program.inputs)
        requests.setdefault(f"the next {kinds}", []).append(pid)
    for rule in task.input_rules:
        pid = "any node" if rule.pid == ANY_NODE else rule.pid
        requests.setdefault(rule.request, []).append(pid)
    listed = [f"{request} at {join_words(pids, 'or')}" for request, pids in requests.items()]
    if listed:
        yield f"start {join_words(listed, 'or')}"
