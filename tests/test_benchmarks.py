"""Facts about the benchmarks: they compare like with like, and say what they find."""

import pytest

pytest.importorskip("resource", reason="the benchmarks measure with the means of POSIX")

from benchmarks import growth, lookahead, measure, startup, step, verdicts
from benchmarks.measure import Figure
from playground.catalog.catalog import names
from playground.session.verdicts import run_to_end
from tests.sweeps import sweep

MAY_BE_UNKNOWN = {
    "available/gossip": "no cycle can contain a random choice",
    "coordination/lock_service": "each retry adds a command",
    "replication/azure_stream": "each retry adds an extent",
}


def test_the_baseline_of_a_step_repeats_every_handler_call(monkeypatch) -> None:
    session = measure.start_session("raft")
    first = session.state.step
    session.execute("run random 200")
    steps = session.history.walk(first + 1, session.state.step)
    expected = [taken for _, result in steps for taken in result.step.node_steps]
    repeated, handled = [], step.run_handlers
    monkeypatch.setattr(step, "run_handlers", lambda *call: repeated.extend(handled(*call)))
    step.record_handlers(session, first)()
    assert len(repeated) > 100 and repeated == expected


def test_a_flood_leaves_about_the_given_number_of_messages_in_flight() -> None:
    session = measure.start_session("raft")
    measure.flood(session, 100)
    assert 100 <= len(session.state.flights) <= 101


def test_a_figure_says_whether_its_target_is_met() -> None:
    slow = Figure("step", "9 us", "3 us", value=3.1, target=3.0)
    assert not slow.met and "MISSED" in str(slow)
    rate = Figure("rate", "9 k/s", "30 k/s", value=30, target=20, unit="%", at_least=True)
    assert rate.met and "met" in str(rate)


def test_the_bare_programs_have_commands_to_show() -> None:
    assert startup.COMMAND.format(i=3).count("def command3") == 1
    compile(startup.HELP + startup.COMMAND.format(i=3), "bare.py", "exec")
    compile(startup.ONE_ARGUMENT, "bare.py", "exec")
    compile(startup.LIST.format(root="."), "bare.py", "exec")


def test_no_held_out_bug_is_used_for_tuning() -> None:
    development = verdicts.list_targets("development")
    held_out = verdicts.list_targets("held-out")
    assert len({*development, *held_out}) == 80


@pytest.mark.parametrize("name", sweep(names()))
def test_a_verdict_after_one_fault_is_unknown_only_for_a_known_reason(name) -> None:
    runs = [lookahead.run_until_fault(name, fault, seed=0) for fault in lookahead.FAULTS]
    unknown = [run_to_end(run.judge()).unknown for run in runs if run]
    assert unknown and (name in MAY_BE_UNKNOWN or not any(unknown))


def test_growth_is_measured_on_ten_times_the_requests() -> None:
    small, large = growth.vary_requests("fbcast", few=1)
    assert large.events - small.events == 9 * 3  # a request, and a delivery at each other process
    assert growth.vary_requests("two_generals") == []


def test_growth_ranks_by_the_cost_of_one_event() -> None:
    short = growth.Play(seconds=1, events=10)
    plays = {
        "flat": [short, growth.Play(10, 100)],
        "steep": [short, growth.Play(30, 100)],
        "no": [],
    }
    ranked = [(each.protocol, each.factor) for each in growth.rank(plays)]
    assert ranked == [("steep", 3), ("flat", 1)]
