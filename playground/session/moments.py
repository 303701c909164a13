"""Names of points in a session's history, as `goto` takes them."""

import re

from playground.session.branch import Branch
from playground.session.history import History
from playground.text.errors import BadInput

MOMENT = re.compile(r"(?:b(?P<branch>\d{1,6})\.)?(?P<step>\d{1,9})|b(?P<end_of>\d{1,6})")
"""A point in the history: a step ("7"), a step of a branch ("b2.7") or a branch's end ("b2")."""


def find_moment(history: History, where: str) -> tuple[Branch, int]:
    """Resolve a MOMENT or a bookmark to a branch and step. Raises BadInput."""
    if where in history.bookmarks:
        return history.bookmarks[where]
    match = MOMENT.fullmatch(where)
    if match is None:
        names = ", ".join(history.bookmarks) or "none"
        raise BadInput(f"{where} is neither an event nor a bookmark; bookmarks: {names}")
    branch = history.branch
    branch_name = "this branch"
    if number := match["branch"] or match["end_of"]:
        if not 1 <= int(number) <= len(history.branches):
            raise BadInput(f"there is no branch {where}; the last one is b{len(history.branches)}")
        branch = history.branches[int(number) - 1]
        branch_name = branch.name
    step = match["step"]
    if step is None:
        return branch, branch.tip
    if int(step) > branch.tip:
        raise BadInput(f"there is no event {step}; {branch_name} has events 0 to {branch.tip}")
    return branch, int(step)
