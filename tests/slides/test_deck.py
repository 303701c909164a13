"""What the slides of scenarios, comparisons and courses show."""

import re
from itertools import pairwise
from pathlib import Path

import pytest
import tomli

from playground.catalog import comparisons, course, courses, scenarios
from playground.cli.run import run
from playground.slides.deck import Deck, open_script
from playground.slides.markdown import HANDOUT_NAME, write_markdown
from playground.slides.narration import parse_narration
from playground.text.blocks import BULLET
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from tests.lessons import semester
from tests.slides.checks import (
    BARE,
    check_slide,
    is_legible,
    list_shapes,
    make_deck,
    make_slides,
    read_figure,
    read_prose,
    write_file,
)
from tests.slides.watching import check_order, list_faults, watch_diagrams, watch_places
from tests.sweeps import sweep

SCRIPTS = scenarios.files() | {f"compare/{n}": path for n, path in comparisons.files().items()}


PROPOSE = "ask p1 Propose value=A"


def squeeze(text: str) -> str:
    return re.sub(rf"[\s•{BULLET}]", "", text)


def check_script(path: Path) -> None:
    """Check every slide of a script, and that they have all of its narration and no notes."""
    with pytest.MonkeyPatch.context() as patch:
        diagrams = watch_diagrams(patch)
        located = watch_places(patch)
        deck = make_deck(path)
    assert not deck.unmet
    assert not [fault for diagram in diagrams for fault in list_faults(*diagram)]
    check_order(located)
    for slide in deck.slides:
        check_slide(slide)
        assert not re.search(r"\b[Pp]ress [^a-z]", read_prose(slide))
        assert not re.search(r"no room|not drawn|not shown", read_prose(slide) + read_figure(slide))
        assert is_legible(slide) or path.stem not in semester(), slide.title
    shown = squeeze("".join(map(read_prose, deck.slides)))
    for step in tomli.loads(path.read_text("utf-8")).get("step", []):
        for paragraph in parse_narration(step.get("say", "")):
            assert squeeze(plain_text(paragraph)) in shown
        notes, answer = squeeze(step.get("notes", "")), squeeze(step.get("ask", {}).get("why", ""))
        assert notes in answer or notes not in shown  # some answers repeat the notes


@pytest.mark.parametrize(
    "name",
    sweep(
        SCRIPTS,
        also="cs_no_session flp_ben_or lk_pause pbft_equivocate pbft_vs_paxos pp_majority rf_read",
    ),
)
def test_the_slides_of_every_script_fit(name: str) -> None:
    check_script(SCRIPTS[name])


@pytest.mark.slow
@pytest.mark.parametrize("name", courses.files())
def test_the_slides_of_every_course_fit(name: str) -> None:
    deck = make_deck(courses.find(name))
    assert deck.slides[1:] and not deck.unmet
    for slide in deck.slides:
        check_slide(slide)


def find(slides, *words):
    """Return the first slide whose title has these words."""
    return next(slide for slide in slides if all(word in slide.title for word in words))


def test_figure_8_has_its_question_its_violation_its_cause_and_its_conclusion() -> None:
    slides = make_deck(scenarios.find("rf_figure8")).slides
    asked, answered = (read_prose(find(slides, "3b", word)) for word in ("question", "answer"))
    assert "who would vote for it?" in asked and "(2) p1 as well as p2" in asked
    assert "✓" not in asked and "outranks" not in asked
    assert "✓ p1 as well as p2" in answered and "outranks" in answered
    assert "violat" not in read_prose(find(slides, "(step 4 of")) + read_figure(
        find(slides, "(step 5a")
    )
    assert "✗ Leader Completeness is violated" in read_prose(find(slides, "5b", "question"))
    assert "LEADER · term 4" in read_figure(find(slides, "(step 5d"))
    title, *_, conclusion = slides
    assert "decisive" in read_figure(find(slides, "(why"))
    assert "still be overwritten" in read_prose(conclusion) and not conclusion.figure.elements
    assert "still be overwritten" not in read_prose(title)


def test_the_slide_after_a_prediction_has_its_outcome_and_its_explanation() -> None:
    slides = make_deck(scenarios.find("kafka_lost_record")).slides
    at = slides.index(find(slides, "question"))
    asked, answered = slides[at : at + 2]
    assert "→ Committed A" in read_figure(asked) and "recover" not in read_figure(asked)
    assert "✓ nothing" in read_prose(answered) and "does not know" in read_prose(answered)
    assert "log: (none)" in read_figure(answered, faded=False)


