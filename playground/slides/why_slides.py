"""The slide that closes a failed run: what failed and why, under a diagram of the cited events.

An `Explanation` is summed up in points: one for the failure, and one for each cause. A point has
several `wordings`, from the longest to the shortest, and cites the `steps` that it refers to.
"""

from collections.abc import Iterable
from functools import partial

from playground.slides.compose import NARRATION_WIDTH
from playground.slides.figure_page import make_figure_page, make_stand_in_page
from playground.slides.long_runs import find_notable_picture, is_too_long
from playground.slides.names import quote_values
from playground.slides.page import Page, Paragraph
from playground.slides.prose import shorten, wrap_paragraphs
from playground.slides.run_figure import draw_cited, find_cited_page
from playground.slides.shots import Shot, has_diagram
from playground.slides.slide import MIN_SIZE
from playground.slides.snapshots import Snapshot
from playground.slides.stage import draw_stage
from playground.text.english import list_words
from playground.text.styled_text import Line, plain_text
from playground.why import Explanation
from playground.why.summary import Point, list_causes, state_failure

MAX_ROWS = 3
"""The rows of text below the figure, for the failure and its causes together."""

CAP_CONSISTENCY = "Linearizability"
"""The label of the property whose violation an overview of stores calls inconsistent."""


def make_why_pages(
    title: str, run: Snapshot, explanation: Explanation, is_about_cap: bool = False
) -> list[Page]:
    """Return the page that explains a failure. Its notes have the whole explanation.

    A lesson `is_about_cap` if it compares stores in a partition, in the terms of the CAP theorem.
    """
    heading = ""
    if is_about_cap and explanation.failed.label == CAP_CONSISTENCY:
        is_given_up = explanation.failed.name in run.state.world.rules.model.gives_up
        gloss = "linearizability is not promised" if is_given_up else "not linearizable"
        heading = f"Inconsistent ({gloss})"
    failure = state_failure(explanation, heading)
    chosen = _choose_lines(run, explanation, _paint(run, failure))
    text = [Paragraph(cells) for cells, _ in chosen]
    page = _make_page(title, run, explanation, [point for _, point in chosen], text)
    return [page._replace(notes=list_why_notes(explanation))]


def list_why_notes(explanation: Explanation) -> list[Line]:
    return [row.text for row in explanation.rows()]


def _choose_lines(
    run: Snapshot, explanation: Explanation, failure: Point
) -> list[tuple[Line, Point]]:
    """Return the lines of text with their points: the failure, and then the causes that fit.

    One row is kept for the failure. Each cause takes its longest wording that fits one row, or else
    its shortest if the spare rows hold that. The failure then gets whatever is left.
    """
    bug = run.session.bug
    bug_doc = bug.doc if bug and len(bug.changes) < 2 else ""  # unless several changes are combined
    chosen = []
    spare_rows = MAX_ROWS - 1
    for cause in list_causes(explanation, bug_doc):
        point = _paint(run, cause)
        in_one_row = _fit(point.wordings, min(spare_rows, 1))
        cells = in_one_row or _fit(point.wordings[-1:], spare_rows)
        if cells:
            chosen.append((cells, point))
            spare_rows -= _count_rows(cells)
    headline = _fit(failure.wordings, spare_rows + 1)
    headline = headline or shorten(failure.wordings[-1], MIN_SIZE, NARRATION_WIDTH)
    return [(headline, failure), *chosen]


def _paint(run: Snapshot, point: Point) -> Point:
    """Colour the proposed values in each wording of a point."""
    painted = (quote_values(cells, run.track.hues) for cells in point.wordings)
    return point._replace(wordings=tuple(painted))


def _fit(wordings: Iterable[Line], rows: int) -> Line:
    """Return the first wording that fits into so many rows, or ()."""
    return next((cells for cells in wordings if _count_rows(cells) <= rows), ())


def _count_rows(cells: Line) -> int:
    return len(wrap_paragraphs([cells], MIN_SIZE, NARRATION_WIDTH))


def _make_page(
    title: str, run: Snapshot, explanation: Explanation, points: list[Point], text: list[Paragraph]
) -> Page:
    """Put the text under the run up to its failure, with labels on the cited steps."""
    bare = run._replace(verdicts=(), outside=())  # the text states the failure, so no alarm does
    stage = partial(draw_stage, run)
    if not has_diagram(run):
        return make_figure_page(title, "why", Shot(stage, bare), text)
    cited = frozenset(step for point in points for step in point.steps)
    last = min(max(explanation.step, *cited, 0), run.state.step)
    words = list_words(" ".join(plain_text(cells) for point in points for cells in point.wordings))
    page = find_cited_page(run, last, cited, is_cycle=bool(explanation.cycle))
    if is_too_long(run.track.diagram.list_steps(page)):
        failed = run.track.get_state(last)
        picture = find_notable_picture(run._replace(before=failed, state=failed), words)
        shot = Shot(picture or stage, bare)
        return make_stand_in_page(title, "why", shot, text, is_shown=picture is not None)
    late = explanation.late if any(point.is_late for point in points) else []
    # The first decisive step gets a ring, if the text refers to it.
    decisive = next((n for n in explanation.decisive[:1] if n in cited), None)
    draw = partial(
        draw_cited, run, page=page, cited=cited, decisive=decisive, late=late, words=words
    )
    return make_figure_page(title, "why", Shot(draw, bare), text)
