"""What is said once a question's answer is revealed, on the screen, in a lecture and in its notes.

An explanation is about the right choice, and often does not name it. After "Incorrect." or on its
own it would read as a claim about something else, so the right choice is named first.
"""

from playground.catalog.scenario import Question
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible

SENTENCE_ENDS = (".", "!", "?")


def give_feedback(question: Question, chosen: str | None = None) -> list[Line]:
    """Return the paragraphs that explain the answer, after a verdict on the `chosen` one if any."""
    if chosen == question.answer:
        opening = line(("Correct.", "good"))
    elif chosen is None:
        opening = _name_answer(question)
    else:
        opening = line(("Incorrect. ", "bad"), *_name_answer(question))
    why = parse_paragraphs(question.why)
    return [line(*opening, " ", *why[0]), *why[1:]] if why else [opening]


def _name_answer(question: Question) -> Line:
    answer = make_visible(question.answer)
    stop = "" if answer.endswith(SENTENCE_ENDS) else "."
    return line('The answer is "', (answer, "good"), f'"{stop}')
