"""The form for entering the vote counts of a large audience."""

from collections import Counter

from playground.catalog.scenario import Question
from playground.text.errors import BadInput
from playground.text.markdown import style_prose
from playground.text.styled_text import plain_text
from playground.tui.forms.form import Form, Values, text_field

MAX_DIGITS = 9


def build_form(question: Question, votes: Counter[int]) -> Form:
    """Build a form with each choice's current vote count. It produces no command."""
    fields = [
        text_field(str(n), str(n), str(votes[n] or ""), choice, _check_count)
        for n, choice in enumerate(question.choices, start=1)
    ]
    return Form(f"votes: {plain_text(style_prose(question.question))}", tuple(fields), lambda _: "")


def read_counts(values: Values) -> Counter[int]:
    """Return the entered counts; a blank field counts as zero."""
    return Counter({int(n): int(votes) for n, votes in values.items() if votes.strip()})


def _check_count(value: str) -> None:
    digits = value.strip()
    if digits and not (digits.isdecimal() and len(digits) <= MAX_DIGITS):
        raise BadInput(f"{value!r} is not a number of votes")