@pytest.mark.parametrize(
    ("question", "hidden"), [("What does a1 decide?", True), ("What will a2 decide?", False)]
)
def test_a_question_withholds_an_output_only_if_that_is_its_answer(tmp_path, question, hidden):
    do = [PROPOSE, "forge Decide p1>a1 value=A", "deliver Decide p1>a1"]
    ask = {"question": question, "choices": ["A", "B"], "answer": "A"}
    say = "So far no property is violated."
    _, asked, answered, *_ = make_slides(tmp_path, step=[{"say": say, "do": do, "ask": ask}])
    assert ("Decided A" not in read_figure(asked)) == hidden and "forged" in read_figure(asked)
    assert "violat" not in read_figure(asked) + read_prose(asked).replace(say, "")
    assert "Decided A" in read_figure(answered) and "violated" in read_prose(answered)


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("px_duel", "p1's Prepare preempts p2"),
        ("commit_vs_paxos", "wait for Decision from c"),
        ("px_forge_3", "forge"),
        ("three_generals", "l1 decided RETREAT"),
    ],
)
def test_a_lesson_that_ends_in_a_failure_closes_with_why(name: str, words: str) -> None:
    *slides, conclusion = make_deck(comparisons.find(name)).slides
    assert "conclusion" in read_prose(conclusion)
    assert words in " ".join(read_prose(slide) for slide in slides if "(why" in slide.title)


@pytest.mark.parametrize(("name", "until"), [("rf_figure8_right", None), ("rf_figure8", 4)])
def test_a_run_that_has_not_failed_has_no_why(name, until) -> None:
    assert not [s for s in make_deck(scenarios.find(name), until).slides if "(why" in s.title]


def test_long_choices_stay_with_their_question(tmp_path: Path) -> None:
    choices = [f"Choice {n} is {'very ' * 16}long" for n in range(5)]
    ask = {"question": "Which?", "choices": choices, "answer": choices[0]}
    asked = read_prose(find(make_slides(tmp_path, step=[{"say": "So.", "ask": ask}]), "question"))
    assert "Which?" in asked and all(choice in asked for choice in choices)


def test_a_question_about_a_decision_shows_no_node_deciding(tmp_path: Path) -> None:
    ask = {"question": "Which value is decided?", "choices": ["A", "B"], "answer": "A"}
    slides = make_slides(tmp_path, step=[{"say": "Go.", "do": [PROPOSE, "finish"], "ask": ask}])
    asked = read_figure(find(slides, "question"))
    assert "Accepted" in asked and "Decided" not in asked and "Decided A" in read_figure(slides[-1])


def test_a_step_chooses_its_figures_and_fields(tmp_path: Path) -> None:
    steps = [
        {"say": "One.", "do": [PROPOSE, "deliver m1"], "figure": ["stage", "picture"]},
        {"say": "Two.", "do": ["deliver m2"], "fields": ["accepted", "phase"]},
        {"say": "Three.", "do": ["deliver m3"]},
    ]
    _, stage, picture, *diagrams = make_slides(tmp_path, step=steps)[:5]
    assert list_shapes(stage, "card") and not list_shapes(stage, "lifeline")
    assert list_shapes(picture, "cell") and "promised" in read_figure(picture)
    for shown in (read_figure(slide, faded=False) for slide in diagrams):
        assert "phase: prepare" in shown and "promised" not in shown and "(none)" not in shown


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"fields": ["promissed"]}, "unknown field 'promissed'.*promised"),
        ({"figure": "pictures"}, "did you mean picture"),
        ({"figure": "picture", "protocol": "bare.py"}, "no picture"),
    ],
)
def test_a_wrong_choice_of_figure_is_refused(tmp_path, keys, message) -> None:
    step = {"say": "Look.", **keys}
    (tmp_path / "bare.py").write_text(BARE)
    with pytest.raises(BadInput, match=message):
        make_slides(tmp_path, protocol=step.pop("protocol", "paxos"), step=[step])
    path, out = str(tmp_path / "script.toml"), str(tmp_path / "out")
    assert run(["check", path]) != 0 and run(["export", path, "--to", "svg"]) != 0
    assert run(["export", path, "--to", "slides", "--until", "0", "-o", out]) != 0


@pytest.mark.parametrize("keys", [{"fields": ["promissed"]}, {"lanes": ["Z"]}])
@pytest.mark.parametrize("to", ["svg", "slides"])
def test_a_part_of_a_comparison_is_refused_for_a_misspelt_name(tmp_path, capsys, keys, to) -> None:
    lanes = [{"name": name, "protocol": "paxos"} for name in "XY"]
    script = {"title": "T", "lane": lanes, "step": [{"say": "One.", **keys}, {"say": "Two."}]}
    path = write_file(tmp_path / "x.toml", script)
    assert run(["export", str(path), "--to", to, "--until", "1", "-o", str(tmp_path / "out")]) != 0
    assert "unknown" in capsys.readouterr().err


