"""Facts about rounds that are made by clocks."""

from itertools import pairwise
from typing import Any

import pytest

from playground.protocol import Instant, upon
from playground.session.state import cost
from playground.testing import BadInput, load, simulate
from protocols.timing.lockstep_rounds import MOMENT, End, Process
from tests.helpers import played, session
from tests.protocols.planting import list_failures

NAME = "timing/lockstep_rounds"
ROUNDS = load(NAME)


@pytest.mark.parametrize(("n", "rounds"), [(2, 1), (3, 3), (5, 4)])
def test_everybody_greets_everybody_in_each_round(n: int, rounds: int) -> None:
    run = played(NAME, "finish", setup={"n": n, "rounds": rounds})
    assert cost(run.state)["total"] == rounds * n * (n - 1)


@pytest.mark.parametrize("rho", [Instant(0), Instant(1, 10)])
def test_silence_never_lies(rho: Instant) -> None:
    summary = simulate(ROUNDS, 40, setup={"rho": rho}, schedule="random", crash=2)
    assert not summary.violations
    assert summary.verdicts()["finished"] == {"reached": 40}


def ends(rho: Instant, rounds: int = 5) -> list[Instant]:
    process = Process("p1", (), Instant(2), rho, rounds)
    found = [Instant(0)]
    for _ in range(rounds):
        found.append(process.end_after(found[-1]))
    return found


def test_rounds_are_equally_long_only_if_clocks_are_exact() -> None:
    assert ends(Instant(0)) == [r * (2 + MOMENT) for r in range(6)]
    times = ends(Instant(1, 10))
    lengths = [b - a for a, b in pairwise(times)]
    assert lengths == sorted(set(lengths))


@pytest.mark.parametrize("sizes", [{"n": 0}, {"rounds": 0}, {"D": 0}, {"rho": 1}])
def test_impossible_clocks_are_refused(sizes: dict[str, Any]) -> None:
    with pytest.raises(BadInput, match="0 <= rho < 1"):
        session(NAME, sizes)


# ---- planted changes


class Credulous(Process):
    @upon(End)
    def end(self) -> None:
        self.heard |= {(self.r, pid) for pid in self.others}
        super().end()


def test_a_crash_that_goes_unreported_is_noticed() -> None:
    assert list_failures("lockstep_rounds", Credulous, "crash p3; finish") == {"heard_was_sent"}
