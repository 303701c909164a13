"""Counterexamples are shrunk, folded, explained and saved without losing their failure."""

from functools import cache
from math import inf
from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.checking.findings.counterexample import replay_actions
from playground.checking.findings.folding import Counterexample, fold_run
from playground.checking.findings.report import walk
from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs.honest_run import find_honest_run
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.campaign import Status
from playground.checking.model_checker.traces import minimise
from playground.checking.model_checker.traces.minimise import shrink_trace
from playground.checking.portfolio.report import answer_request
from playground.checking.search.request import read, run_request
from playground.core import Corrupt, Crash, Deliver, Forge
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.transitions import is_choice
from playground.testing import FuzzResult, load, replay
from playground.text.styled_text import plain_text
from playground.tui.gestures.search_gestures import answer_page
from playground.views.event_trace import is_harmful
from playground.why import explain
from tests.helpers import played
from tests.sweeps import is_core, slow_unless

KNOWN_BUGS = [
    ("paxos", "decide_on_accept"),
    ("raft", "any_log_wins"),
    ("pbft", "first_reply"),
    ("two_phase_commit", "vote_before_log"),
    ("om", "takes_late"),
    ("lease_service", "no_reboot_wait"),
    ("three_phase_commit", "commits_on_return"),
    ("flood_set", "only_round_one"),
    ("bft_vote", "waits_for_all"),
    ("flood_set", "round_short"),
    ("hotstuff", "two_phases"),
    ("ofcons_registers", "own_value"),
    ("ricart_agrawala", "both_first"),
    ("sm", "anyone_commands"),
    ("token_ring_order", "no_hop"),
]


@cache
def fuzz_to_first_failure(name: str, bug: str) -> FuzzResult:
    def stop(progress: Status) -> None:
        if progress.failed and progress.shrinking is None:
            raise Stopped

    budget = campaign.Budget(inf, steps=50_000)
    return campaign.fuzz(played(name, setup={"bug": bug}), Scope(), budget, stop)


@pytest.mark.parametrize(
    ("name", "bug"), [slow_unless(is_core(name), name, bug) for name, bug in KNOWN_BUGS]
)
def test_a_known_bug_has_a_short_counterexample_that_replays(
    name: str, bug: str, tmp_path: Path
) -> None:
    result = fuzz_to_first_failure(name, bug)
    found, path = result.violation, tmp_path / "found.toml"
    assert found is not None and len(found.trace) <= 25
    assert len(found.sentences) == len(found.trace) and all(found.sentences)
    again = replay(load(name), found.trace, {"bug": bug})
    assert again.refused is None and again.outside == []
    assert (found.property.name in again.bugs) == (found.kind == "safety")
    assert not list_eventful_folded_steps(found.counterexample)

    result.save(path)
    text = path.read_text("utf-8")
    assert len(text.splitlines()) <= 40 + 7 * len(found.trace)
    playback = Playback(scenario.load(path))
    checked = [e for step in playback.play() for e in step.expectations] + playback.end()
    assert all(e.ok for e in checked) and not playback.warnings()
    assert all(step.say for step in playback.scenario.step)
    explanation = explain(playback.session, found.property.name)
    assert (explanation and explanation.to_json()) == result.report()["why"]


def list_eventful_folded_steps(found: Counterexample) -> list[int]:
    body = found.script[: len(found.script) - found.ending]
    folded = [step for line in body if line.summary for step in found.session.past(line.steps)]
    return [
        step.number
        for step in folded
        if is_harmful(step) or is_choice(step.action) or step.broken or step.number in found.cited
    ]


def shrink(start: Session, name: str, *lines: str) -> list[object]:
    """Return the simplest run that shrinking makes of these lines."""
    world, actions = start.world, []
    for line in lines:
        steps = start.execute(line)
        actions += [done.action for _, done in start.history.walk(steps[0], steps[-1])]
    assert name in [broken.property for broken in start.state.broken]
    *_, simplest = shrink_trace(world, actions, start.protocol.property(name))
    return list(simplest)


FORGED_PROMISE = (
    "corrupt a2 silent",
    "ask p1 Propose value=A",
    "deliver Prepare p1>a1",
    "deliver Promise a1>p1",
    "forge Promise a2>p1 n=(1, p1) accepted=-",
    "deliver Promise a2>p1",
    "deliver Accept p1>a1",
)


def test_a_forgery_becomes_the_honest_message_and_the_traitor_goes() -> None:
    start = played("paxos", setup={"bug": "decide_on_accept"})
    simplest = shrink(start, "only_chosen", *FORGED_PROMISE)
    assert not any(isinstance(action, Corrupt | Forge) for action in simplest)
    assert sum(isinstance(action, Deliver) for action in simplest) == 5


