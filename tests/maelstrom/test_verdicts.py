"""A pass names only what was checked, and a violation is reported even if no replay repeats it."""

import shutil
from pathlib import Path

import pytest

from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.programs import fuzzer
from playground.maelstrom.finishing import finish
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.settling import Abandoned
from playground.maelstrom.timed.schedule import Load
from playground.testing import fuzz, load
from tests.maelstrom.programs import EXAMPLES, WRONG_ONCE, echo_program, opened

NEVER_FORWARDS = """
    if "values" not in globals():
        import threading
        values = []
        def gossip():
            while True:
                time.sleep(0.2)
                for peer in {"n0", "n1"} - {me}:
                    send(peer, type="have")
        threading.Thread(target=gossip, daemon=True).start()
    if body["type"] == "add":
        values.append(body["element"])
        send(src, type="add_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], value=values)
"""


def test_a_check_that_always_gives_up_is_inconclusive(cli, monkeypatch):
    monkeypatch.setattr(fuzzer, "MAX_STEPS", 40)
    echo_program(NEVER_FORWARDS)
    command = "fuzz", "node.py", "-wg-set", "--nodes=2", "--steps=150"
    ran = cli(*command, "--json")
    assert (ran.status, ran.json["verdict"]) == (3, "inconclusive")
    assert "converged" in ran.json["not_checked"] and ran.json["gave_up"]["converged"] > 0
    assert "converged" not in ran.json["checks"]
    assert "add --time-limit" in ran.json["gave_up_because"]
    assert cli(*command, "--time-limit=1").status == 1


def test_a_test_does_not_pass_on_an_inconclusive_result(monkeypatch):
    monkeypatch.setattr(fuzzer, "MAX_STEPS", 40)
    protocol = load(f"node:g-set:{echo_program(NEVER_FORWARDS)}")
    with pytest.raises(AssertionError, match=r"Unknown: .*over 40 messages"):
        fuzz(protocol, steps=150, setup={"nodes": 2}).check()


def test_finish_does_not_give_up_silently():
    session = opened(echo_program(NEVER_FORWARDS), "g-set", "ask c0 add element=1", nodes=2)
    with pytest.raises(Abandoned, match="over 30 messages"):
        finish(SteppedRun(session.world), session.protocol.module.requests, 30)


def test_a_small_budget_is_bounded_and_lists_what_it_did_not_check(cli):
    ran = cli("fuzz", str(EXAMPLES / "g_set.py"), "-wg-set", "--nodes=2", "--steps=1", "--json")
    assert (ran.status, ran.json["verdict"], ran.json["gave_up"]) == (0, "bounded", {})
    assert {"converged", "available"} <= set(ran.json["not_checked"])


def test_a_pass_says_in_how_many_runs_each_property_was_checked():
    result = fuzz(load(f"node:g-set:{EXAMPLES / 'g_set.py'}"), steps=60, setup={"nodes": 1})
    assert 0 < result.checks["converged"] <= result.checks["no_creation"] <= result.effort.runs
    assert f"in {result.checks['converged']} run" in result.coverage()[0]


def test_finish_takes_the_same_steps_in_a_run_and_in_its_replay():
    lines = "ask c1 add element=2", "ask c0 add element=1"
    session = opened("g_set.py", "g-set", *lines, nodes=2)
    run = SteppedRun(session.world)
    run.in_flight.reverse()  # a run has them in the order of sending
    finish(run, session.protocol.module.requests)
    assert run.actions == session.protocol.finish(session.world)


def test_a_violation_that_new_processes_do_not_repeat_is_reported_and_saved(cli):
    echo_program(WRONG_ONCE)
    ran = cli("fuzz", "node.py", "-wecho", "--nodes=1", "--json")
    found = ran.json["violation"]
    assert (ran.status, found["property"], found["confirmed"]) == (1, "echoed", False)
    assert "not deterministic" in Path("node_failure.toml").read_text()


def test_a_violation_of_a_timed_run_that_no_replay_repeats_is_shown_as_it_happened(cli):
    echo_program(WRONG_ONCE)
    ran = cli("fuzz", "node.py", "-wecho", "--nodes=1", "--time=0", "--time-limit=1")
    said = " ".join(ran.out.split())
    assert ran.status == 1 and "A replay has not confirmed this" in said
    assert "confirmed by replay" not in said and "0.000 s c0 Echo" in said
    assert 'echoed = "violated"' in Path("node_failure.toml").read_text()
    shutil.move("once", "twice")
    assert cli("play", "node_failure.toml", "--allow-programs").status == 0


def test_a_budget_that_ends_before_the_first_run_has_checked_nothing(cli):
    echo_program()
    ran = cli("fuzz", "node.py", "-wecho", "--nodes=1", "--time=0", "--set=real_time=true")
    assert ran.status == 0 and "Checked: nothing." in ran.out


def test_a_step_in_which_a_node_also_sends_to_itself_does_not_send_nothing():
    program = echo_program("if body['type'] == 'echo': send(me, type='note')")
    session = opened(program, "echo", "ask c0 echo echo=1", nodes=1)
    before = session.world.nodes["n0"]
    session.execute("deliver m1")
    assert session.world.nodes["n0"].past.length == before.past.length + 2
    assert session.world.nodes["n0"].__note__(before) == ""


def test_one_interrupt_ends_the_shrinking_of_a_timed_run():
    session = opened(echo_program("body['echo'] = 'wrong'"), nodes=1)
    interrupts = [KeyboardInterrupt()]

    def interrupt_once(status):
        if "shrinking" in str(status) and interrupts:
            raise interrupts.pop()

    load = Load(time_limit=2)
    found = campaign.fuzz(session, Scope(), campaign.Budget(0), interrupt_once, load).violation
    assert not interrupts and found.property.name == "echoed" and not found.minimal
