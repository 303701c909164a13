"""The story of a run: its requests, its faults, and the reasons that its protocol states."""

import re

import pytest

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.why import answer_why
from tests.why.explanations import lesson, play, read

ELECTED = "ask p1 Submit command=A; fire p1 ElectionTimeout; run live 30"
OVERWRITTEN = (
    f"{ELECTED}; cut {{p1}} | {{p2,p3}}; ask p1 Submit command=C; run live 60; heal; finish"
)
SPLIT = "ask c1 Call f=write value=A; run live 1; cut {c1,r0,r1} | {r2,r3}; run live 4"
HEADING = "What happened, and why:"

ECHO = '''"""A client that asks a server once."""
from playground.protocol import *

class Go(Input): pass
class Ping(Message): pass
class Pong(Message): pass

@answers(Go)
class Done(Output): pass

class Node(Role):
    busy: bool = False

    @upon(Go)
    def go(self):
        self.busy = True
        self.explain(t"asks once")
        self.send(Ping(), to="s")

    @upon(Ping)
    def ping(self, src):
        self.send(Pong(), to=src)

    @upon(Pong)
    def pong(self, src):
        self.busy = False
        self.output(Done())

def setup():
    return [Node("c"), Node("s")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("c", Go())]

@always()
def fine(system):
    return True
'''


def read_story(name, script):
    return read(play(name, script)).splitlines()


def find(lines, pattern):
    return next(place for place, line in enumerate(lines) if re.search(pattern, line))


def test_a_lost_command_comes_before_the_verdict_and_its_overwrite_is_quoted():
    lines = read_story("raft", OVERWRITTEN)
    assert lines[0] == "p1's Submit A: committed in slot 2."
    [step] = re.fullmatch(r"p1's Submit C \(event 34\): lost at event (\d+)\.", lines[1]).groups()
    order = ["partitioned", "p2 wins", "meanwhile, p1 .*C", "heals", rf"{step}  p1 overwrites .*C"]
    places = [find(lines, pattern) for pattern in order]
    assert places == sorted(places)
    assert lines[-1] == "No property is violated, and no goal is blocked."


def test_no_verdict_is_green_beside_a_lost_command():
    rows = run_to_end(answer_why(play("raft", OVERWRITTEN))).rows()
    assert {tag for _, tag in rows[-1].text} == {""}


def test_a_command_that_was_only_in_memory_is_lost_in_the_crash():
    lines = read_story("raft", "ask p2 Submit command=B; crash p2")
    assert lines[0] == "p2's Submit B: lost at event 2."
    assert "    2  p2's Submit B is lost: it was only in p2's memory" in lines


@pytest.mark.parametrize("ending", ["", "; heal; finish"])
def test_a_split_of_pbft_names_the_quorum(ending):
    lines = read_story("pbft", SPLIT + ending)
    assert find(lines, r"r[01] has \d of the 3 .*quorum")


def test_the_end_of_a_long_run_is_told_although_many_reasons_precede_it():
    commands = "ask p2 Submit command=B; ask p3 Submit command=C; cut {p2} | {p1,p3}; run live 60"
    session = play("raft", f"{commands}; heal; finish")
    [leader] = (node for node in session.world.nodes.values() if node.state == "leader")
    lines = read(session).splitlines()
    assert find(lines, f"{leader.pid} wins term {leader.term} ") < find(lines, "commits B")
    assert len(lines) <= 15


def test_a_layer_speaks():
    commands = "leader * p1; ask p1 Propose value=A; crash p3; finish"
    assert find(read_story("omega_consensus", commands), "p1 announces A")


def test_a_known_bug_has_its_decisive_event_instead():
    answer = read(lesson("rf_figure8"))
    assert "The decisive event" in answer and HEADING not in answer


def test_a_wait_that_would_end_by_itself_is_not_put_down_to_the_fault():
    lines = read_story("paxos", "ask p1 Propose value=A; crash a3; recover a3; finish")
    assert not any("meanwhile" in line for line in lines)


