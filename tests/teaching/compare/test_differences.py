"""The differences between lanes are summarized briefly."""

from itertools import islice

from playground.catalog import comparisons
from playground.teaching.compare.differences import describe_differences
from playground.teaching.compare.lanes import SideBySide
from playground.text.styled_text import plain_text


def after(name: str, steps: int) -> list[str]:
    *_, row = islice(SideBySide(comparisons.find(name)).play(), steps)
    return [*map(plain_text, describe_differences(row))]


def test_only_the_differing_verdicts_are_listed() -> None:
    abd, causal, *_ = after("cap_tour", 9)
    assert abd == "ABD (CP): w1, r1 wait"
    given_up = "not promised, and not kept: Regular Register"
    assert causal == f"Causal store (AP): Linearizability is violated (not promised); {given_up}"


def test_outputs_are_compared_while_the_verdicts_are_the_same() -> None:
    assert after("three_generals", 3) == [
        "l2 is the traitor: c Decided ATTACK",
        "c is the traitor: no output yet",
    ]
