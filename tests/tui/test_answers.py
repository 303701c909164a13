"""Answers are recorded, a week has a score, and missed questions come back."""

from pathlib import Path

import pytest

from playground.catalog import comparisons, course, scenarios
from playground.folders import data_folder
from playground.player.answers import (
    AnswerRecord,
    LessonQuestion,
    list_questions,
    record_answer,
)
from playground.player.comparison_narrator import ComparisonNarrator
from playground.player.first_lessons import read_semester
from playground.player.open_session import OpenSession
from playground.player.review import Review
from playground.player.scores import list_score_pages
from playground.player.tutorial import narrator_for
from playground.session.journal import last_session
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.menu_entries import all_entries, preview
from tests.tui.driver import contents, on_screen, playing, starting

LESSON = """\
title = "A [b]call"
protocol = "substrate/rpc"

[[step]]
say = "The client calls."
do = ["ask c1 Deposit amount=1"]

[[step]]
say = "The call arrives."
do = ["deliver Call *"]
ask = { question = "Who knows the result now?", choices = ["c1", "s"], answer = "s", why = "So." }

[[step]]
continues = true
say = "The result arrives."
do = ["deliver Result *"]
ask = { question = "How many calls ran?", choices = ["one", "two"], answer = "one" }
"""

COURSE = """\
title = "Mine"
[[week]]
title = "Calls"
[[week]]
title = "More"
[[part]]
week = 1
minutes = 1
play = "lesson.toml"
[[part]]
week = 2
minutes = 1
play = "px_happy"
"""


@pytest.fixture
def lesson(home: Path) -> Path:
    Path("course.toml").write_text(COURSE)
    Path("lesson.toml").write_text(LESSON)
    return Path("lesson.toml")


def answer(asked: LessonQuestion, right: bool) -> None:
    question = asked.question
    chosen = next(each for each in question.choices if (each == question.answer) == right)
    record_answer(asked.script, asked.step, question, chosen)


def grade(script: Path) -> list[bool | None]:
    return [asked.right for asked in AnswerRecord().grade(script)]


def edit(script: Path, *changes: tuple[str, str]) -> None:
    source = script.read_text()
    for old, new in changes:
        assert old in source
        source = source.replace(old, new)
    script.write_text(f"{source}\n# edited\n")


NEW_STEP = '[[step]]\nsay = "The client', '[[step]]\nsay = "New."\n[[step]]\nsay = "The client'
REORDERED = '["c1", "s"]', '["s", "nobody", "c1"]'
REWORDED = "Who knows the result now?", "Which node has learned it?"


@pytest.mark.parametrize(
    "changes",
    [
        [REORDERED],
        [REWORDED, REORDERED],
        [NEW_STEP],
        [("continues = true\n", "")],
        [("Who knows the result now?", "Who knows the outcome now?"), ('"s"', '"the server"')],
    ],
)
def test_a_question_keeps_its_result_when_its_lesson_is_edited(lesson: Path, changes) -> None:
    first, second = list_questions(lesson)
    answer(first, right=False)
    answer(second, right=True)
    edit(lesson, *changes)
    assert grade(lesson) == [False, True]
    answer(list_questions(lesson)[0], right=True)
    assert grade(lesson) == [True, True]


def test_a_different_question_in_the_same_step_is_unanswered(lesson: Path) -> None:
    answer(list_questions(lesson)[0], right=True)
    edit(lesson, REWORDED, ('answer = "s"', 'answer = "c1"'))
    assert grade(lesson) == [None, None]


def test_damaged_lines_and_lost_lessons_spoil_no_other_answer(lesson: Path) -> None:
    first, second = list_questions(lesson)
    answer(first, right=False)
    record_answer(Path("gone.toml"), 1, first.question, "c1")
    record = data_folder() / "answers.txt"
    record.write_bytes(record.read_bytes() + b'[1]\n\xff\n{"lesson": 1}\n{"lesson": "subs')
    answer(second, right=False)
    assert [asked.position for asked in AnswerRecord().list_missed()] == [2, 3]


def test_a_week_counts_each_question_once_and_only_if_it_is_asked(lesson: Path) -> None:
    edit(lesson, ("continues = true\n", ""))
    answer(list_questions(lesson)[1], right=True)
    twice = '[[part]]\nweek = 1\nminutes = 1\nplay = "./lesson.toml"\nstart = 3\n'
    edit(
        Path("course.toml"), ('play = "lesson.toml"\n', f'play = "lesson.toml"\nstart = 3\n{twice}')
    )
    pages = list_score_pages(course.load(Path("course.toml")))
    assert {week: str(page.score) for week, page in pages.items()} == {1: "1 of 1 right"}


@pytest.mark.slow
def test_every_question_of_the_semester_opens_unanswered_in_a_review() -> None:
    for asked in (each for p in read_semester().places for each in list_questions(p.script)):
        review = Review([asked])
        if comparisons.exists(str(asked.script)):
            narrator = ComparisonNarrator(open_comparison(str(asked.script), review.until))
        else:
            narrator = narrator_for(OpenSession.open_review(review))
        assert narrator.open and narrator.question == asked.question, asked


@on_screen
async def test_only_a_choice_made_before_seeing_the_answer_is_recorded(lesson: Path) -> None:
    async with playing(str(lesson), until="2a") as d:
        await d.press("1", "u", "space", "2")
        assert "Correct." in d.text()
        await d.press("space", "space", "u", "space", "1")
        assert "Correct." in d.text()
    assert grade(lesson) == [False, None]


