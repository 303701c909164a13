"""Facts about rational actors: which plan pays under which rules."""

from typing import Any, cast

import pytest

from playground.core import World
from playground.testing import fuzz
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.views.pictures import drawings, stack_pictures
from protocols.incentives.rational_actors import Actor, payoffs
from tests.helpers import played, session

NAME = "incentives/rational_actors"
PLANS = "faithful", "selfish", "quitter"


def payoff(**setup: Any) -> int:
    run = played(NAME, "finish", setup=setup)
    return payoffs(cast(World, run.world))["p1"]


@pytest.mark.parametrize(
    ("rules", "every", "payoffs"),
    [
        ("none", 2, (12, 18, 15)),
        ("balanced", 2, (12, 9, 15)),
        ("audit", 2, (12, 9, 9)),
        ("audit", 4, (12, 15, 12)),
    ],
)
def test_what_each_plan_brings_while_the_others_are_faithful(
    rules: str, every: int, payoffs: tuple[int, ...]
) -> None:
    """The table of best responses in the docstring of the protocol."""
    assert tuple(payoff(rules=rules, every=every, p1=plan) for plan in PLANS) == payoffs


def test_if_all_are_selfish_nobody_gains_anything() -> None:
    assert payoff(p1="selfish", others="selfish") == 0
    assert payoff(p1="faithful", others="selfish") == -6


@pytest.mark.parametrize("n", [4, 6, 8])
def test_in_a_cycle_each_meets_each_once(n: int) -> None:
    run = played(NAME, "finish", setup={"n": n, "cycles": 1})
    for actor in run.world.all(Actor):
        assert sorted([actor.pid, *actor.got.values()]) == sorted(run.world.rules.pids)
    assert run.verdicts()["spread"] == "reached"


def test_nobody_can_have_an_honest_actor_fined() -> None:
    run = played(NAME, "corrupt p4", "tick", setup={"rules": "audit"})
    why = "refused: p1 never signed Update round 1 · empty, and you do not hold its key"
    assert run.refusal("forge Complaint p4>p2 proof=Signed(Update(1, true), p1)") == why


@pytest.mark.parametrize("sizes", [{"n": 5}, {"n": 2}, {"cycles": 0}])
def test_impossible_sizes_are_refused(sizes: dict[str, int]) -> None:
    with pytest.raises(BadInput, match="at least"):
        session(NAME, sizes)


def test_the_picture_does_not_call_a_traitor_faithful() -> None:
    run = played("incentives/rational_actors", "corrupt p3 spiteful")
    rows = [
        plain_text(row).split()[:2]
        for row in stack_pictures(drawings(run, run.state, run.state), 80)
    ]
    assert ["p2", "faithful"] in rows and ["p3", "faulty"] in rows


@pytest.mark.parametrize("plan", PLANS)
def test_dissemination_is_promised_only_among_faithful_actors(plan: str) -> None:
    result = fuzz(NAME, 2_000, setup={"p1": plan}).check()
    assert ("spread" in result.checked) == (plan == "faithful")
