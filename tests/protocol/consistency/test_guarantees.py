"""The guarantees of `lincheck` agree with their definitions, and so form a hierarchy."""

from dataclasses import replace
from functools import cache
from math import inf
from random import Random

import pytest

from playground.protocol.consistency import causality, client_views
from playground.protocol.consistency.guarantees import GUARANTEES, check_guarantee
from playground.protocol.consistency.history import CheckResult, Invocation, Operation
from playground.protocol.consistency.objects import Keyed, Register
from playground.values import Map
from tests.protocol.consistency.histories import history, simulated
from tests.protocol.consistency.textbook import draw_history, judge

SEEDS = range(800)
NO_HURRY = 3_600.0
SESSIONS = ("read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads")
IMPLICATIONS = [
    ("linearizable", "sequential"),
    ("linearizable", "regular"),
    ("regular", "safe"),
    ("sequential", "one-copy-serializable"),
    ("sequential", "causal"),
    ("causal", "fifo"),
    *(("causal", name) for name in SESSIONS),
]


@cache
def check(name: str, seed: int) -> CheckResult:
    """Run the guarantee's own checker, without the shortcut for linearizable histories."""
    ops, initial = draw_history(seed)
    return GUARANTEES[name].check(ops, Keyed(Map(initial), Register()), NO_HURRY)


@pytest.mark.parametrize("name", [name for name in GUARANTEES if name != "convergent"])
def test_a_checker_agrees_with_its_definition(name: str) -> None:
    for seed in SEEDS:
        assert check(name, seed).holds == judge(name, *draw_history(seed)), seed
    assert {True, False} <= {check(name, seed).holds for seed in SEEDS}


@pytest.mark.parametrize(("stronger", "weaker"), IMPLICATIONS)
def test_a_guarantee_is_strictly_stronger_than_the_next(stronger: str, weaker: str) -> None:
    verdicts = {(bool(check(stronger, seed)), bool(check(weaker, seed))) for seed in SEEDS}
    assert verdicts == {(True, True), (False, True), (False, False)}


def test_a_fifo_history_violates_at_most_writes_follow_reads() -> None:
    for seed in SEEDS:
        if check("fifo", seed):
            assert False not in [check(name, seed).holds for name in SESSIONS[:3]], seed


def test_a_linearizable_history_does_not_diverge() -> None:
    for seed in SEEDS:
        assert not check("linearizable", seed) or check("convergent", seed).holds is not False


def test_nothing_passes_that_the_property_of_the_same_name_rejects() -> None:
    for seed in SEEDS:
        ops, initial = draw_history(seed)
        for name in ("causal", *SESSIONS):
            weak = getattr(causality, name.replace("-", "_"))
            if set(initial.values()) == {None} and weak(ops).holds is False:
                assert not check(name, seed), (name, seed)


def test_a_violation_names_a_read_last_and_has_steps_unless_nobody_wrote_its_value() -> None:
    for seed in SEEDS:
        for name in ("causal", *SESSIONS):
            if (result := check(name, seed)).holds is False:
                assert result.operations[-1].f == "read"
                assert result.steps or result.clash.startswith("no write explains")


def test_the_steps_derive_why_a_value_cannot_come_back() -> None:
    ops = history("p: [write a]", "q: [write b]", "r: [read =a] [read =b] [read =a]")
    assert causality.causal(ops), "weak causal consistency explains each read by itself"
    result = check_guarantee("causal", ops, Register(), NO_HURRY)
    assert result.clash == (
        "no order of the writes explains r's 2nd read()=a: for r, q's write(b) has already "
        "overwritten p's write(a)"
    )
    assert result.steps == (
        "p's write(a) precedes r's 1st read()=a, which returns its value",
        "r's 1st read()=a precedes r's read()=b in program order",
        "p's write(a) precedes q's write(b), since r's read()=b comes after both and returns the "
        "latter",
        "q's write(b) precedes r's read()=b, which returns its value",
        "r's read()=b precedes r's 2nd read()=a in program order",
    )


def test_a_repeated_value_does_not_hide_a_stale_read() -> None:
    ops = history("p: [write 1] [write 1] [write 2] [read =1]")
    for name in "causal", "read-your-writes":
        result = check_guarantee(name, ops, Register(), NO_HURRY)
        assert result.holds is False
        assert result.clash.startswith("values repeat, but every matching")


def test_a_late_violation_is_found_without_trying_all_earlier_matchings(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def ask(draw: Random) -> Invocation:
        return Invocation("read") if draw.random() < 0.5 else Invocation("write", draw.randrange(3))

    ops = simulated(Register(), ask, operations=40, processes=3, seed=5)
    stale = history("p: [write 7] [write 7] [write 8] [read =7]")
    late = [replace(op, invoked=op.invoked + 99, responded=op.responded + 99) for op in stale]
    ticks = iter(range(10**9))
    monkeypatch.setattr(client_views, "monotonic", lambda: next(ticks))  # one for each read checked
    assert client_views.check_causal_memory([*ops, *late], Register(), 20_000).holds is False


def test_past_the_time_limit_the_verdict_is_unknown() -> None:
    ops = [Operation("p", "read", None, None, "ok", 0, 1)]
    result = client_views.check_causal_memory(ops, Register(), -inf)
    assert (result.holds, result.exhausted) == (None, True)