@pytest.mark.parametrize("last", ["step", "goto 0", "deliver m9999"])
def test_a_row_that_appears_later_may_be_chosen_before_it_does(tmp_path: Path, last: str) -> None:
    later = {"do": ["ask c1 Call f=write value=A", "step"]}
    steps = [{"say": "One.", "fields": ["prepares"]}, later, {"do": [last]}]
    path = write_file(tmp_path / "x.toml", {"title": "T", "protocol": "pbft", "step": steps})
    assert len(make_deck(path, 1).slides) == 2


def test_a_new_violation_is_announced_and_explained() -> None:
    *_, last, why, _ = map(read_prose, make_deck(scenarios.find("px_most_frequent")).slides)
    assert "Agreement is violated" in last and 'Violated: "Safe proposals (P2c)"' in last
    assert "Agreement is violated" in why


def test_an_unpromised_property_that_a_lesson_is_not_about_gets_no_headline() -> None:
    slides = [*map(read_prose, make_deck(scenarios.find("cs_lost_ring")).slides)]
    assert not any("Regular Register" in slide for slide in slides)


@pytest.mark.parametrize(("name", "outcome"), [("pbft_vs_paxos", "Committed"), ("elections", "p4")])
def test_a_comparison_asks_before_it_shows_the_outcome(name: str, outcome: str) -> None:
    slides = make_deck(comparisons.find(name), 2).slides
    lane = find(slides, "answer")
    assert outcome in read_figure(lane, faded=False)
    assert not re.search("Committed|crash", read_figure(find(slides, "question")))


def test_an_overview_blames_no_crashed_node_for_waiting_and_hides_no_single_row(tmp_path) -> None:
    lanes = [{"name": name, "protocol": "two_phase_commit"} for name in "XY"]
    do = ["ask c Begin", "deliver Prepare c>*", "crash c"]
    steps = [
        {"say": "Go.", "do": do[:2], "fields": ["phase", "votes", "state", "locks"]},
        {"say": "Stop.", "do": do[2:]},
    ]
    _, first, second, *_ = map(read_figure, make_slides(tmp_path, lane=lanes, step=steps))
    assert "phase: waiting" in first and "locks: held" in first
    assert (
        "Blocked until c recovers" in second
        and "down\nc" in second
        and "c: Begin → waits" not in second
    )


def test_a_goal_that_cannot_be_reached_is_shown_as_blocked(tmp_path: Path) -> None:
    step = {"say": "Two fail.", "do": [PROPOSE, "crash a1", "crash a2"]}
    shown = read_prose(make_slides(tmp_path, step=[step])[1])
    assert re.search("Blocked|Livelock", shown) and "assumes fewer crashes" in shown


def test_a_lane_gets_a_slide_if_it_is_named_or_chosen(tmp_path: Path) -> None:
    lanes = [{"name": name, "protocol": "paxos"} for name in ("Paxos", "Fast Paxos (new)", "X")]
    steps = [
        {"say": "Fast Paxos begins.", "do": [PROPOSE]},
        {"say": "Paxos goes on.", "do": ["step"], "lanes": ["X"]},
        {"say": "All do.", "do": ["step"]},
    ]
    titles = [slide.title for slide in make_slides(tmp_path, lane=lanes, step=steps)[1:]]
    assert [title.rpartition(" (")[0] for title in titles] == [
        *("Title · Fast Paxos (new)", "Title · X", "Title", "Title")
    ]
    with pytest.raises(BadInput, match="unknown lane 'Y'"):
        make_slides(tmp_path, lane=lanes, step=[{"lanes": ["Y"]}])


def test_a_challenge_states_its_rules_without_its_lesson_or_an_early_hint() -> None:
    title, task, hint = map(read_prose, make_deck(scenarios.find("one_forged_yes")).slides)
    assert "forge one message" in task and "You may deliver" not in hint
    assert "Hint" in hint and "Hint" not in task
    assert "Without authentication" not in title + task + hint


def test_long_text_continues_on_further_slides(tmp_path: Path) -> None:
    words = [f"word{n}" for n in range(600)]
    question = {"question": "Which?", "choices": words[:30], "answer": "word7", "why": "W" * 500}
    step = {"say": " ".join(words), "do": [PROPOSE], "ask": question}
    slides = make_slides(tmp_path, title="Long " * 200, lesson="漢字" * 900, step=[step])
    asking = " ".join(map(read_prose, slides[: slides.index(find(slides, "· answer"))]))
    assert re.findall(r"word\d+", asking) == words + words[:30] and "✓" not in asking
    everything = "".join(map(read_prose, slides))
    assert everything.count("漢") == 900 and everything.count("W" * 10) > 40


