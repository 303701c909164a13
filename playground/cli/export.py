"""playground export"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from playground.catalog import comparisons, courses
from playground.catalog.parts import Until
from playground.cli import names
from playground.cli.compare import open_comparison
from playground.cli.export_challenge import format_challenge
from playground.cli.export_names import FOLDER_FORMATS, advise_on_format, describe_misleading_name
from playground.cli.options import UntilOption, argument, complete_among, option
from playground.cli.out import (
    EXIT_FAILED,
    EXIT_OK,
    is_terminal,
    print_error,
    print_notice,
    print_text,
    print_warning,
)
from playground.cli.play import open_playback, script_json
from playground.cli.progress_bar import ProgressBar
from playground.cli.table import DECK_FORMATS
from playground.files.signing import Signature, check_replaceable
from playground.files.writing import find_descriptor, write_text
from playground.text.english import format_total
from playground.text.errors import BadInput, suggest_choice

if TYPE_CHECKING:
    from playground.session.playback.playback import Playback
    from playground.slides.deck import Deck
    from playground.slides.page import Page
    from playground.teaching.compare.lanes import SideBySide

_DECK_CHOICE = "slides, markdown or pptx"


@dataclass(frozen=True)
class ExportSubject:
    """The subject of an export: a script up to a step, or a course or one of its weeks."""

    name: str
    until: Until | None = None
    output: Path | None = None
    week: int | None = None

    @cached_property
    def playback(self) -> Playback:
        """The scenario's playback, played up to `until` or to its end. Raises BadInput."""
        if self.compared:
            raise BadInput(
                f"{self.name} is a comparison; export it as svg, text or json, or as {_DECK_CHOICE}"
            )
        if courses.exists(self.name):
            raise BadInput(f"{self.name} is a course; export it as {_DECK_CHOICE}")
        playback = open_playback(self.name)
        for _ in playback.play(self.until):
            pass
        return playback

    @cached_property
    def lanes(self) -> SideBySide:
        """The comparison, played up to `until` or to its end."""
        side_by_side = open_comparison(self.name)
        for _ in side_by_side.play(self.until):
            pass
        return side_by_side

    @property
    def compared(self) -> bool:
        """Whether the name refers to a comparison."""
        return comparisons.exists(self.name)


def as_json(wanted: ExportSubject) -> str:
    """Return the JSON that `playground play --json` prints."""
    return json.dumps(script_json(wanted.name, wanted.until), indent=2) + "\n"


def as_text(wanted: ExportSubject) -> str:
    """Return the space-time diagram as text; for a comparison, one per lane and the verdicts."""
    from playground.formats.export.drawing import as_text
    from playground.teaching.compare.verdict_table import format_verdicts
    from playground.text.styled_text import make_visible

    if not wanted.compared:
        return as_text(wanted.playback.session)
    sessions = wanted.lanes.sessions
    runs = [f"{make_visible(name)}\n{as_text(session)}" for name, session in sessions.items()]
    return "\n".join([*runs, format_verdicts(wanted.lanes)])


def as_svg(wanted: ExportSubject) -> str:
    """Return the space-time diagram as SVG."""
    from playground.slides.whole_run import draw_whole_run

    return draw_whole_run(wanted.lanes if wanted.compared else wanted.playback)


def as_mermaid(wanted: ExportSubject) -> str:
    """Return a Mermaid sequence diagram, for GitHub and wikis."""
    from playground.formats.export.mermaid import as_mermaid

    return as_mermaid(wanted.playback.session, wanted.playback.scenario.title)


def as_shiviz(wanted: ExportSubject) -> str:
    """Return a log with vector clocks, for ShiViz."""
    from playground.formats.export.shiviz import as_shiviz

    return as_shiviz(wanted.playback.session)


def as_cast(wanted: ExportSubject) -> str:
    """Return an asciinema recording of the narration and the diagram."""
    from playground.formats.export.cast import as_cast

    return as_cast(open_playback(wanted.name), wanted.until)


def as_itf(wanted: ExportSubject) -> str:
    """Return all states in ITF, the trace format of Apalache and Quint."""
    from playground.formats.export.states import as_itf

    return as_itf(wanted.playback.session, wanted.playback.scenario.title)


