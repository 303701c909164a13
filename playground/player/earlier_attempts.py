"""Opens a challenge at the student's earlier attempt, which a journal or a saved file has kept."""

from __future__ import annotations

from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING

from playground.catalog import scenario, scenarios
from playground.catalog.parts import Until
from playground.lazy import lazy_import
from playground.notation.commands import GoToCommand
from playground.player.actions import key_of
from playground.player.open_session import OpenSession
from playground.session.journal.corrections import adopt_correction
from playground.session.journal.journal import begin_resume, list_journals
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.teaching.grading import attempt as attempts
else:
    attempts = lazy_import("playground.teaching.grading.attempt")

MAX_REPLAY_SECONDS = 5.0
"""The time in which an attempt must replay, as no dialog shows the progress."""

NOT_REPLAYED = "Your earlier attempt can't be resumed here. The menu has it, under earlier runs."


def open_or_resume(name: str, until: Until | None) -> OpenSession:
    """Open a scenario like `OpenSession.open`, but a challenge at the attempt that has answered
    it, or else at the latest one, or else at its task. A saved attempt opens its challenge.
    Raises BadInput.
    """
    script = scenarios.find(name) if scenarios.exists(name) else None
    if script is None or scenario.load(script).scenario.challenge is None:
        opened = OpenSession.open(name, until)
        return opened if until else _continue_saved(opened)
    journal, news = _choose_journal(script)
    opened = _resume(journal) if journal else OpenSession.open(name, until).open_task()
    opened.notice = news or opened.notice
    return opened


def _continue_saved(saved: OpenSession) -> OpenSession:
    """Return the challenge after the moves of a saved attempt. A solution stays a script."""
    if saved.attempt is None or saved.playback is None:
        return saved
    file = saved.playback.file
    task = saved.attempt.task
    if task is None:
        saved.warning = f"the goal is not checked; put the challenge {file.solves} beside this file"
        return saved
    lines = [line for step in file.scenario.step for line in step.do]
    try:
        if not task.grade(lines, attempts.MAX_SAVED_STEPS).wrong:
            return saved
        if task.file.scenario.title != file.scenario.title.removesuffix(scenarios.CONTINUED_SUFFIX):
            raise BadInput("that challenge has another title")  # such as next week's homework
        own_lines = task.list_own_lines(lines)
        opened = OpenSession.open(str(task.file.path))
        opened.repeat_attempt(own_lines, file.scenario.impossible)
    except BadInput as error:
        saved.warning = f"this run can't continue {file.solves}: {error.sentence}"
        return saved
    opened.notice = f"continuing {file.solves} from {file.path.name}"
    return opened


def _choose_journal(script: Path) -> tuple[Path | None, str]:
    """Return the journal to resume, if any, and what has changed since it was written."""
    claimed = []
    begun = []
    obstacle = ""
    for stored in list_journals(script):
        journal, news = adopt_correction(stored)
        attempt = _replay(journal) if journal else None
        if attempt is None:
            obstacle = obstacle or (NOT_REPLAYED if journal else news)
        elif attempt.is_solved:
            return journal, news
        elif attempt.claims_impossible and attempt.is_claim_right is not False:
            claimed.append((journal, news))
        elif attempt.has_begun:
            begun.append((journal, news))
    return next(chain(claimed, begun), (None, obstacle))


def _replay(journal: Path) -> attempts.Attempt | None:
    """Return the attempt in a journal, or None if it can't be replayed whole and in time."""
    try:
        task = begin_resume(journal)
    except BadInput:
        return None
    task.run_for(MAX_REPLAY_SECONDS)
    resumed = task.end()
    if resumed is None or resumed.playback is None or resumed.problem:
        return None
    return attempts.Attempt(resumed.playback.file, resumed.session)


def _resume(journal: Path) -> OpenSession:
    """Continue a journal, on the branch that solves its challenge if there is one.

    It is replayed anew, since replaying another journal has imported the protocol's file again.
    """
    task = begin_resume(journal)
    task.finish()
    opened = OpenSession.from_journal(task)
    history = opened.session.history
    solution = opened.attempt.find_solution() if opened.attempt else None
    if solution and solution != (history.branch, history.step):
        branch, step = solution
        with opened.journal.opening():
            opened.session.do(GoToCommand(f"b{branch.number}.{step}"))
    again = f"; {key_of('return')} starts over" if opened.has_left_script else ""
    opened.notice = f"resumed your earlier attempt{again}"
    return opened
