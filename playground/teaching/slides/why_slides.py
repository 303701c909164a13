"""The slides that close a failed run: what `why` says, under a diagram of the cited steps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from playground.protocol import Pid
from playground.session.state import State
from playground.teaching.slides import figures
from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.diagram.summary import Beat, list_words
from playground.teaching.slides.diagram.wording import spell_none
from playground.teaching.slides.figure_page import divide_text, make_figure_page
from playground.teaching.slides.page import Page, Paragraph
from playground.teaching.slides.shots import MAX_LIFELINES, Shot
from playground.teaching.slides.snapshots import Snapshot
from playground.text.property_names import name_in_sentence
from playground.text.styled_text import plain_text
from playground.views.node_rows import VariableRow
from playground.views.view import node_view
from playground.why import Explanation
from playground.why import rows as why_rows
from playground.why.facts import list_changes


def make_why_pages(title: str, run: Snapshot, found: Explanation) -> list[Page]:
    """Return the pages that explain a failure."""
    rows = found.rows(style=_choose_style(found, run))
    text = [Paragraph(run.track.hues.paint(row.text, prose=True)) for row in rows]
    shot = _shoot(run, found, rows)
    return [make_figure_page(title, "why", shot, part) for part in divide_text(text)]


def _choose_style(found: Explanation, run: Snapshot) -> why_rows.Style:
    """Name the property, and show collections, as the other slides do.

    `why` prints identifiers and exact values, which suit the author of a protocol.
    """
    values, contrasts = {}, {}
    for fact in found.facts:
        states = map(run.session.history.at, (max(fact.step - 1, 0), fact.step))
        if row := _find_row(fact.pid, fact.name, *states):
            values[fact] = spell_none(row.now)
    if found.bug and found.bug.results:
        wrong, right = (result.state for result in found.bug.results)
        for variable, _, _ in list_changes(right.world, wrong.world):
            if not variable.path and (row := _find_row(variable.pid, variable.name, right, wrong)):
                now, was = spell_none(row.now), spell_none(row.was or "")
                contrasts[variable] = f"is {now} instead of {was}"
    title = name_in_sentence(found.failed, short=True)
    return why_rows.Style(title, "Up to there, the run has no faults", values, contrasts, "event")


def _find_row(pid: Pid, name: str, before: State, after: State) -> VariableRow | None:
    """Return the card's row for a field that has changed to a collection, a record or none."""
    view = node_view(pid, before, after)
    nested = any(row.name == name and row.now.endswith((")", "}", "-")) for row in view.fields)
    return next((r for r in view.rows if nested and r.name == name and r.was is not None), None)


def _shoot(run: Snapshot, found: Explanation, rows: Sequence[why_rows.Row]) -> Shot:
    """Return the run up to its failure on one page, which has the first decisive step if any."""
    old, bare = run.track, run._replace(verdicts=(), outside=())
    if len(old.lanes) > MAX_LIFELINES:
        return Shot(partial(figures.draw_stage, run), bare)
    listed = (row for row in rows if row.indent == why_rows.MARGIN or found.verdict == "violated")
    cited = frozenset(n for row in listed for n in (row.step, *row.also) if n)
    last = max(min(max(found.step, *cited, 0), run.state.step), old.start.step)
    words = list_words(" ".join(plain_text(row.text) for row in rows))
    beat = Beat(last, words, old.beats[run.beat].fields, 1, cited)
    moves = old.moves[: last - old.start.step]
    diagram = replace(old, moves=moves, beats=[beat], late=found.late).diagram
    decisive = next((n for n in found.decisive[:1] if n in cited), None)

    def count_cited(steps: range) -> tuple[bool, int, int]:
        own = {diagram.steps[index].n for index in steps}
        return decisive in own, len(own & cited), steps.stop

    page = max(diagram.pages[0], key=lambda page: count_cited(page.steps))
    if last < run.state.step:
        page = page._replace(remarks=(f"the run up to event {last}", *page.remarks))
    return Shot(partial(diagram.draw, page, focus=Focus(alone=True, decisive=decisive)), bare)