def as_tla(wanted: ExportSubject) -> str:
    """Return all states as a TLA+ module, named after the output file as TLA+ requires."""
    from playground.formats.export.states import as_tla

    stem = (wanted.output or Path(wanted.name)).stem
    name = re.sub(r"\W", "_", stem, flags=re.ASCII)
    if wanted.output and name != stem:
        print_notice(f"TLA+ needs the file name to match the module; rename it to {name}.tla")
    return as_tla(wanted.playback.session, name)


def as_jepsen(wanted: ExportSubject) -> str:
    """Return the reads and writes as a Jepsen history."""
    from playground.formats.export.operations import as_jepsen

    return as_jepsen(wanted.playback.session)


def as_challenge(wanted: ExportSubject) -> str:
    """Return the students' copy of a challenge."""
    if wanted.until is not None:
        raise BadInput("a challenge is handed out whole; leave out --until")
    if wanted.compared or courses.exists(wanted.name):
        raise BadInput(f"{wanted.name} is no challenge; export each challenge by its own name")
    return format_challenge(open_playback(wanted.name).file, wanted.output)


RUN_FORMATS: dict[str, Callable[[ExportSubject], str]] = {
    "svg": as_svg,
    "text": as_text,
    "mermaid": as_mermaid,
    "cast": as_cast,
    "json": as_json,
    "itf": as_itf,
    "tla": as_tla,
    "shiviz": as_shiviz,
    "jepsen": as_jepsen,
}

FORMATS = {**RUN_FORMATS, "challenge": as_challenge}
"""The formats that are a single text."""

SIGNATURES = {
    "svg": Signature("<!-- playground export", " -->"),
    "mermaid": Signature("%% playground export"),
    "tla": Signature(r"\* playground export"),
    "jepsen": Signature("; playground export"),
    "challenge": Signature("# playground export"),
}
"""The signatures of those that have comments."""

FORMAT_NAMES = (*FORMATS, *DECK_FORMATS)


def export_deck(wanted: ExportSubject, to: str, force: bool, notes: bool) -> int:
    """Write the pages in one of DECK_FORMATS, and return the exit status. Raises BadInput."""
    output = wanted.output
    if output is None and to == "pptx":
        raise BadInput("a presentation is not text; name its file with -o, such as -o slides.pptx")
    if output is None:
        raise BadInput("slides are several files; name their folder with -o, such as -o slides")
    if to == "pptx":
        from playground.slides.powerpoint import check_installed

        check_installed()  # before a course is played, which takes a while
    write = {"slides": _write_slides, "markdown": _write_markdown, "pptx": _write_pptx}[to]
    with ProgressBar("playing") as bar:
        deck = _make_deck(wanted, bar)
        bar.update(f"writing {format_total(len(deck.pages), 'slide')}")
        pages = deck.pages if notes else [page.omit_speaker_notes() for page in deck.pages]
        write(pages, output, force)
    if not notes and to in FOLDER_FORMATS:
        _remove_earlier_notes(output)
    if not notes and any(page.speaker_notes for page in deck.pages):
        print_text("Speaker notes are left out; --notes adds them.")
    for warning in deck.warnings:
        print_warning(str(warning))
    for sentence in deck.unmet:
        print_error(sentence, EXIT_FAILED)
    return EXIT_FAILED if deck.unmet else EXIT_OK


def _remove_earlier_notes(folder: Path) -> None:
    from playground.slides.earlier_notes import remove_unedited_notes

    for path in remove_unedited_notes(folder):
        print_warning(f"{path} is your own work and holds notes; move it before you publish")


def _write_slides(pages: Sequence[Page], folder: Path, force: bool) -> None:
    from playground.slides.folder import INDEX_NAME, NOTES_NAME, write_slides

    write_slides(pages, folder, force)
    print_text(f"Wrote {format_total(len(pages), 'slide')}; open {folder / INDEX_NAME}")
    if any(page.speaker_notes for page in pages):
        print_text(f"The speaker notes are in {folder / NOTES_NAME}")


