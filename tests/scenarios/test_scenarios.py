"""Every scenario that ships teaches something, and plays with the outcome that it states."""

import re
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.scenario import dump, parse
from playground.catalog.scenario import load as load_scenario
from playground.cli.play_text import PlaybackPrinter
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario
from tests import lessons
from tests.sweeps import sweep

NAMES = scenarios.names()


SIGNS = re.compile("[\x00-\x09\x0b-\x1f\u2190-\u21ff\u2500-\u27bf`]|\\*\\*")
"""They can't be read aloud."""


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_meets_its_expectations_follows_the_rules_and_prints_plain_text(
    name: str, capsys: pytest.CaptureFixture[str]
) -> None:
    one = lessons.MeasuredPlayback(load_scenario(scenarios.find(name)))
    assert one.scenario.lesson, f"{name} has no conclusion; add `lesson = ...` below its title"

    status = PlaybackPrinter(one, None, verbose=True).play(None)
    told = capsys.readouterr().out
    assert status == 0, told[-500:]
    assert re.search(r"\nAll \d+ expectations are met\.\n$", told), (
        f"{name} has fewer than two expectations; state its verdicts in an [end] table"
    )
    assert one.warnings() == []
    assert not SIGNS.search(told), f"{name} prints a sign that cannot be read aloud; use words"
    assert [*lessons.find_faults(one.file.path.stem, one.parts)] == [], (
        f"{name} breaks a rule for a lesson; see docs/teaching.md#rules-for-a-lesson"
    )


@pytest.mark.parametrize("name", [path.stem for path in scenarios.challenges().values()])
def test_a_challenge_follows_the_rules(name: str) -> None:
    assert [*lessons.find_faults(name, lessons.measure(name))] == []


def test_no_released_lesson_is_gone() -> None:
    assert len(lessons.released()) >= 661 and lessons.released().keys() <= lessons.files().keys()


def test_the_check_notices_a_step_that_ends_elsewhere_and_a_buried_climax() -> None:
    parts = lessons.measure("rpc_at_most_once")
    parts[-1] = lessons.Part(events=31, chain=1, after_climax=6, fingerprint=0)
    moved, moved_part, crowded, buried = lessons.find_faults("rpc_at_most_once", parts)
    assert "step 4 does not end where" in moved
    assert "step 4c does not end where" in moved_part
    assert "31 events" in crowded and "6 events after" in buried


@pytest.mark.parametrize("names", [lessons.files, lessons.semester])
def test_no_rule_of_thumb_beats_guessing(names) -> None:
    for rule, (right, chance, total) in lessons.rate_rules_of_thumb(names()).items():
        assert total and (right - chance) / total <= lessons.MAX_ADVANTAGE, rule


def test_each_lesson_of_the_semester_asks_for_a_prediction() -> None:
    scripts = {name: lessons.script_of(name) for name in lessons.semester()}
    taught = {name: s for name, s in scripts.items() if not getattr(s, "challenge", None)}
    assert len(taught) > 50
    assert [name for name, s in taught.items() if not any(step.ask for step in s.step)] == []


def test_no_lesson_names_a_lessons_file_to_the_class() -> None:
    assert len(lessons.files()) > 700
    named = {}
    for name in lessons.files():
        script = lessons.script_of(name)
        asked = [f"{step.ask.question} {step.ask.why}" for step in script.step if step.ask]
        told = " ".join([script.lesson, script.recap, *asked, *(s.say for s in script.step)])
        if files := {*re.findall(r"\w+_\w+", told)} & lessons.files().keys():
            named[name] = files
    assert named == {}


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("uniform_gap", "Violated: Uniform Agreement"),
        ("tpc_byz_tm", "Byzantine from the start: c."),
        ("tpc_byz_tm", "p2 voted yes and then aborted before any coordinator did"),
    ],
)
def test_the_report_agrees_with_the_narration(name, words, capsys) -> None:
    PlaybackPrinter(Playback(load_scenario(scenarios.find(name))), None).play(None)
    assert words in " ".join(capsys.readouterr().out.split())


PREDICTION = re.compile(r"What does (\w+) (?:return|read|decide|get|deliver)\?")


def test_no_question_asks_for_the_output_that_its_own_step_shows() -> None:
    """The screen asks after the step's commands, so such a question answers itself."""
    checked, shown = 0, []
    for file in map(load_scenario, map(scenarios.find, NAMES)):
        for number, step in enumerate(file.scenario.step, 1):
            if step.ask and (asked := PREDICTION.search(step.ask.question)):
                playback = Playback(file, again=False)
                *_, (_, _, taken, _) = playback.play(playback.numbering.until(number))
                output = playback.session.state.last_outputs.get(asked[1])
                checked += 1
                shown += [file.path.stem] * bool(output and output.step in taken)
    assert checked and shown == []


@pytest.mark.parametrize(
    "name", sweep(NAMES, also="om1_n4_lieutenant px_amnesia vs_causal wv_majority")
)
def test_a_saved_copy_of_a_scenario_reaches_the_same_state(name: str) -> None:
    one = Playback(load_scenario(scenarios.find(name)))
    list(one.play())
    again = Playback(parse(dump(as_scenario(one.session, "Saved")), Path("saved.toml")))
    list(again.play())
    assert [e for e in again.end() if not e.ok] == []
    assert again.session.world == one.session.world


@pytest.mark.parametrize(("until", "is_local"), [(3, False), (4, True)])
def test_a_block_is_local_only_once_the_majority_has_a_leader(until, is_local, capsys) -> None:
    PlaybackPrinter(Playback(load_scenario(scenarios.find("cap_paxos_trick"))), None).play(until)
    assert ("blocked only there" in " ".join(capsys.readouterr().out.split())) is is_local
