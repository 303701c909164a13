"""Computes the par of a challenge whose file leaves it out."""

from playground.checking.findings.failing_run import FailingRun
from playground.checking.model_checker.result import Result
from playground.teaching.grading.challenge import Task
from playground.teaching.grading.decidable import BOUND_OF_STOP
from playground.text.errors import BadInput
from playground.values import Map

MAX_PAR_STATES = 300_000
"""The default limit of the search, which takes seconds. The included challenges need up to 200,000.

There is no limit on time, because the par would then depend on the machine.
"""

MAX_PROOF_WORK = 1_500_000
"""About a second. A proof can only show that there is no solution, and more delays the error."""


def compute_par(task: Task) -> int:
    """Return the moves of the solution that verifying a par finds. Raises BadInput without one."""
    return search_par(task)[1]


def search_par(task: Task) -> tuple[Result, int]:
    """Return the search behind `compute_par`, and the par."""
    states = task.request.given.get("states", MAX_PAR_STATES)
    try:
        result, grade = task.search(Map({"states": states, "time": None}), MAX_PROOF_WORK)
    except FailingRun:
        raise _explain(task, "a handler raises an exception; search for the goal") from None
    except BadInput as error:
        raise _explain(task, error.sentence) from None
    if grade is None:
        raise _explain(task, explain_lack_of_solution(task, result))
    if grade.wrong:
        raise _explain(task, f"the search's run does not count, as {grade.wrong}")
    is_breadth_first = result.violation and result.violation.minimal in ("shortest", "short")
    if task.is_search_exhaustive and not is_breadth_first:
        raise _explain(task, f"a solution may be shorter than the {grade.moves} found; write par")
    return result, grade.moves


def explain_lack_of_solution(task: Task, result: Result) -> str:
    """Say how much follows from a search that has found no solution, and what to do."""
    if result.stopped == "interrupt":
        raise KeyboardInterrupt
    if not result.complete:
        bound = BOUND_OF_STOP.get(result.stopped or "", "states")
        waiver = "write par, " if task.challenge.lacks_par else ""
        fix = f"{waiver}allow fewer timers and faults, or raise {bound}= in the goal"
        return f"the search reached its limit on {bound}; {fix}"
    if not task.is_search_exhaustive:
        fix = "solve it by hand and write your moves as par, or allow more in the goal"
        return f"the search finds no solution, but does not try every move; {fix}"
    fix = "allow more in the goal, or add 'impossible' to ask whether it is possible"
    return f"the search finds no solution; {fix}"


def _explain(task: Task, reason: str) -> BadInput:
    return BadInput(f"the par is unknown: {reason}", task.file.place("challenge", "goal"))


def find_par(task: Task) -> int | None:
    """Return the written or computed par, if the challenge has one. Raises BadInput."""
    return compute_par(task) if task.challenge.lacks_par else task.challenge.par
