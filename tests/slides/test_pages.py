"""The list of pages that all writers share: its order, rules, notes, verdicts and weeks."""

from pathlib import Path

import pytest

from playground.catalog import course, scenarios
from playground.slides.compose import compose
from playground.slides.deck import Deck
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from tests.slides.checks import list_shapes, make_deck, read_prose, write_file

PROPOSE = "ask p1 Propose value=A"

ASK = {"question": "Who promises?", "choices": ["a1", "a2"], "answer": "a1", "why": "It is first."}


def make_pages(folder: Path, **script):
    keys = {"title": "Title", "protocol": "paxos", **script}
    return make_deck(write_file(folder / "script.toml", keys)).pages


def read_text(page) -> str:
    return " ".join(plain_text(each.cells) for each in page.paragraphs)


def list_rules(pages) -> list[int]:
    return [n for n, page in enumerate(pages) if page.title.startswith("Rules: ")]


def write_course(folder: Path, *parts: dict) -> course.CourseFile:
    weeks = [{"title": "Calls", "about": "Remote calls."}, {"title": "Consensus"}]
    keys = {"title": "Term", "week": weeks, "part": [{"minutes": 5, **part} for part in parts]}
    return course.load(write_file(folder / "term.toml", keys))


def test_only_a_protocols_first_lesson_has_its_rules() -> None:
    pages = make_deck(scenarios.find("px_happy")).pages
    [at] = list_rules(pages)
    assert "Prepare" in read_text(pages[at]) and len(pages[at].text) > 3
    assert not list_rules(make_deck(scenarios.find("px_duel"), 1).pages)


@pytest.mark.parametrize(
    ("rules_after", "before"),
    [(0, ""), (1, "step 1 of 2 · answer"), (2, "step 2 of 2"), (9, "step 2 of 2")],
)
def test_postponed_rules_follow_the_answer_of_their_step(tmp_path, rules_after, before) -> None:
    steps = [{"say": "One.", "do": [PROPOSE], "ask": ASK}, {"say": "Two.", "do": ["step"]}]
    make_pages(tmp_path, step=steps, rules_after=rules_after)
    deck = Deck()
    deck.add_course(write_course(tmp_path, {"week": 2, "play": "script.toml"}), 2)
    [at] = list_rules(deck.pages)
    assert deck.pages[at - 1].position == (before or "Part 1 of 1")


def test_an_export_that_stops_early_has_no_postponed_rules_and_no_ending() -> None:
    pages = make_deck(scenarios.find("om1_n4_commander"), 1).pages
    assert not list_rules(pages) and pages[-1].step.startswith("1")


def test_a_question_and_its_answer_have_a_page_each(tmp_path: Path) -> None:
    steps = [{"say": "One.", "do": [PROPOSE], "ask": ASK}, {"say": "Two.", "do": ["step"]}]
    _, asked, answered, following, *_ = make_pages(tmp_path, step=steps)
    assert [each.role for each in asked.text] == ["narration", "question", "choice", "choice"]
    assert {each.role for each in answered.text} == {"answer"}
    assert "It is first." in read_text(answered) and read_text(following) == "Two."
    assert not list_shapes(compose(asked), "delivered")
    assert list_shapes(compose(answered), "delivered")


@pytest.mark.parametrize(
    ("say", "keys", "shows_next_step"),
    [
        ("One.", {"question": "Who would promise?"}, False),
        ("Suppose that all is well.", {}, False),
        ("Suppose so.", {"question": "Who would promise?", "prediction": True}, True),
        ("One.", {"prediction": False}, False),
    ],
)
def test_the_key_prediction_overrides_the_words_of_a_question(
    tmp_path: Path, say: str, keys: dict[str, object], shows_next_step: bool
) -> None:
    steps = [{"say": say, "do": [PROPOSE], "ask": ASK | keys}, {"say": "Two.", "do": ["step"]}]
    _, _, answered, *_ = make_pages(tmp_path, step=steps)
    assert bool(list_shapes(compose(answered), "delivered")) == shows_next_step


