"""The pages of a script's step: its figures with the narration, its question, and the answer.

A step with several figures repeats its narration under each, and text that is too long continues
under the last. An answer has a page of its own, so that a handout can leave it out.

A `Frame` is the record of one narrated step, with a snapshot of each of its `runs`. A `Shot` is a
figure that has been chosen but not yet drawn. The page of a question must not give the answer away.
So it hides new verdicts, and if an output is the answer, it shows the run `paused` before that.
"""

import re
from collections.abc import Sequence

from playground.catalog.scenario import Question
from playground.slides.figure_page import divide_text, make_figure_page
from playground.slides.frames import Frame
from playground.slides.lane_shots import shoot_lanes
from playground.slides.names import mark_nodes
from playground.slides.narration import reword_question
from playground.slides.narration_blocks import read_narration
from playground.slides.page import (
    CHOICE_NUMBER_TAG,
    RIGHT_CHOICE_SIGN,
    RIGHT_CHOICE_TAG,
    Page,
    Paragraph,
)
from playground.slides.shots import Shot, shoot
from playground.slides.snapshots import Snapshot
from playground.slides.text_page import make_text_pages
from playground.text.markdown import style_prose
from playground.text.styled_text import Line, line
from playground.views.property_rows import PropertyRow

_HYPOTHETICAL = re.compile(r"\b(why|can|would|could|should|what if)\b", re.IGNORECASE)
"""Without the key `prediction`, a question with such a word is not about the script's next step."""


def make_step_pages(title: str, frame: Frame, following: Frame | None) -> list[Page]:
    """Return a step's pages. The first has its notes."""
    if frame.is_blank:
        return []
    narration = frame.narration
    question = _describe_question(frame.question, frame.runs[0]) if frame.question else []
    if _is_text_only(frame):
        pages = make_text_pages(title, _name_place(question), [*narration, *question])
    else:
        shots = _list_shots(frame, asking=frame.question is not None)
        # `divide_text` returns the text of each page. The earlier figures repeat the first.
        pairs = [(shot, divide_text(narration)[0]) for shot in shots[:-1]]
        pairs += [(shots[-1], text) for text in divide_text(narration, question)]
        pages = _make_pages(title, frame, pairs)
    pages[0] = pages[0]._replace(notes=frame.notes)
    if frame.question:
        pages += _make_answer_pages(title, frame, frame.question, following)
    return pages


def _make_answer_pages(
    title: str, frame: Frame, question: Question, following: Frame | None
) -> list[Page]:
    """Return the pages that explain an answer, under the figure that shows it.

    For a prediction, that is the figure of the `following` step. Otherwise it is the step's own.
    """
    answer = _describe_answer(question, frame.runs[0])
    if _is_text_only(frame):
        return make_text_pages(title, _name_place(answer), answer)
    if following and not _is_text_only(following) and _is_prediction(frame, question, following):
        # The answer's words stand under the next step's figure, and so they steer its labels too.
        runs = [run._replace(words=run.words | frame.runs[0].words) for run in following.runs]
        played = following._replace(runs=runs)
        outcome = _list_shots(played, asking=following.question is not None)[-1]
        shots = [_reveal(outcome, frame)]
    else:
        shots = _list_shots(frame, asking=False)
        if not any(run.paused for run in frame.runs):  # the question has shown them all
            shots = shots[-1:]
    texts = divide_text(answer)
    pairs = [(shot, texts[0]) for shot in shots[:-1]]
    pairs += [(shots[-1], text) for text in texts]
    return _make_pages(title, frame, pairs)


def _is_text_only(frame: Frame) -> bool:
    """Check whether a step has `figure = "none"`, and no failed expectation.

    Those are reported below a figure, so a step with one gets a figure anyway.
    """
    return [*frame.figures] == ["none"] and not frame.unmet


def _make_pages(
    title: str, frame: Frame, pairs: Sequence[tuple[Shot, list[Paragraph]]]
) -> list[Page]:
    """Return a page for each pair of a figure and the text below it."""
    pages = []
    for number, (shot, text) in enumerate(pairs):
        place = _name_place(text, is_continued=number > 0)
        pages.append(make_figure_page(title, place, shot, text, frame.unmet))
    return pages


def _name_place(text: Sequence[Paragraph], is_continued: bool = False) -> str:
    """Return a page's part in its step, such as "question", or ""."""
    roles = {paragraph.role for paragraph in text}
    otherwise = "continued" if is_continued else ""
    return next((role for role in ("answer", "question") if role in roles), otherwise)


def _list_shots(frame: Frame, asking: bool) -> list[Shot]:
    """Return a step's figures. While `asking`, they hide what would answer its question."""
    runs = [_withhold(run, frame) if asking else run for run in frame.runs]
    if frame.is_comparison:
        return shoot_lanes(frame, runs, asking)
    return [*shoot(runs[0], frame.figures, asking)]


def _withhold(run: Snapshot, frame: Frame) -> Snapshot:
    """Return a run without the verdicts that might answer a question.

    What an earlier slide or the narration has revealed stays.
    """
    if run.paused:
        return run.paused
    revealed = [row for row in run.verdicts if row in run.known or _is_announced(row, frame)]
    return run._replace(verdicts=revealed, outside=())


def _is_announced(row: PropertyRow, frame: Frame) -> bool:
    """Check whether the lesson's author says that this property is violated."""
    said = frame.said.lower()
    return row.word == "violated" and "violat" in said and row.caption.lower() in said


def _reveal(shot: Shot, asked: Frame) -> Shot:
    """Treat the verdicts that a question has withheld as new, so that its answer explains them."""
    if shot.run is None:
        return shot
    known = next(run.known for run in asked.runs if run.name == shot.run.name)
    return shot._replace(run=shot.run._replace(known=known))


def _is_prediction(frame: Frame, question: Question, following: Frame) -> bool:
    """Check whether a question asks for a prediction, which the next step then plays.

    The question's key `prediction` decides. Without it, any question counts that its own step does
    not answer and that is not hypothetical.
    """
    if not any(run.state.step > run.before.step for run in following.runs):
        return False
    if question.prediction is not None:
        return question.prediction
    is_answered = question.proof or any(run.paused for run in frame.runs)
    is_hypothetical = "Suppose" in frame.said or _HYPOTHETICAL.search(question.question)
    return not (is_answered or is_hypothetical)


def _style_question(question: Question) -> Line:
    cells = reword_question(style_prose(question.question))
    return tuple((text, tag or "title") for text, tag in cells)


def _describe_question(question: Question, run: Snapshot) -> list[Paragraph]:
    choices = [
        line((f"({n}) ", CHOICE_NUMBER_TAG), *mark_nodes(line(choice), run.track.hues))
        for n, choice in enumerate(question.choices, 1)
    ]
    asked = Paragraph(_style_question(question), "question")
    return [asked, *(Paragraph(cells, "choice") for cells in choices)]


def _describe_answer(question: Question, run: Snapshot) -> list[Paragraph]:
    right_choice = f"{RIGHT_CHOICE_SIGN} {question.answer}", RIGHT_CHOICE_TAG
    answer = line(*_style_question(question), "  ", right_choice)
    why = read_narration(question.why, run.track.hues)
    return [each._replace(role="answer") for each in (Paragraph(answer), *why)]