@pytest.mark.parametrize(("n", "mark"), [(9, "AppendEntries|RequestVote"), (60, "p2 to p60")])
def test_a_large_cluster_fits(tmp_path: Path, n: int, mark: str) -> None:
    step = {"say": "An election.", "do": ["fire p1 ElectionTimeout"]}
    slide = make_slides(tmp_path, protocol="raft", setup={"n": n}, step=[step])[1]
    assert re.search(mark, read_figure(slide))


def test_steps_without_narration_show_in_the_next_slide(tmp_path: Path) -> None:
    steps = [{"do": [PROPOSE]}, {"do": ["step"]}, {"say": "Now."}, {"do": ["crash a3"]}]
    _, narrated, last = make_slides(tmp_path, step=steps)[:3]
    assert "3 of 4" in narrated.title and "Propose A" in read_figure(narrated)
    assert "a3 crashed." in read_prose(last)
    saved = make_slides(tmp_path, step=steps[:2])
    assert sum(" of 2" in slide.title for slide in saved) == 2
    assert "a1" in read_figure(make_slides(tmp_path)[1])  # no script at all
    with pytest.raises(BadInput, match="is narrated"):
        make_slides(tmp_path, step=[{}] * 301)


def test_a_script_that_goes_back_shows_the_events_of_its_new_path(tmp_path: Path) -> None:
    steps = [{"say": "A", "do": [PROPOSE, "crash a1"]}, {"say": "B", "do": ["undo", "crash a2"]}]
    shown = read_figure(make_slides(tmp_path, step=steps)[2], faded=False)
    assert shown.count("crash") == 1 and "Propose" not in shown


def test_an_index_has_each_lesson_once(tmp_path: Path) -> None:
    parts = [{"slide": topic, "play": "px_happy"} for topic in ("First topic", "Second topic")]
    slides = make_slides(tmp_path, deck="A lecture", part=parts)
    assert "A lecture" in read_prose(slides[0]) and "First topic" in read_prose(slides[1])
    assert "Second topic" in read_prose(slides[-1]) and "on slide 2" in read_prose(slides[-1])


def test_a_section_has_only_main_lessons_and_points_to_the_step_of_a_slide(tmp_path: Path) -> None:
    path = tmp_path / "deck.toml"
    path.write_text("""
        title = "Deck"
        deck = "A lecture"
        week = [{ title = "Early" }, { title = "Late" }]
        part = [
            { week = 1, slide = "One", play = "px_happy" },
            { week = 1, slide = "One", play = "px_amnesia" },
            { week = 1, slide = "Pause", text = "Any questions?" },
            { week = 1, slide = "Two", play = "px_happy", start = 4 },
            { week = 2, slide = "Three", play = "px_happy" },
        ]
    """)
    section = Deck()
    section.add_course(course.load(path), 1)
    assert {page.title for page in section.pages if page.kind in ("week", "lesson")} == {
        "Section 1: Early",
        "Paxos: the normal case",
    }
    [pointer] = section.pages[-1].paragraphs
    number = int(plain_text(pointer.cells).removeprefix("Step 4 of this lesson is on slide ")[:-1])
    assert section.pages[number - 1].step.startswith("4")
    write_markdown(section.pages, tmp_path / "out", False)
    assert "on slide" not in (tmp_path / "out" / HANDOUT_NAME).read_text("utf-8")
    whole = Deck()
    whole.add_course(course.load(path))
    assert plain_text(whole.pages[-1].paragraphs[0].cells) == "This lesson begins on slide 3."


def test_successive_slides_of_a_section_share_out_the_pages_of_their_lesson(tmp_path: Path) -> None:
    path = tmp_path / "deck.toml"
    path.write_text("""
        title = "Deck"
        deck = "A lecture"
        week = [{ title = "Commit" }]
        part = [
            { week = 1, slide = "Players", play = "tpc_plain" },
            { week = 1, slide = "Again", play = "tpc_plain" },
            { week = 1, slide = "Phase 1", play = "tpc_plain", start = 1 },
            { week = 1, slide = "Phase 2", play = "tpc_plain", start = 3 },
        ]
    """)
    file, section, alone = course.load(path), Deck(), Deck()
    section.add_course(file, 1)
    alone.add_script(open_script(file.script(0)))
    firsts = {a.place: b.step for a, b in pairwise(section.pages) if a.kind == "lesson"}
    assert firsts == {"Players": "1a of 5", "Phase 1": "1b of 5", "Phase 2": "3 of 5"}
    body = [(page.step, page.paragraphs) for page in section.pages[1:] if page.kind != "lesson"]
    assert body == [(page.step, page.paragraphs) for page in alone.pages[1:]]
