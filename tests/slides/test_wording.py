"""The words that the program itself puts on slides."""

import re
from pathlib import Path
from typing import get_args

import pytest

from playground.catalog import comparisons, scenario, scenarios
from playground.checking.search.option_table import BUDGETS
from playground.protocol.model import Assumption
from playground.session.playback.playback import Playback
from playground.slides.challenge_text import FAULT_MOVES, describe_moves
from playground.slides.compose import compose
from playground.slides.deck import _make_rules_pages
from playground.slides.narration_blocks import read_narration
from playground.slides.page import Page
from playground.slides.prose import wrap_paragraphs
from playground.slides.slide import HEIGHT, MIN_SIZE, Text
from playground.teaching.grading.challenge import Task
from playground.text.styled_text import HUES, line, plain_text
from playground.views.hues import Hues
from playground.views.rules import collect_sheets
from playground.why.summary.assumptions import ASSUMPTION_NAMES
from tests.slides.checks import make_deck, read_prose, write_file

PROPOSE = "ask p1 Propose value=A"

ASK = {"question": "Who promises?", "choices": ["a1", "a2"], "answer": "a1", "why": "It is first."}


def make_pages(folder: Path, **script) -> list[Page]:
    keys = {"title": "Title", "protocol": "paxos", **script}
    return make_deck(write_file(folder / "script.toml", keys)).pages


def read_text(page: Page) -> str:
    return " ".join(plain_text(each.cells) for each in page.paragraphs)


def list_alarms(name: str) -> list[str]:
    return [
        plain_text(each) for page in make_deck(scenarios.find(name)).pages for each in page.alarms
    ]


def test_a_goal_that_waits_for_the_failure_detector_is_no_failure() -> None:
    alarms = list_alarms("omega_stabilises")
    assert alarms and all(
        each.startswith("↻ Livelock") and "Blocked" not in each for each in alarms
    )


def test_a_slide_says_whom_a_partition_blocks() -> None:
    blocked = [each for each in list_alarms("cap_paxos_trick") if "locked" in each]
    assert blocked and all("p1 and p2 are cut off" in each for each in blocked)


def test_broken_assumptions_are_named_where_the_failure_is_new(tmp_path: Path) -> None:
    steps = [{"say": "The run is blocked.", "do": [PROPOSE, "crash a1", "crash a2"]}]
    _, new, later, *_ = make_pages(tmp_path, step=[*steps, {"say": "It stays so."}])
    assert "The protocol assumes fewer crashes" in plain_text(new.alarms[0])
    assert plain_text(later.alarms[0]).startswith("⊘ Blocked until a1 or a2 recovers: ")


def test_every_assumption_and_budget_has_its_words() -> None:
    assert ASSUMPTION_NAMES.keys() == {*get_args(Assumption)}
    budgets = {option.screen_name for option in BUDGETS}
    assert budgets - FAULT_MOVES.keys() == {"horizon", "grain"}


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("new_then_old", "You may deliver messages and start the next Read at r1."),
        ("money_in_flight", "You may deliver messages in FIFO order and start Pay at any node."),
        ("one_crash_too_many", "You may deliver messages, end rounds and crash one node."),
        (
            "reply_before_post",
            "start Get key=post at p2 or p3, Put key=reply at p2 or Get key=reply",
        ),
    ],
)
def test_a_challenges_moves_are_a_sentence(name: str, sentence: str) -> None:
    task = Task(scenario.load(scenarios.find(name)))
    assert sentence in plain_text(describe_moves(task, task.challenge.par))


def test_a_challenge_states_its_moves_once_and_hints_at_no_answer() -> None:
    _, task, *hints = make_deck(scenarios.find("without_the_coordinator")).pages
    assert "You may deliver" in read_text(task) and "Goal" not in read_text(task)
    goal = "Goal: reach a state where p1 has decided. Is that possible?"
    assert goal in map(plain_text, task.notes)
    assert hints and not any("You may deliver" in read_text(each) or each.alarms for each in hints)