def test_a_lasting_wait_has_the_tally_at_which_it_would_stop():
    lines = read_story(
        "paxos", "ask p1 Propose value=A; cut {p1,a1} | {p2,a2,a3}; run live 2; heal"
    )
    assert find(lines, "p1 has 1 of the 2 promises")


def test_an_answer_after_a_forgery_is_not_credited_to_its_request():
    commands = "ask p1 Submit command=A; fire p1 ElectionTimeout; run live 30; "
    commands += "ask p2 Submit command=B; drop Forward p2>p1; forge Forward p2>p1 command=B; finish"
    lines = read_story("raft", commands)
    assert "the forgery of event 35 has the same command" in lines[find(lines, "p2's Submit B")]


def test_a_forgery_is_not_tied_to_an_unrelated_answer():
    lines = read_story("abd_atomic", "ask w1 Write value=A; forge Query r1>S3 r=(1, 1); finish")
    assert lines[0] == "w1's Write A: written."


def test_the_answer_of_another_node_is_not_taken_for_that_of_the_one_asked():
    lines = read_story("two_phase_commit", "ask c Begin; crash p2; recover p2")
    assert lines[0].startswith("c's Begin: decided abort at another node, but not at c")


def test_a_wait_that_is_yet_to_come_is_not_stated_as_present():
    lines = read_story("two_phase_commit", "ask c Begin; crash c")
    assert "Who waits for what, if the run goes on live:" in lines


def test_the_forecast_has_the_retransmission_that_makes_up_for_a_loss():
    lines = read_story("paxos", "ask p1 Propose value=A; drop Prepare p1>a1; drop Prepare p1>a2")
    assert find(lines, "goes on live:$") < find(lines, "p1 resends Prepare")


def test_a_recovery_without_the_disk_has_one_row():
    answer = read(play("paxos", "ask p1 Propose value=A; crash a1; recover a1 amnesia; finish"))
    assert answer.count("a1 recovers without its disk") == 1


def test_an_answer_that_a_fault_has_changed_is_named():
    lines = read_story("two_phase_commit", "ask c Begin; drop Prepare c>p1; finish")
    assert lines[0] == "c's Begin: decided abort."
    assert lines[-2] == "Without the fault, the answer to c's Begin would be: decided commit."


def test_a_slot_that_only_a_replay_has_is_not_mentioned():
    assert "Without" not in read(play("raft", f"{ELECTED}; crash p1; run live 30; recover p1"))


def test_no_fault_is_called_idle_beside_a_pending_request():
    assert "has its answer" not in read(play("abd_atomic", "ask w1 Write value=A; crash r1"))
    assert "has its answer" in read(play("abd_atomic", "ask w1 Write value=A; finish; crash r1"))


def test_a_held_message_gets_no_forecast():
    answer = read(play("abd_atomic", "ask w1 Write value=A; hold W w1>*; crash r1"))
    assert "goes on live" not in answer and "w1 has 0 of the 2" in answer


def test_a_request_whose_only_message_is_lost_is_told_from_the_records(tmp_path):
    (path := tmp_path / "echo.py").write_text(ECHO)
    session = Session(load(str(path)))
    session.execute("ask c Go")
    session.execute("drop Ping c>s")
    assert read(session).splitlines() == [
        "c's Go: no answer.",
        HEADING,
        "    1  c asks once",
        "    2  Ping from c to s is lost, and no equal Ping has reached s",
        "Without the fault, the answer to c's Go would be: done.",
        "No property is violated, and no goal is blocked.",
    ]


def test_a_failure_of_a_protocol_without_reasons_has_the_same_rows():
    lines = read_story(
        "central_mutex", "ask c1 Enter; ask c2 Enter; run live 3; crash s; recover s"
    )
    assert lines[1:4] == [
        "What happened:",
        "    6  s crashes",
        "    7  s recovers in its initial state: it keeps nothing on disk",
    ]


def test_a_run_without_faults_is_told_if_a_request_has_no_answer():
    lines = read_story("paxos", "ask p1 Propose value=A; run fifo 5")
    assert lines[:2] == [
        "p1's Propose A: no answer yet. If the run goes on live: decided A.",
        HEADING,
    ]


