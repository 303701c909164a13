"""What `why` says of a run beside its replay without a fault."""

from __future__ import annotations

import pytest

from playground.catalog.catalog import names
from playground.session.verdicts import run_to_end
from playground.why import explain_survival
from playground.why.survival.wording import list_sentences
from tests.sweeps import sweep
from tests.why.first_faults import (
    VERBS,
    list_fates,
    open_protocol,
    play,
    play_first_fault,
    read_answer,
)

SAME = "The run has the same outputs as a replay without this fault"
DIFFERS = "The run differs from a replay without this fault: "
ABORT = "c, p1, p2 and p3 decide abort instead of commit"


def compare(name, lines):
    """Return the sentences about the replay without the first fault."""
    first, *_ = list_fates(play(name, *lines.split("; ")))
    return list_sentences(first)[1:]


@pytest.mark.parametrize(
    ("name", "lines", "sentence"),
    [
        ("paxos", "drop m1; finish", f"{SAME}, such as a1's Decided A."),
        ("two_phase_commit", "drop m1; finish", f"{DIFFERS}{ABORT}, after c's VoteTimeout timer."),
        (
            "two_phase_commit",
            "duplicate m1; finish",
            f"{DIFFERS}p1 votes yes twice instead of once; the other outputs are the same.",
        ),
        (
            "pbft",
            "drop m1; run live 60",
            f"{SAME}, but r0 executes #1 write A by c1 only after c1's Retry timer.",
        ),
        (
            "pbft",
            "cut {r2} | {c1,r0,r1,r3}; run live 60",
            f"{DIFFERS}r2 does not execute #1 write A by c1; the other outputs are the same.",
        ),
        (
            "ricart_agrawala",
            "run live 2; crash p2; run live 9; recover p2; run live 9",
            f"{DIFFERS}p2 does not output Entered, or anything after it.",
        ),
    ],
)
def test_the_outputs_are_compared(name, lines, sentence):
    assert compare(name, lines)[0] == sentence


@pytest.mark.parametrize(
    "lines",
    [
        "crash p1; run live 6; recover p1; run live 40",
        "cut {p1} | {c,p2,p3}; run live 6; heal; run live 40",
        "drop m1; run live 6; crash p3; recover p3; run live 40",
    ],
)
def test_a_replay_lacks_the_timeout_that_only_the_fault_has_caused(lines):
    assert compare("two_phase_commit", lines)[0].startswith(DIFFERS + ABORT)


def test_a_replay_keeps_the_timeout_that_the_user_has_fired():
    [sentence] = compare("two_phase_commit", "drop m1; fire c VoteTimeout; run live 40")
    assert "(but with the timeout at event 3)" in sentence and "instead of commit" not in sentence


@pytest.mark.parametrize(
    "fault", ["crash p1; run live 20", "cut {p3} | {p1,p2}; run live 30; heal; run live 60"]
)
def test_a_replay_lacks_the_election_even_if_a_request_follows(fault):
    lines = f"run live 40; {fault}; ask p2 Submit command=C; run live 30"
    assert "commit #4 no-op and #5 C instead of #4 C" in compare("raft", lines)[0]


def test_a_forecast_in_a_partition_says_that_it_lasts():
    answer = read_answer(play("om", "cut {l1} | {c,l2,l3}"))
    assert "If the run goes on live without healing, it violates Agreement." in answer


def test_a_forecast_is_called_one_and_changes_no_outcome():
    [fate] = list_fates(play("two_phase_commit", "drop m1"))
    assert list_sentences(fate)[1].startswith("If the run goes on live, it differs")
    assert fate.outcome == "too early"


def test_a_crashed_node_is_left_out_in_so_many_words():
    assert "gives the running nodes the same outputs" in compare("paxos", "crash a1; finish")[0]


def test_faults_that_hide_each_other_are_compared_together():
    answer = read_answer(play("two_phase_commit", "drop m1", "drop m2", "run live 40"))
    assert answer[-1].startswith(f"The run differs from a replay without any fault: {ABORT}")


def test_an_edited_order_is_said_to_be_relayed():
    assert compare("om", "edit m1 value=RETREAT; finish")[1:] == [
        "Only with the fault does l1 send Order RETREAT · path c>l1 to l2 and l3.",
        'In the end, l1\'s "heard" for (c) is RETREAT instead of ATTACK.',
    ]


def test_equal_outputs_do_not_hide_the_damage():
    same, traces = compare("central_mutex", "duplicate m1; finish")
    assert same.startswith(SAME)
    assert traces == 'In the end, s\'s "inside" is c1 instead of none.'


def test_a_rejected_edit_still_costs_the_original():
    [fate] = list_fates(play("pbft", "deliver m1", "edit m2 n=2", "run live 60"))
    assert fate.outcome == "rejected" and [*fate.comparison.differences] == ["r1"]


def test_clocks_run_until_the_timers_have_had_their_turn():
    session = play("heartbeat", "run live 8")
    while not session.state.flights:
        session.say("run live 1")
    session.say(f"drop {session.state.in_flight()[0].name}")
    answer = read_answer(session)
    assert answer[1] == "If the run goes on live, it violates Strong Accuracy."
    assert "outputs Suspect p1, after its Check timer" in answer[-1]


def test_timers_that_are_due_at_one_time_make_no_difference():
    [sentence] = compare("heartbeat", "drop m1; run live 12")
    assert sentence.endswith("in the same state as a replay without this fault.")


def list_outputs_by_node(session):
    session.say("run live 300")
    told = [each for event in session.past() for each in event.told]
    told.sort(key=lambda each: type(each[1]).__name__)
    return {pid: [output for node, output in told if node == pid] for pid in session.world.nodes}


@pytest.mark.parametrize("name", sweep(names(), also="two_phase_commit azure_stream gossip"))
def test_the_differences_are_those_from_a_fresh_session(name):
    if open_protocol(name).world.time:
        pytest.skip("the two sessions would end at different times")
    for verb in VERBS:
        session = play_first_fault(name, verb, "run live 5")
        fates = run_to_end(explain_survival(session)).fates if session else []
        if not fates or fates[0].comparison is None:
            continue
        ours = list_outputs_by_node(session)
        theirs = list_outputs_by_node(open_protocol(name))
        loyal = ours.keys() - session.world.corrupt
        differing = {pid for pid in loyal if ours[pid] != theirs[pid]}
        assert fates[0].comparison.differences.keys() == differing, verb


def test_many_faults_are_only_left_out_together():
    session = play("ic_from_bg", *(f"drop m{number}" for number in range(1, 10)))
    replays = [line for line in read_answer(session) if "a replay" in line]
    assert len(replays) == 1 and "without any fault" in replays[0]


def test_a_replay_without_one_partition_still_heals_the_next():
    cut = "cut {p1} | {c,p2,p3}"
    [sentence] = compare("two_phase_commit", f"{cut}; heal; run live 2; {cut}; heal; run live 40")
    assert sentence.startswith(SAME)


def test_a_replay_that_delivers_ahead_of_the_next_crash_says_so():
    lines = "crash p1; recover p1; crash p1; recover p1; run live 40"
    assert "in which the missed messages arrive at once" in compare("two_phase_commit", lines)[0]
