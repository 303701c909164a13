"""A property is shown by its label, and its fixed name stays discoverable."""

import pytest

from playground.notation.property_names import full_title
from playground.text.styled_text import plain_text
from playground.tui.dialogs.pages import verdict_page
from playground.tui.forms.search_form import search_form, search_preview
from playground.tui.widgets.property_bar import PropertyBar
from playground.values import replace
from playground.views.property_rows import PropertyRow, property_rows
from tests.helpers import played

COMPLETE = PropertyRow("has_all", (), False, "holds", "", label="Leader Completeness")
GOAL = PropertyRow("done", (), True, "open", "", label="Obstruction-free Termination")


def bar(columns: int, *rows: PropertyRow) -> str:
    widget = PropertyBar()
    widget._rows, widget._complete = rows, True
    return " ".join(" ".join(map(plain_text, widget.draw(columns))).split())


@pytest.mark.parametrize(
    ("name", "label", "title"),
    [
        ("has_all", "Leader Completeness", "Leader Completeness (has_all)"),
        ("mutual_exclusion", "Mutual Exclusion", "mutual_exclusion"),
        ("right", "", "right"),
    ],
)
def test_a_label_is_shown_unless_it_repeats_the_name(name: str, label: str, title: str) -> None:
    assert full_title(name, label) == title


def test_the_verdict_bar_gives_a_property_one_name_at_every_size() -> None:
    assert bar(80, COMPLETE, GOAL) == "✓ Leader Completeness … Open: Obstruction-free Termination"
    assert bar(56, COMPLETE, GOAL) == "✓ Leader Completeness … Open: 1 goal"


def test_a_violation_gives_the_label() -> None:
    violated = replace(COMPLETE, word="violated", step=3, why="p1 lacks slot 1")
    assert "Leader Completeness is violated at event 3" in bar(80, violated)


def test_a_negative_title_is_quoted_in_a_violation() -> None:
    violated = PropertyRow("no_gaps", (), False, "violated", "", step=3, why="slot 1 is empty")
    assert '"no_gaps" is violated' in bar(80, violated)


def test_the_verdict_page_gives_label_and_name_and_the_search_form_offers_the_label() -> None:
    session = played("consensus/paxos")
    page = [
        plain_text(item.text)
        for item in verdict_page(session, property_rows(session, session.verdicts()))
    ]
    assert any("Termination (decided)" in row for row in page)
    form = search_form(session, {"kind": "a path to a goal", "what": "decided"})
    [note] = search_preview(session, form, form.values())
    assert plain_text(note) == "Every learner that is up has decided."
    assert form.fields[1].labels["decided"] == "Termination"
    assert form.spell(form.values()) == "reach decided"