def test_a_step_may_have_text_alone_unless_it_contradicts_its_script(tmp_path: Path) -> None:
    steps = [
        {"say": "In general.", "do": [PROPOSE], "ask": ASK, "figure": "none"},
        {"say": "Wrong.", "figure": "none", "expect": {"agreement": "violated"}},
    ]
    _, asked, answered, wrong, *_ = make_pages(tmp_path, step=steps)
    assert (asked.kind, asked.place) == ("text", "question")
    assert "It is first." in read_text(answered) and not answered.figure.elements
    assert "contradicts its script" in plain_text(wrong.alarms[0])


def test_notes_stay_with_their_step_and_off_the_slide(tmp_path: Path) -> None:
    steps = [
        {"do": [PROPOSE], "notes": "Silent step."},
        {"say": "Now.", "do": ["step"], "notes": "Ask the class. Press `x` to drop it."},
        {"say": "Later.", "do": ["step"]},
    ]
    _, first, second, *_ = make_pages(tmp_path, step=steps)
    assert [plain_text(each).strip() for each in first.notes] == ["Silent step.", "Ask the class."]
    assert not second.notes and "class" not in read_prose(compose(first))


def test_what_a_figure_leaves_out_is_in_the_notes(tmp_path: Path) -> None:
    page = make_pages(tmp_path, step=[{"say": "Go.", "do": [PROPOSE]}])[1]
    page = page._replace(figure=page.figure._replace(remarks=["no room for 1 label"]))
    assert "no room for 1 label" in plain_text(page.speaker_notes[-1])
    assert "no room" not in read_prose(compose(page))


def test_only_failing_verdicts_are_shown_and_a_violation_is_explained_once(tmp_path) -> None:
    forge = ["forge Decide p1>a1 value=B", "deliver Decide p1>a1"]
    steps = [
        {"say": "Fine.", "do": [PROPOSE], "expect": {"agreement": "holds"}},
        {"say": "Forged.", "do": forge},
        {"say": "Later.", "do": ["step"]},
    ]
    _, fine, forged, later, *_ = make_pages(tmp_path, step=steps)
    assert not fine.alarms
    assert "Validity is violated: " in plain_text(forged.alarms[0])
    [named] = map(plain_text, later.alarms)
    assert "✗ Violated: Validity" in named and "is violated" not in named


def test_a_lesson_ends_with_its_whole_run(tmp_path: Path) -> None:
    steps = [{"say": "Go.", "do": [PROPOSE]}, *[{"say": "On.", "do": ["step"] * 3}] * 3]
    last = make_pages(tmp_path, step=steps, lesson="So it ends.")[-1]
    assert (last.place, read_text(last)) == ("conclusion", "So it ends.")
    assert len(list_shapes(compose(last), "delivered")) == 9


def test_a_livelock_shows_the_run_that_repeats() -> None:
    pages = make_deck(scenarios.find("px_duel")).pages
    first = next(p for p in pages if any("Livelock" in plain_text(each) for each in p.alarms))
    arrows = [len(list_shapes(compose(page), "delivered")) for page in (first, pages[-1])]
    assert arrows[0] > 30 and arrows[0] >= 0.8 * arrows[1]


def test_a_course_names_its_weeks_and_a_week_can_be_selected(tmp_path: Path) -> None:
    file = write_course(
        tmp_path,
        {"week": 2, "title": "Later", "text": "Agree.", "notes": "Be brief."},
        {"week": 1, "title": "First", "text": "Call."},
    )
    whole, second = Deck(), Deck()
    whole.add_course(file)
    second.add_course(file, 2)
    titles = ["Term", "Week 1: Calls", "First", "Week 2: Consensus", "Later"]
    assert [page.title for page in whole.pages] == titles
    assert second.pages == whole.pages[3:]
    assert plain_text(second.pages[1].notes[0]) == "Be brief."


@pytest.mark.parametrize("week", [0, 3, -1])
def test_a_week_that_does_not_exist_is_refused(tmp_path: Path, week: int) -> None:
    file = write_course(tmp_path, {"week": 1, "title": "First", "text": "Call."})
    with pytest.raises(BadInput, match="has 2 weeks"):
        Deck().add_course(file, week)
