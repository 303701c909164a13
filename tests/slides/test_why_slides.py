"""The slide that explains a failure."""

import re

import pytest

from playground.catalog import comparisons
from playground.slides.compose import compose, wrap_narration
from playground.slides.page import Page
from playground.text.styled_text import plain_text
from tests.slides.checks import check_slide, make_deck, read_figure

CAUSES = {
    "px_most_frequent": [
        "The bug: the leader adopts the most frequent accepted value instead of the "
        "highest-ballot one.",
        "The decisive event: p1 receives Promise from a3 and sends Accept (2,p1) A instead of "
        "Accept (2,p1) B.",
    ],
    "px_duel": [
        "The cycle: p1's Prepare preempts p2, then p2's Prepare preempts p1, again and again.",
        "The timing is to blame: another order of events would succeed.",
    ],
    "px_amnesia": [
        "Lost state: a2 loses its disk and forgets “accepted”; keeping it avoids the violation.",
    ],
    "abd_inversion": [
        "A race: no violation if Store from w1 reaches S3 just before Query from r2.",
        "No fault is needed: no node crashes, and no message is lost.",
    ],
    "tg_bold": [
        "The fault behind it: M from A to B is lost.",
        "Not a bug: this property needs reliable links and synchrony, which the model does not "
        "give.",
    ],
    "of_minority": [
        "The symptom: p1 waits for Gather from p2 or p3.",
        "The faults behind it: p2 and p3 crash.",
    ],
    "2pl_no_detection": [
        "The bug: the database never looks for deadlocks.",
        "A deadlock: t1 waits for t2 and t2 waits for t1.",
    ],
    "dy_sloppy_stale": [
        "The fault behind it: a partition separates n2, n3 and r1 from n1, n4, n5 and w1."
    ],
}


def find_why(name: str) -> Page:
    [page] = [page for page in make_deck(comparisons.find(name)).pages if page.place == "why"]
    return page


def list_lines(page: Page) -> list[str]:
    return [plain_text(paragraph.cells) for paragraph in page.paragraphs]


@pytest.mark.parametrize(("name", "causes"), CAUSES.items())
def test_the_failure_is_followed_by_its_causes_in_at_most_three_rows(name, causes) -> None:
    page = find_why(name)
    failure, *rest = list_lines(page)
    assert re.search("is violated|^(Blocked|Livelock).*: .* not reached", failure)
    assert rest[: len(causes)] == causes
    assert len(wrap_narration(page.paragraphs, page.size)) <= 3
    check_slide(compose(page))


def test_the_notes_have_the_whole_explanation() -> None:
    notes = "\n".join(map(plain_text, find_why("px_most_frequent").notes))
    assert "The facts that clash" in notes and "return max(values" in notes


def test_a_long_description_of_a_bug_takes_the_row_of_the_next_cause() -> None:
    page = find_why("vr_state_transfer")
    assert len(page.paragraphs) == 2
    assert len(wrap_narration(page.paragraphs, page.size)) == 3


def test_a_failure_cites_no_event_by_its_number() -> None:
    pages = [page for page in make_deck(comparisons.find("elections")).pages if page.place == "why"]
    lines = [each for page in pages for each in list_lines(page)]
    assert any("it was reached, but no longer holds" in each for each in lines)
    assert not any(re.search(r"(step|event) \d", each) for each in lines)


@pytest.mark.parametrize(("name", "is_named"), [("abd_inversion", True), ("tg_bold", False)])
def test_a_message_is_marked_late_only_if_the_text_names_its_race(name, is_named) -> None:
    assert ("late" in read_figure(compose(find_why(name))).split()) == is_named