def _write_markdown(pages: Sequence[Page], folder: Path, force: bool) -> None:
    from playground.slides.markdown import HANDOUT_NAME, SLIDES_NAME, write_markdown

    write_markdown(pages, folder, force)
    print_text(f"Wrote {folder / SLIDES_NAME} and {folder / HANDOUT_NAME}")


def _write_pptx(pages: Sequence[Page], path: Path, force: bool) -> None:
    from playground.slides.powerpoint import write_presentation

    write_presentation(pages, path, force)
    print_text(f"Wrote {format_total(len(pages), 'slide')} to {path}")


def _make_deck(wanted: ExportSubject, bar: ProgressBar) -> Deck:
    from playground.catalog.course import load
    from playground.slides.deck import Deck

    name = wanted.name
    deck = Deck()
    if courses.exists(name) and not wanted.compared:
        if wanted.until is not None:
            raise BadInput(f"--until counts the steps of one script, and {name} is a course")
        file = load(courses.find(name))
        parts = file.places if wanted.week is None else file.list_week(wanted.week)
        deck.on_part = lambda part: bar.update("playing parts", parts.index(part), len(parts))
        deck.add_course(file, wanted.week)
    elif wanted.week is not None:
        raise BadInput(f"--week selects a week of a course, and {name} is not a course")
    else:
        script = open_comparison(name) if wanted.compared else open_playback(name)
        deck.add_script(script, wanted.until)
    return deck


def export_text(wanted: ExportSubject, to: str, force: bool) -> int:
    """Write or print one of FORMATS, and return the exit status. Raises BadInput."""
    with ProgressBar("exporting"):
        written = FORMATS[to](wanted)
    output = wanted.output
    if output is None:
        if not is_terminal() and (reconfigure := getattr(sys.stdout, "reconfigure", None)):
            reconfigure(encoding="utf-8")  # these formats require UTF-8 in any locale
        print(written, end="")
        return EXIT_OK
    signature = SIGNATURES.get(to)
    if not force:
        check_replaceable(output, signature, written)
    if signature and find_descriptor(output) is None:  # /dev/stdout stays unsigned too
        written = signature.sign(written)
    write_text(written, output, in_place=True)
    return EXIT_OK


def command(
    scenario: Annotated[
        str,
        argument(
            "SCENARIO",
            "A name or a file (.toml). slides, markdown and pptx also accept a comparison or a "
            "course, and svg, text and json a comparison.",
            names.complete_exportable,
        ),
    ],
    to: Annotated[
        str,
        option("--to FORMAT", f"One of {', '.join(FORMAT_NAMES)}.", complete_among(FORMAT_NAMES)),
    ],
    output: Annotated[
        Path | None,
        option("-o --output PATH", "Write to this file; for slides and markdown, this folder."),
    ] = None,
    until: UntilOption = None,
    week: Annotated[
        int | None, option("--week N", "Export only week N of a course, or section N of an index.")
    ] = None,
    notes: Annotated[
        bool, typer.Option("--notes", help="Add the speaker notes to slides, markdown or pptx.")
    ] = False,
    force: Annotated[
        bool, typer.Option("--force", help="Let -o replace a file that may hold your work.")
    ] = False,
) -> int:
    """Export a run as slides (SVG, Markdown or PPTX), a diagram, a recording, or a trace.

    With --to challenge, write the copy of a challenge that you hand out to students.
    """
    if to not in FORMAT_NAMES:
        advice = advise_on_format(to) or suggest_choice(to, FORMAT_NAMES)
        raise BadInput(f"unknown format {to!r}; {advice}")
    if week is not None and to not in DECK_FORMATS:
        raise BadInput(f"--week selects a week of a course; export that as {_DECK_CHOICE}")
    if week is not None and until is not None:
        raise BadInput("--week is for a course, and --until for one script; leave out one of them")
    if notes and to not in DECK_FORMATS:
        raise BadInput(f"the format {to} never has notes; --notes is for {_DECK_CHOICE}")
    wanted = ExportSubject(scenario, until, output, week)
    if to in DECK_FORMATS:
        status = export_deck(wanted, to, force, notes)
    else:
        status = export_text(wanted, to, force)
    if output is not None:
        print_warning(describe_misleading_name(output, to))
    return status