def test_a_message_that_another_node_receives_is_not_said_to_miss_its_sender():
    lines = read_story("links", "ask p1 Transmit to=p2 body=a; duplicate m1; finish")
    assert "but not at" not in lines[0]


def test_a_livelock_that_faults_cause_has_the_nodes_reasons():
    lines = read_story("paxos_commit", "ask p1 Begin; run live 2; crash a1; crash a2; finish")
    assert HEADING in lines and find(lines, "1 of the 2 promises")


def test_no_partition_is_said_to_last_after_it_has_healed():
    commands = "ask c Command value=ATTACK; tick; cut {l3} | {c,l1,l2}; run live 20; heal; finish"
    answer = read(play("om", commands))
    assert "is violated" in answer and "still cut" not in answer


def test_an_answer_that_reads_the_same_is_not_offered_as_another():
    assert "would be" not in read(play("group_membership", "ask p4 Join; crash p1; finish"))


def test_a_run_is_not_called_finished_while_a_goal_is_open():
    answer = read(play("sm", "ask c Command value=ATTACK; tick; run fifo 2; crash l2; finish"))
    assert "has its answer" not in answer


def test_a_partition_that_discards_messages_says_which():
    lines = read_story("rowaa", "ask c1 Write value=B; cut {S3} | {c1,c2,S1,S2}; heal; finish")
    assert find(lines, "the partition loses WriteAll to S3") < find(lines, "presumes S3 crashed")


def test_a_suspicion_that_is_yet_to_come_is_forecast_although_heartbeats_never_end():
    lines = read_story("fixed_timeout", "crash p3")
    assert find(lines, "goes on live:$") < find(lines, "suspects p3")


def test_a_node_whose_whole_state_is_on_disk_is_not_said_to_lose_any():
    lines = read_story("abd_regular", "ask w1 Write value=A; crash S1; recover S1")
    assert find(lines, "S1 recovers with all its state, which is on disk")


PROPOSALS = "; ".join(f"ask v{n} Propose value={value}" for n, value in enumerate("ABCD", 1))


def test_another_node_s_decision_does_not_date_an_answer():
    lines = read_story("tendermint", f"{PROPOSALS}; run live 19; crash v4; finish")
    assert "v4's Propose D: decided A at another node, but not at v4." in lines
    assert not any("v2's" in line and "before the first fault" in line for line in lines)


def test_a_node_that_is_about_to_learn_the_decision_is_said_to():
    lines = read_story("two_phase_commit", "ask c Begin; crash p2; recover p2")
    assert lines[0].endswith("not at c yet. If the run goes on live, c gets an answer too.")


def test_a_partial_heal_is_called_one():
    lines = read_story("reliable_broadcast", "cut {p1} | {p2} | {p3}; heal p1>p2; heal")
    assert find(lines, "heals in part") < find(lines, "heals; no message was waiting")


def test_a_traitor_is_not_among_the_nodes_with_the_same_results():
    answer = read(play("tendermint", f"{PROPOSALS}; corrupt v1 silent; finish"))
    assert "the loyal nodes would get the same results" in answer


def test_a_crash_point_is_told_where_it_is_reached():
    answer = read(lesson("rb_relay_first"))
    assert "    2  p1 crashes in the middle of an event, as set at event 1" in answer


def test_a_wait_that_outlasts_a_repair_is_not_put_down_to_the_fault():
    commands = "ask A Start plan=dawn; finish; cut {A} | {B}; crash B; recover B; heal"
    answer = read(play("two_generals", commands))
    assert "B lacks message 3" in answer and "meanwhile" not in answer


def test_a_first_election_is_no_change_of_leader():
    assert "becomes" not in read(play("ring_lcr", "ask p1 Elect; duplicate m1; finish"))


def test_a_forecast_repeats_a_rule_that_only_the_time_before_the_fault_has_seen():
    commands = "leader * p1; ask p1 Submit command=A; finish; crash p2; ask p1 Submit command=B"
    lines = read_story("multi_paxos", commands)
    assert find(lines, "goes on live:$") < find(lines, "decides B .* p1 and p3, a majority")
