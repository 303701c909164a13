"""A value and the ballots of its proposer have the same colour everywhere."""

from playground.text.styled_text import Line, line
from playground.views.hues import Hues


def duel() -> Hues:
    hues = Hues()
    for command in ("ask p1 Propose value=A", "deliver m1", "ask p2 Propose value=B"):
        hues.learn(command)
    return hues


def coloured(cells: Line) -> dict[str, str]:
    return {text: tag for text, tag in cells if tag.startswith("hue")}


def test_a_ballot_has_the_colour_of_what_its_leader_proposed() -> None:
    told = coloured(duel().paint(line("Accept (1,p1) A, not (2, p2) B or (3,p3) C")))
    assert told["(1,p1)"] == told["A"] != told["B"] == told["(2, p2)"] and len(told) == 4


def test_articles_and_parts_of_words_are_not_coloured() -> None:
    told = duel().paint(line("A majority chose A. A BAD idea, and not B"), prose=True)
    assert [text for text, tag in told if tag] == ["A", "B"]


def test_a_new_colour_is_reported_once() -> None:
    hues = duel()
    assert not hues.learn("ask p1 Propose value=A") and hues.learn("ask p3 Propose value=C")


def test_a_node_is_not_coloured_like_the_value_of_its_name() -> None:
    hues = Hues(["ask P Propose value=B", "ask Q Propose value=X"], nodes="PQABC")
    assert [*coloured(hues.paint(line("B accepts (1,P) X")))] == ["(1,P)", "X"]
    assert hues.find("Accept B") == hues.find("(1,P)") != ""