def test_a_task_without_narration_states_its_goal(tmp_path: Path) -> None:
    challenge = {"goal": "reach chosen crashes=0 timers=0", "par": 8}
    _, task = make_pages(tmp_path, step=[{"do": [PROPOSE]}], challenge=challenge)
    assert 'Goal: reach "Value chosen". You may' in read_text(task)


def test_an_overview_alone_leaves_the_causes_to_the_notes() -> None:
    pages = make_deck(comparisons.find("cap_tour")).pages
    notes = [plain_text(each) for page in pages for each in page.notes]
    assert "why" not in {page.place for page in pages}
    assert sum("Linearizability" in each and "is violated" in each for each in notes) >= 2
    assert not any("Regular Register (regular) is violated" in each for each in notes)


def test_the_cause_of_a_stale_read_has_the_overviews_word(tmp_path: Path) -> None:
    source = comparisons.find("cap_tour").read_text(encoding="utf-8")
    path = tmp_path / "tour.toml"
    path.write_text(re.sub(r'(?m)^figure *= "overview"\n', "", source, count=1), encoding="utf-8")
    causes = [read_text(page) for page in make_deck(path).pages if page.place == "why"]
    assert len(causes) == 2
    assert all(
        each.startswith("Inconsistent (linearizability is not promised): ") for each in causes
    )


def test_options_go_to_the_notes_of_the_rules_and_a_bug_stays(tmp_path: Path) -> None:
    def make_rules(**script) -> Page:
        path = write_file(tmp_path / "rules.toml", {"title": "Title", **script})
        [sheet] = collect_sheets(Playback(scenario.load(path)).session, discreet=False)
        return _make_rules_pages(sheet)[0]

    varied = make_rules(protocol="abd_atomic", setup={"skip_unanimous": True})
    assert "may vary" in plain_text(varied.notes[0]) and "may vary" not in read_text(varied)
    buggy = make_rules(protocol="leases/fencing", setup={"bug": "no_fencing"})
    assert "This run has a bug. The storage" in read_text(buggy)


def list_marked(text: str, hues: Hues, tags) -> list[str]:
    [paragraph] = read_narration(text, hues)
    return [words for words, tag in paragraph.cells if tag in tags]


@pytest.mark.parametrize(
    ("text", "coloured"),
    [
        ("In atomic commit, as in **two-phase commit**, B wins.", ["B"]),
        ('It proposes *commit*, `commit` or "commit".', ["commit"] * 3),
        ("It sends *a* to a node.", ["a"]),
    ],
)
def test_a_word_is_a_value_only_where_it_is_set_off(text: str, coloured: list[str]) -> None:
    hues = Hues(f"ask p1 Propose value={value}" for value in ("commit", "B", "a"))
    assert list_marked(text, hues, HUES) == coloured


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("a finds a block, and c ignores it.", ["a", "c"]),
        ("Then a puts a series of blocks on a process, or a bus.", ["a"]),
        ("It goes to a, so a's chain grows.", ["a", "a"]),
        ("It is a tie, or a **double spend**.", []),
    ],
)
def test_the_node_a_is_told_from_the_article(text: str, names: list[str]) -> None:
    assert list_marked(text, Hues(nodes="abc"), ["name"]) == names
    assert list_marked(text, Hues(nodes=["c", "p1"]), ["name"]) == []


@pytest.mark.parametrize(("sentences", "count"), [(6, 1), (16, 2)])
def test_a_question_keeps_large_text_and_a_margin(tmp_path: Path, sentences, count) -> None:
    step = {"say": "The leader sends a request. " * sentences, "do": [PROPOSE], "ask": ASK}
    pages = make_pages(tmp_path, step=[step])[1:]
    asked = pages[count - 1]
    assert asked.place == "question" and asked.size > MIN_SIZE
    assert "question · 7" in read_prose(compose(asked, 7))
    assert max(e.y for e in compose(asked).elements if isinstance(e, Text)) <= HEIGHT - 36


def test_a_formula_is_not_broken() -> None:
    rows = wrap_paragraphs([line("so that R = N - W holds")], MIN_SIZE, 200)
    assert any("R = N - W" in plain_text(row.cells) for row in rows)
