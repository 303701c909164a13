"""A revealed answer is named before it is explained, and a lane's name is never used as a noun."""

import pytest

from playground.catalog.scenario import Question
from playground.player.comparison_narrator import ComparisonNarrator
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.lecture.notes import notes_at
from playground.teaching.lecture.place import LecturePlace
from playground.text.markdown import style_prose
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from playground.views.feedback import give_feedback
from tests.lessons import files, script_of
from tests.tui.driver import DUEL, on_screen, playing, starting


def read(lines):
    return " ".join(map(plain_text, lines))


def find_first_question(name):
    return next((n, step.ask) for n, step in enumerate(script_of(name).step, 1) if step.ask)


def test_every_wrong_choice_is_followed_by_the_right_one_and_then_its_explanation():
    questions = [step.ask for name in files() for step in script_of(name).step if step.ask]
    assert len(questions) > 400
    for question in questions:
        why = plain_text(style_prose(question.why))
        explained = f'The answer is "{question.answer}". {why}'
        assert read(give_feedback(question)) == explained
        for choice in question.choices:
            expected = f"Correct. {why}" if choice == question.answer else f"Incorrect. {explained}"
            assert read(give_feedback(question, choice)) == expected


def test_an_answer_without_an_explanation_is_named_and_ends_only_once():
    question = Question("Why?", ["It waits.", "It fails."], "It waits.")
    assert read(give_feedback(question, "It fails.")) == 'Incorrect. The answer is "It waits."'
    assert read(give_feedback(question, "It waits.")) == "Correct."


@pytest.mark.parametrize("name", ["px_duel", "cap_tour"])
@on_screen
async def test_a_lecture_explains_an_answer_once_it_is_revealed(name):
    done, question = find_first_question(name)
    explained = read(give_feedback(question))
    if name == "px_duel":
        opening = playing(DUEL, (100, 30))
    else:
        opening = starting(Playground(lanes=open_comparison(name, 0)), (100, 30))
    async with opening as d:
        await d.press("L")
        narration = d.app.screen.query_one("#narration")
        while not d.app.screen.narrator.open:
            await d.press("space")
        assert "The answer" not in narration.text
        await d.press("space")
        assert explained in narration.text and narration.count() <= narration.size.height
        await d.press("space")
        assert explained not in narration.text
    assert explained in read(notes_at(LecturePlace(str(files()[name]), done)).now)


def test_a_comparison_opens_with_the_names_of_its_lanes_in_quotes():
    narrator = ComparisonNarrator(SideBySide(files()["three_generals"]))
    opening = 'One script runs in 2 lanes: "l2 is the traitor" and "c is the traitor".'
    assert read(narrator.current_text()) == opening
