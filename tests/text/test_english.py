"""Lists, counts and punctuation in English sentences."""

from __future__ import annotations

from playground.text.english import add_full_stop


def test_a_title_gets_a_full_stop_unless_it_is_a_question() -> None:
    assert add_full_stop("Dueling leaders") == "Dueling leaders."
    assert add_full_stop("Are you there?") == "Are you there?"
