"""What the slides of scenarios, comparisons and courses show."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
import tomli

from playground.catalog import comparisons, courses, scenarios
from playground.teaching.slides.slide import Grid, GridFont, Slide
from playground.teaching.slides.svg import render
from playground.text.errors import BadInput
from playground.text.markdown import BULLET, parse_paragraphs
from playground.text.styled_text import line, plain_text
from tests.teaching.slides.checks import check_slide, make_deck, read_figure, read_prose, write_file

SCRIPTS = scenarios.files() | {f"compare/{n}": path for n, path in comparisons.files().items()}

EXAMPLES = ("rf_figure8", "pbft_equivocate", "dy_siblings", "om1_n4_commander", "pbft_vs_paxos")

PROPOSE = "ask p1 Propose value=A"


def make_slides(folder: Path, **script: Any) -> list[Slide]:
    """Return the checked slides of a file with these keys. By default it is a Paxos scenario."""
    paxos = {} if script.keys() & {"lane", "part"} else {"protocol": "paxos"}
    path = write_file(folder / "script.toml", {"title": "Title", **paxos, **script})
    slides = make_deck(path).slides
    for slide in slides:
        check_slide(slide)
    return slides


def squeeze(text: str) -> str:
    return re.sub(rf"[\s•{BULLET}]", "", text)


def check_script(path: Path) -> None:
    """Check every slide of a script, and that they have all of its narration and no notes."""
    deck = make_deck(path)
    assert not deck.unmet
    for slide in deck.slides:
        check_slide(slide)
    shown = squeeze("".join(map(read_prose, deck.slides)))
    for step in tomli.loads(path.read_text("utf-8")).get("step", []):
        for paragraph in parse_paragraphs(step.get("say", "")):
            assert squeeze(plain_text(paragraph)) in shown
        notes, answer = squeeze(step.get("notes", "")), squeeze(step.get("ask", {}).get("why", ""))
        assert notes in answer or notes not in shown  # some answers repeat the notes


@pytest.mark.parametrize("name", EXAMPLES)
def test_the_slides_of_an_example_fit(name: str) -> None:
    check_script(comparisons.find(name))


@pytest.mark.sampled
@pytest.mark.parametrize("name", sorted(SCRIPTS)[::12])
def test_the_slides_of_a_sample_of_scripts_fit(name: str) -> None:
    check_script(SCRIPTS[name])


@pytest.mark.slow
@pytest.mark.parametrize("name", SCRIPTS)
def test_the_slides_of_every_script_fit(name: str) -> None:
    check_script(SCRIPTS[name])


@pytest.mark.slow
@pytest.mark.parametrize("name", courses.files())
def test_the_slides_of_every_course_fit(name: str) -> None:
    deck = make_deck(courses.find(name))
    assert deck.slides[1:] and not deck.unmet
    for slide in deck.slides:
        check_slide(slide)


def test_a_question_is_answered_on_the_next_slide_and_a_violation_shown_when_it_happens() -> None:
    slides = make_deck(scenarios.find("rf_figure8")).slides
    title, *told, summary = map(read_prose, slides)
    asked, answered, committed, _, _, elected, *_, overwritten = told[4:]
    assert "who would vote for it?" in asked and "(2) p1 as well as p2" in asked
    assert "✓" not in asked and "outranks" not in asked
    assert "✓ p1 as well as p2" in answered and "outranks" in answered
    assert "violated" not in committed and "✓ Leader Completeness" in committed
    assert "✗ Leader Completeness is violated" in elected and "BUG" in elected
    assert "✓ Leader Completeness" not in overwritten
    assert "overwrites x" in overwritten and "p3 ★ LEADER" in read_figure(slides[-2])
    assert "still be overwritten" in summary and "still be overwritten" not in title
    assert "p1 ★ LEADER" in read_figure(slides[2]) and "logs by slot" in read_figure(slides[2])


@pytest.mark.parametrize(
    ("name", "result"),
    [
        ("ca_local_read", "Returned 0"),
        ("mp_stale_read", "Returned 1"),
        ("tok_rotate", "Delivered b"),
        ("mix_partition", "PaidOut"),
        ("gm_install_crash", "(p2,p3)"),
    ],
)
def test_a_question_withholds_the_output_that_ends_its_step(name: str, result: str) -> None:
    slides = make_deck(scenarios.find(name)).slides
    at = next(n for n, slide in enumerate(slides) if "· question" in slide.title)
    assert result not in read_figure(slides[at]) and "paused" in read_prose(slides[at])
    assert result in read_figure(slides[at + 1])


def test_a_goal_that_cannot_be_reached_is_shown_as_blocked(tmp_path: Path) -> None:
    step = {"say": "Two fail.", "do": [PROPOSE, "crash a1", "crash a2"]}
    shown = read_prose(make_slides(tmp_path, step=[step])[1])
    assert re.search("blocked|livelock", shown) and "outside the model" in shown


def test_a_comparison_withholds_its_table_while_it_asks() -> None:
    _, _, asked, answered = map(read_figure, make_deck(comparisons.find("cap_tour"), 2).slides)
    assert "available, consistent?" in answered and "available, consistent?" not in asked
    assert answered.count("── ") == 4 and "more nodes" not in answered


def test_a_challenge_states_its_rules_without_its_lesson_or_an_early_hint() -> None:
    title, task, hint = map(read_prose, make_deck(scenarios.find("one_forged_yes")).slides)
    assert "Mutual Exclusion is violated" in task and "forgeries 1" in task
    assert "Hint" in hint and "Hint" not in task
    assert "Without authentication" not in title + task + hint


def test_long_text_continues_on_further_slides(tmp_path: Path) -> None:
    words = [f"word{n}" for n in range(600)]
    question = {"question": "Which?", "choices": words[:30], "answer": "word7", "why": "W" * 500}
    step = {"say": " ".join(words), "do": [PROPOSE], "ask": question}
    slides = make_slides(tmp_path, title="Long " * 200, lesson="漢字" * 900, step=[step])
    asking = " ".join(read_prose(slide) for slide in slides if "· question" in slide.title)
    assert re.findall(r"word\d+", asking) == words + words[:30] and "✓" not in asking
    everything = "".join(map(read_prose, slides))
    assert everything.count("漢") == 900 and everything.count("W" * 10) > 40


@pytest.mark.parametrize(("n", "mark"), [(9, "AppendEntries|RequestVote"), (60, r"\d+ nodes|-p")])
def test_a_large_cluster_fits_or_is_abridged_visibly(tmp_path: Path, n: int, mark: str) -> None:
    step = {"say": "An election.", "do": ["fire p1 ElectionTimeout"]}
    slide = make_slides(tmp_path, protocol="raft", setup={"n": n}, step=[step])[1]
    assert re.search(mark, read_figure(slide))
    assert n == 9 or "some fields are not shown" in read_prose(slide)


def test_every_lane_of_a_wide_comparison_is_shown(tmp_path: Path) -> None:
    lanes = [{"name": f"lane {n}.", "protocol": "paxos"} for n in range(12)]
    slides = make_slides(tmp_path, lane=lanes, step=[{"say": "Go.", "do": [PROPOSE]}])
    shown = "".join(map(read_figure, slides))
    assert all(shown.count(lane["name"]) == 2 for lane in lanes)  # in the table and as a heading


def test_steps_without_narration_show_in_the_next_slide(tmp_path: Path) -> None:
    steps = [{"do": [PROPOSE]}, {"do": ["step"]}, {"say": "Now."}, {"do": ["crash a3"]}]
    _, narrated, last = make_slides(tmp_path, step=steps)
    assert "3 of 4" in narrated.title and "Propose A" in read_figure(narrated)
    assert "a3 crashed." in read_prose(last)
    assert len(make_slides(tmp_path, step=steps[:2])) == 3  # a saved run
    assert "a1" in read_figure(make_slides(tmp_path)[1])  # no script at all
    with pytest.raises(BadInput, match="is narrated"):
        make_slides(tmp_path, step=[{}] * 301)


def test_a_script_that_goes_back_shows_the_events_of_its_new_path(tmp_path: Path) -> None:
    steps = [{"say": "A", "do": [PROPOSE, "crash a1"]}, {"say": "B", "do": ["undo", "crash a2"]}]
    shown = read_figure(make_slides(tmp_path, step=steps)[2])
    assert "a2 ✖ crashed" in shown and "a1 ✖" not in shown and shown.count("✖ crash ") == 1
    assert "● Propose" not in shown


def test_an_index_has_each_lesson_once(tmp_path: Path) -> None:
    parts = [{"slide": topic, "play": "px_happy"} for topic in ("First topic", "Second topic")]
    slides = make_slides(tmp_path, deck="A lecture", part=parts)
    assert "A lecture" in read_prose(slides[0]) and "First topic" in read_prose(slides[1])
    assert "Second topic" in read_prose(slides[-1]) and "on slide 2" in read_prose(slides[-1])


def test_columns_and_wires_do_not_depend_on_the_font() -> None:
    rows = [line("漢字 ab"), line("e\u0301    ab"), line("╰──┬─▶ ║")]
    root = ElementTree.fromstring(render(Slide("", [Grid(0, 0, GridFont(20), rows)])))
    texts = [e for e in root.iter() if e.tag.endswith("text")]
    assert [(e.get("x"), e.get("textLength")) for e in texts if e.text == "ab"] == [
        ("60", "24")
    ] * 2
    assert "".join(e.text for e in texts) == "漢字abe\u0301ab"
    assert any("M12 65H66" in e.get("d", "") for e in root.iter())  # one line, into the arrowhead
