"""The slides that close a failed run: what `why` says, under a diagram of the cited steps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from playground.protocol import Pid
from playground.session.state import State
from playground.teaching.slides import figures
from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.diagram.summary import Beat, list_words
from playground.teaching.slides.diagram.wording import spell_none
from playground.teaching.slides.layout import MAX_LIFELINES, Panel, Shot, draw_panels
from playground.teaching.slides.prose import Row, measure_height, wrap_paragraphs
from playground.teaching.slides.slide import TEXT_WIDTH, Slide
from playground.teaching.slides.snapshots import Snapshot
from playground.text.property_names import name_in_sentence
from playground.text.styled_text import line, plain_text
from playground.views.node_rows import VariableRow
from playground.views.view import node_view
from playground.why import Explanation
from playground.why import rows as why_rows
from playground.why.facts import list_changes

SIZE, TEXT_HEIGHT, CROWDED_TEXT_HEIGHT, LAST_ROW = 26, 345, 280, 36
"""The text leaves a diagram of many nodes more room."""

STEP_INDENT, CODE_INDENT = 145, 265


def draw_why(title: str, run: Snapshot, found: Explanation) -> Iterator[Slide]:
    """Yield the facts and the faults first, and the decisive step last."""
    sections: list[list[why_rows.Row]] = []
    for row in found.rows(style=_choose_style(found, run)):
        sections += [[]] if row.indent < why_rows.MARGIN else []
        sections[-1].append(row)
    sections.sort(key=lambda rows: any(row.indent > why_rows.MARGIN for row in rows))
    most = TEXT_HEIGHT if len(run.track.lanes) < 8 else CROWDED_TEXT_HEIGHT
    pages: list[list[why_rows.Row]] = [[]]
    for section in sections:
        for rows in [section] if measure_height(_wrap(section, run)) <= most else zip(section):
            spare = 0 if rows[1:] else LAST_ROW  # a single row is not worth a slide
            if pages[-1] and measure_height(_wrap([*pages[-1], *rows], run)) > most + spare:
                pages.append([])
            pages[-1] += rows
    for n, rows in enumerate(pages, 1):
        place = f"why · {n}/{len(pages)}" if pages[1:] else "why"
        text = _wrap(rows, run)[: (most + LAST_ROW) // Row((), SIZE).height]
        yield from draw_panels(title, [Panel(_shoot(run, found, rows), place, [], text)])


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


def _wrap(rows: Sequence[why_rows.Row], run: Snapshot) -> list[Row]:
    """Wrap rows, with the number of a cited step or the version of a rule in the margin."""
    wrapped = []
    for row in rows:
        cells, mark, indent = row.text, line(), 0
        if row.indent >= why_rows.MARGIN:
            (text, tag), cells = cells[0], cells[1:]
            indent = CODE_INDENT if row.indent > why_rows.MARGIN else STEP_INDENT
            text = text.strip()
            mark = line((f"event {text}" if text.isdecimal() else text, tag))
        cells = cells if indent == CODE_INDENT else run.track.hues.paint(cells, prose=True)
        lines = wrap_paragraphs([cells], SIZE, TEXT_WIDTH - indent)
        wrapped += [Row(r.cells, SIZE, indent, mark=() if n else mark) for n, r in enumerate(lines)]
    return wrapped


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
