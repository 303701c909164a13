"""Lists, counts and punctuation in English sentences."""

from __future__ import annotations

from playground.text.english import sentence


def test_a_title_gets_a_full_stop_unless_it_is_a_question() -> None:
    assert sentence("Dueling leaders") == "Dueling leaders."
    assert sentence("Are you there?") == "Are you there?"
