"""The verdicts on a session's goals."""

from playground.session.session import Session
from playground.text.verdict import Verdict
from playground.views.progress import judge_rows


def judge_goals(session: Session) -> dict[str, Verdict]:
    """Return the verdict on each goal, as the screen states it."""
    return {row.name: row.verdict for row in judge_rows(session) if row.goal}