@on_screen
async def test_votes_are_no_answers_and_a_lecture_skips_the_score(lesson: Path) -> None:
    answer(list_questions(lesson)[1], right=False)
    async with starting(contents(Path("course.toml"))) as d:
        await d.press("L", "enter", "space", "space", "1")
        assert d.play.narrator.votes[1] == 1
        await d.press("space", "N")
        assert d.play.opened.place.number == 1
    assert grade(lesson) == [None, False]


@on_screen
async def test_an_answer_that_cannot_be_recorded_is_reported(lesson: Path) -> None:
    (data_folder() / "answers.txt").mkdir(parents=True)
    async with playing(str(lesson), until="2a") as d:
        await d.click("[2] s")
        assert "Correct." in d.text() and "can't be recorded" in d.notices()


@on_screen
async def test_a_week_ends_with_its_score_and_asks_the_missed_question_again(lesson) -> None:
    async with starting(contents(Path("course.toml")), (80, 24)) as d:
        assert "score" not in d.text()
        await d.press("enter", "space", "space", "1", "space", "1")
        assert "N next: Score of week 1: 1 of 2 right, 1 missed" in d.text()
        await d.press("N")
        assert "▸ Answer 1 missed question again" in d.text() and "✗ ✓ A [b]call" in d.text()
        journals = [*last_session.find_all()]
        await d.press("enter")
        assert "The client calls." in d.text() and "missed question 1 of 1" in d.text()
        await d.press("space")
        assert "The call arrives." in d.text() and "So." not in d.text()
        assert "[1] c1  [2] s" in d.text()
        await d.press("2")
        assert "N ends the review" in d.text()
        await d.press("N")
        assert "2 of 2 right" in d.text() and "▸ Continue with week 2" in d.text()
        assert [*last_session.find_all()] == journals
        await d.press("m")
        assert "2 of 2 right" in next(row for row in d.text().splitlines() if "▸" in row)
        await d.press("down", "enter")
        assert d.play.opened.place.number == 1


@on_screen
async def test_the_menu_asks_missed_questions_until_they_are_answered_right(lesson: Path) -> None:
    compared = list_questions(comparisons.find("three_generals"))[0]
    wrong = next(
        n for n, c in enumerate(compared.question.choices, 1) if c != compared.question.answer
    )
    lanes = open_comparison("three_generals", Review([compared]).until)
    async with starting(Playground(lanes=lanes)) as d:
        await d.press(str(wrong))
    for asked in list_questions(lesson):
        answer(asked, right=False)
    async with starting(Playground(), (80, 24)) as d:
        await d.type("missed")
        await d.click("Answer 3 missed questions again", times=2)
        await d.press("space")
        assert "missed question 1 of 3" in d.text() and d.app.screen.narrator.open
        await d.press(str(compared.question.choices.index(compared.question.answer) + 1))
        assert "N next missed question" in d.text()
        await d.press("N", "space", "space", "N", "space", "2", "m")
        assert "▸ Answer 2 missed questions again" in d.text()
        assert "1 of 3 missed questions now right; 2 will come back" in d.notices()


@on_screen
async def test_a_review_skips_a_lesson_that_no_longer_plays(lesson: Path) -> None:
    answer(list_questions(lesson)[0], right=False)
    edit(lesson, ("deliver Call *", "deliver m9"))
    async with starting(Playground()) as d:
        await d.press("enter", "space")
        assert d.where == "Menu" and "m9" in d.notices()


@on_screen
async def test_the_menu_shows_a_weeks_score_and_opens_it() -> None:
    first, second, *_ = list_questions(scenarios.find("remote_call"))
    answer(first, right=True)
    answer(second, right=False)
    total = sum(len(list_questions(place.script)) for place in read_semester().list_week(1))
    score = f"Score: 1 of {total} right, 1 missed, {total - 2} unanswered"
    week, other = [entry for entry in all_entries() if entry.is_week][:2]
    assert score in str(preview(week)) and "right" not in other.more
    async with starting(Playground()) as d:
        assert f"1/{total} right" in d.pane("entries")
        await d.click("Week 1:")
        await d.click("Score:", nth=1, times=2)
        assert d.where == "Score" and score.removeprefix("Score: ") in d.text()


def test_equal_questions_in_the_parts_of_one_step_are_scored_apart() -> None:
    script = Path("twice.toml")
    ask = 'ask = { question = "What next?", choices = ["a", "b"], answer = "a" }\n'
    steps = f"[[step]]\n{ask}[[step]]\ncontinues = true\n{ask}"
    script.write_text(f'title = "T"\nprotocol = "paxos"\n{steps}')
    for asked, chosen in zip(list_questions(script), "ba", strict=True):
        record_answer(script, asked.step, asked.question, chosen, asked.position)
    assert [asked.right for asked in AnswerRecord().grade(script)] == [False, True]


def test_an_answer_with_an_impossible_name_is_ignored() -> None:
    data_folder().mkdir(parents=True, exist_ok=True)
    line = '{"lesson": "/a\\u0000.toml", "step": 1, "question": "Q", "answer": "a", "chosen": "b"}'
    (data_folder() / "answers.txt").write_text(line)
    assert AnswerRecord().list_missed() == []


@on_screen
async def test_a_lane_that_is_opened_in_a_review_displaces_no_run(lesson: Path) -> None:
    answer(list_questions(lesson)[0], right=False)
    answer(list_questions(comparisons.find("three_generals"))[0], right=False)
    async with starting(Playground(), (80, 24)) as d:
        await d.type("missed")
        await d.click("Answer 2 missed questions again", times=2)
        await d.press("N")
        assert "missed question 2 of 2" in d.text()
        await d.press("space", "enter")
        assert d.app.opened.playback is None and [*last_session.find_all()] == []
