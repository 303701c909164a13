"""Searches for a change's violation from the lessons of known bugs that change the same rule.

Some mistakes, such as that of Raft's figure 8, need a run that neither a search nor the fuzzer
reaches from the start. A lesson has its first steps. It is played with its own set-up, so it is
left out if the user has given a setting that differs.
"""

import dataclasses
import shlex
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

import msgspec

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import Bug
from playground.checking.inputs import remaining_inputs
from playground.checking.model_checker.result import Progress
from playground.checking.portfolio.known_bounds import list_related_bugs, read_preset
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.find import find_violation
from playground.checking.search.options import GIVEN_INPUTS, SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import replace

TIME_SHARE = 0.2
"""The share of the time limit that all these searches get."""

MAX_STATES = 100_000
"""The limit of each search. A lesson stops close to its violation, so a small search should do."""


class LessonStart(NamedTuple):
    """Where a search has begun: after step `until` of a lesson, which has these settings."""

    lesson: str
    until: str
    setup: Mapping[str, Any]
    known_bug: str


def search_lessons(
    session: Session, options: SearchOptions, progress: Callable[[Progress], None], watch: Stopwatch
) -> tuple[SearchOutcome, LessonStart] | None:
    """Return a bug, in a session of its own. Nothing is tried if the user has chosen the start."""
    if session.state.step or GIVEN_INPUTS in options.given or not options.allows_random_runs:
        return None
    limited = options.limit_states(MAX_STATES)
    if watch.limit is not None:
        limited = limited.with_bounds(seconds=watch.share(TIME_SHARE))
    for _, bug in list_related_bugs(session):
        with suppress(BadInput):  # with this change, the lesson's steps may be impossible
            if bug.needs_scenario and (found := _search(session, limited, bug, progress, watch)):
                return found
    return None


def _search(
    session: Session,
    options: SearchOptions,
    bug: Bug,
    progress: Callable[[Progress], None],
    watch: Stopwatch,
) -> tuple[SearchOutcome, LessonStart] | None:
    """Play a bug's lesson with the user's change in place of the bug, and search from there."""
    match shlex.split(bug.search):  # as the protocol's author has declared it
        case [lesson, "--until", until, *flags]:
            file = scenario.load(scenarios.find(lesson))
        case _:
            return None
    settings = {name: value for name, value in file.scenario.setup.items() if name != "bug"}
    setup = {**settings, "bug": session.setup["bug"]}
    if not _includes_settings(setup, session):
        return None
    script = msgspec.structs.replace(file.scenario, protocol=session.protocol.name, setup=setup)
    playback = Playback(replace(file, scenario=script), again=False)
    for _ in playback.play(until):
        pass
    with_inputs = dataclasses.replace(options, asks=remaining_inputs(playback))
    # The remaining flags are the bounds and inputs with which a search finds the known bug.
    preset = read_preset(playback.session, with_inputs, bug.name, shlex.join(filter(None, flags)))
    if preset is None:
        return None
    found = find_violation(playback.session, preset.options, progress, watch.elapsed)
    if found.result.violation and found.bug:
        return found, LessonStart(lesson, until, settings, bug.name)
    return None


def _includes_settings(setup: Mapping[str, Any], session: Session) -> bool:
    """Return whether a set-up agrees with every setting that the user has given."""
    defaults = {name: each.default for name, each in session.protocol.parameters.items()}
    complete = {**defaults, **setup}
    return all(complete.get(name) == value for name, value in session.setup.items())
