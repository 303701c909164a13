"""Publishes what a lecturer shows, for the notes and the audience on other screens.

Each function writes a `LecturePlace` to the file that those screens poll. There is one for each
thing that can be presented: a course's text page, a single run, and a comparison.
"""

from contextlib import suppress
from pathlib import Path

from playground.catalog.course import CoursePlace
from playground.catalog.part_names import name_place
from playground.files.signing import compute_checksum
from playground.files.writing import has_content, write_text
from playground.folders import data_folder
from playground.player.comparison_narrator import ComparisonNarrator
from playground.player.open_session import OpenSession
from playground.player.rule_pages import RulesNarrator
from playground.session.journal.journal import Journal
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.lecture.place import DisplaySettings, LecturePlace, publish
from playground.text.errors import BadInput

DEFAULT_SETTINGS = DisplaySettings()


def publish_page(part: CoursePlace, presented: bool) -> None:
    publish(_make_place(part, None)._replace(presented=presented))


def publish_run(
    opened: OpenSession,
    narrator: RulesNarrator,
    since: int,
    look: DisplaySettings = DEFAULT_SETTINGS,
    presented: bool = False,
) -> None:
    """Publish a single run.  Followers replay its journal, so it may diverge from the script.

    `since` is the session step after which changes are marked.
    """
    if opened.is_lane and opened.is_example:  # the lecture's place stays in the comparison
        return
    script = opened.playback
    place = _add_question(_make_place(opened.place, script.file.path if script else None), narrator)
    if script is not None:
        position = script.position
        diverged_after = script.diverged_after
        if diverged_after is not None:  # count only the steps that had ended by then
            last_events = (events.stop - 1 for events, _ in script.executed)
            position = sum(1 for last in last_events if last <= diverged_after)
        place = place._replace(step=position, diverged=diverged_after is not None)
    with suppress(OSError, BadInput):
        if journal := _share_journal(opened.journal):
            place = place._replace(journal=str(journal), size=journal.stat().st_size)
    publish(place._replace(since=since, look=look, presented=presented))


def _share_journal(journal: Journal) -> Path | None:
    """Return the file for followers to replay. Before the first command, that is a copy, whose name
    changes with its content. Raises OSError and BadInput.
    """
    if journal.writing:
        return journal.path
    if not (text := journal.text):
        return None
    copy = data_folder() / f"lecture-{compute_checksum(text.encode(errors='replace'))}.run"
    if not has_content(copy):
        copy.parent.mkdir(parents=True, exist_ok=True)
        for earlier in copy.parent.glob("lecture-*.run"):
            earlier.unlink()
        copy.touch(0o600)  # as private as a journal
        write_text(text, copy)
    return copy


def publish_lanes(
    part: CoursePlace | None,
    lanes: SideBySide,
    narrator: ComparisonNarrator,
    look: DisplaySettings,
    presented: bool = False,
) -> None:
    """Publish a comparison. It has no journal, so followers play its script and then the commands
    since it left the script, with "" for a further step of the script.
    """
    position = lanes.position if narrator.diverged_after is None else narrator.diverged_after
    detour = tuple("" if turn.complete else turn.heading for turn in lanes.turns[position:])
    place = _add_question(_make_place(part, lanes.path), narrator)
    publish(place._replace(step=position, detour=detour, look=look, presented=presented))


def _make_place(part: CoursePlace | None, script: Path | None) -> LecturePlace:
    place = LecturePlace(str(script.resolve()) if script else "")
    if part is None:
        return place
    course = str(part.file.path.resolve())
    return place._replace(course=course, part=name_place(part), slide=part.part.slide)


def _add_question(place: LecturePlace, narrator: RulesNarrator) -> LecturePlace:
    """Add what the narrator shows of the current step: its answer, votes, wave or rules."""
    votes = tuple(sorted(narrator.votes.items()))
    return place._replace(
        told=narrator.answered,
        votes=votes,
        wave=narrator.wave,
        concluded=narrator.concluded,
        rules=narrator.sheet.protocol if narrator.sheet else "",
    )