def test_shrinking_stops_at_its_budget(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(minimise, "MAX_CORE_STEPS", 10)
    with pytest.raises(Stopped):
        shrink(played("paxos", setup={"bug": "decide_on_accept"}), "only_chosen", *FORGED_PROMISE)


@pytest.mark.parametrize(
    ("name", "bug", "mid_step"),
    [("lease_service", "no_reboot_wait", False), ("two_phase_commit", "vote_before_log", True)],
)
def test_a_crash_is_in_the_middle_of_a_step_only_if_it_must_be(
    name: str, bug: str, mid_step: bool
) -> None:
    found = fuzz_to_first_failure(name, bug).violation
    assert found is not None
    assert {"after=" in line for line in found.trace if line.startswith("crash")} == {mid_step}


def test_a_crash_after_the_last_effect_of_a_step_becomes_a_plain_crash() -> None:
    session = played("paxos", "ask p1 Propose value=A")
    prepare = Deliver(session.state.in_flight()[0].envelope)
    replay_actions(session, [Crash("a1", 99), prepare])
    assert fold_run(session, 1, None).trace == ("deliver Prepare p1>a1", "crash a1")


def test_a_shortest_counterexample_keeps_its_length() -> None:
    session = played("flood_set", setup={"bug": "round_short"})
    found = run_request(session, read(session, "search crashes=1"), parse_inputs(session))
    run = found.counterexample
    assert len(run.trace) < len(run.steps) == len(found.trace) and not run.padded


def test_a_long_normal_case_is_padded_and_says_so() -> None:
    commits = [f"deliver Commit {link}" for link in ("r1>r0", "r2>r0", "r0>r1", "r2>r1")]
    prepares = [f"deliver Prepare {link}" for link in ("r1>r0", "r2>r0", "r1>r2", "r2>r1")]
    lines = ["ask c1 Call f=write value=A", "deliver Request c1>r0", "deliver PrePrepare r0>r1,r2"]
    lines += [
        *prepares,
        *commits,
        "corrupt r3",
        "forge Reply r3>c1 v=0 t=1 result=X",
        "deliver Reply r3>c1",
    ]
    session = played("pbft", *lines, setup={"bug": "first_reply"})
    failed = session.protocol.property(session.state.broken[0].property)
    plain, padded = (fold_run(session, 0, failed, may_pad=pad) for pad in (False, True))
    assert len(padded.trace) < len(plain.trace) and len(padded.steps) > len(plain.steps)
    assert [run.report("1-minimal")["minimal"] for run in (plain, padded)] == [
        "1-minimal",
        "padded",
    ]
    assert padded.session.state.broken[0].why == session.state.broken[0].why


def test_a_choice_is_never_folded() -> None:
    asks = (f"ask p{i} Propose value={i % 2}" for i in (1, 2, 3))
    session = played("ben_or", *asks, "run fifo 60")
    run = fold_run(session, 0, None, may_reorder=False)
    assert any(line.startswith("choose") for line in run.trace) and len(run.trace) < 30
    assert not list_eventful_folded_steps(run)


def test_the_screen_lists_every_step_under_the_numbers_that_why_cites() -> None:
    session = played("paxos", "ask p1 Propose value=A", setup={"bug": "decide_on_accept"})
    request = read(session, "search")
    report = answer_request(session, request)
    page = [(plain_text(item.text).strip(), item.value) for item in answer_page(report)]
    assert ("6 deliver Accept p1>a1", "5") in page
    assert any(text.startswith("6  a1 outputs Decided") and to == "5" for text, to in page)
    assert walk(session, report, session.history.branch, 1).last == 6 == session.state.step


def test_a_short_campaign_finds_a_run_that_needs_no_traitor() -> None:
    start = played("hotstuff", setup={"bug": "two_phases"})
    found = fuzz_to_first_failure("hotstuff", "two_phases").violation
    assert found is not None
    fuzzed, name = make_plan(start, Scope()), found.property.name
    treacherous = (Corrupt(start.world.rules.pids[0]),) * 60
    honest = find_honest_run(fuzzed, name, treacherous, lambda: None)
    assert honest is not None and not any(isinstance(a, Corrupt | Forge) for a in honest)
    replay_actions(start, honest)
    assert name in [broken.property for broken in start.state.broken]
    assert find_honest_run(fuzzed, name, treacherous[:3], lambda: None) is None
