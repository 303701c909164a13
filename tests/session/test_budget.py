"""A verdict arrives within a budget of work, or says that it is unknown."""

import pytest

from playground.catalog.catalog import load
from playground.session import schedule
from playground.session.budget import LOOKAHEAD_WORK, STEP_WORK, WorkBudget, estimate_step
from playground.session.verdicts import look_ahead, run_to_end
from playground.why import describe_no_failure, explain, explain_in_slices
from playground.why.replay import ReplayGivenUp
from tests.helpers import playback, played, with_workload
from tests.session.goals import judge_goals
from tests.why.explanations import lesson

COUNTER = '''
"""Counter: a client that counts its attempts, and so never repeats a state."""
from playground.protocol import *
from playground.protocol.replies import answers

class Begin(Input): pass
class Ping(Message): pass
class Pong(Message): pass
class Retry(Timer): pass
@answers(Begin)
class Done(Decision): pass

class Client(Role):
    thousands: int  # of attempts, after which it gives up; 0 is never
    attempts: int = 0
    done: bool = False

    @upon(Begin)
    @upon(Retry)
    def attempt(self):
        self.attempts += 1
        self.send(Ping(), to="s")
        if self.attempts != 1000 * self.thousands:
            self.set_timer(Retry())

    @upon(Pong)
    def finish(self, src):
        self.done = True
        self.cancel_timer(Retry())
        self.output(Done())

class Server(Role):
    @upon(Ping)
    def reply(self, src):
        self.send(Pong(), to=src)

def setup(thousands: int = 0):
    return [Client("c", thousands), Server("s")]

def model(nodes):
    return Model(crashes=2)

def workload(nodes):
    return [("c", Begin())]

@eventually()
def done(system):
    return all(client.done for client in system.all(Client))
'''

MOST_STEPS = LOOKAHEAD_WORK // STEP_WORK


@pytest.fixture
def counter(tmp_path):
    path = tmp_path / "counter.py"
    path.write_text(COUNTER)
    return str(path)


def after_workload(name, *lines):
    session = with_workload(load(name))
    for line in lines:
        session.execute(line)
    return session


def test_a_goal_that_the_lookahead_does_not_decide_is_unknown_and_stays_open(counter):
    session = played(counter, "ask c Begin", "crash s")
    assert sum(1 for _ in session.judge()) < MOST_STEPS + 10
    judgement = run_to_end(session.judge())
    assert judgement.statuses == {"done": "open"} and judgement.unknown == {"done"}


def test_the_banner_and_why_call_an_undecided_goal_unknown(counter):
    session = played(counter, "ask c Begin", "crash s", "recover s", "crash s")
    claim = "Unknown: whether the run will reach done"
    assert judge_goals(session)["done"].format_claim() == claim
    assert explain(session) is None and describe_no_failure(session, None) == f"{claim}."


def test_a_cycle_that_changes_no_node_is_no_livelock_if_the_budget_runs_out():
    session = lesson("hs_stuck")  # its only cycle is a client's retransmission
    run_to_end(session.judge_anew(LOOKAHEAD_WORK // 10))
    judgement = run_to_end(session.judge())
    assert judgement.statuses["answered"] == "open" and judgement.unknown == {"answered"}


def test_a_goal_that_the_lookahead_reaches_is_not_unknown(counter):
    judgement = run_to_end(played(counter, "ask c Begin").judge())
    assert judgement.statuses == {"done": "open"} and not judgement.unknown


def test_a_scenario_that_expects_a_block_beyond_the_budget_passes(counter):
    run = playback(f"""
        title = "Giving up"
        protocol = '{counter}'
        setup = {{ thousands = {MOST_STEPS // 1000 + 1} }}
        [[step]]
        say = "The server is down."
        do = ["ask c Begin", "crash s"]
        [end]
        done = "blocked"
    """)
    list(run.play())
    assert run.session.verdicts() == {"done": "open"}
    assert all(each.ok for each in run.end())
    assert run.session.verdicts() == {"done": "blocked"}


def test_a_growing_state_gets_fewer_steps_from_the_same_budget():
    state = after_workload("azure_stream", "crash en1", "crash en2").state
    work = 200_000
    future = run_to_end(look_ahead(state, load("azure_stream").properties, budget=WorkBudget(work)))
    assert future.is_undecided("answered")
    assert estimate_step(future.state) > 1.5 * estimate_step(state)
    assert future.state.step - state.step < 0.8 * work / estimate_step(state)


def test_what_a_share_spends_is_spent_of_the_whole_budget():
    state = played("paxos").state
    whole = WorkBudget(2 * estimate_step(state))
    half = whole.share(0.5)
    half.spend(state)
    assert half.is_spent and not whole.is_spent
    whole.spend(state)
    assert whole.is_spent


@pytest.mark.parametrize("name", ["ntp", "cristian"])
@pytest.mark.parametrize("fault", ["cut {c1} | {s}", "cut s>c1", "crash s"])
def test_retries_that_differ_only_in_their_time_are_a_block(name, fault):
    assert after_workload(name, fault).verdicts()["synchronized"] == "blocked"


def test_an_old_read_does_not_hide_that_a_leader_with_leases_is_blocked():
    requests = "ask p1 Confirm number=2", "ask p1 Submit command=Z"
    session = after_workload("raft_lease", "run live 30", "cut {p1} | {p2,p3}", *requests)
    assert session.world.nodes["p1"].asked
    assert session.verdicts()["committed"] == "blocked"


def test_a_large_cluster_whose_elections_outlast_the_budget_gets_a_verdict():
    lines = "ask p1 Submit command=A", "run live 5", "cut {p1,p2,p3,p4} | {p5,p6,p7,p8,p9}"
    assert played("raft", *lines, setup={"n": 9}).verdicts()["committed"] == "blocked"


def test_retries_that_pile_up_until_a_new_leader_is_named_leave_a_goal_open_and_known():
    judgement = run_to_end(after_workload("lock_service", "crash p1").judge())
    assert judgement.statuses["served"] == "open" and not judgement.unknown


def test_why_names_no_needed_faults_if_a_replay_without_one_was_given_up(counter):
    found = explain(played(counter, "ask c Begin", "crash c", "crash s"))
    assert found.verdict == "blocked"
    assert found.needed is None and found.limit == str(ReplayGivenUp())


def test_why_shows_progress_while_it_waits_for_the_verdict(counter):
    slices = explain_in_slices(played(counter, "ask c Begin", "crash s"))
    assert [next(slices) for _ in range(3)] == [1, 2, 3]


def test_the_fair_schedule_examines_a_message_behind_a_cut_fifo_link_once(monkeypatch):
    session = after_workload("primary_backup", "cut {p1} | {p2}")
    assert session.world.rules.model.fifo
    examined, examine = [], schedule.why_not_deliverable
    monkeypatch.setattr(
        schedule, "why_not_deliverable", lambda *call: examined.append(1) or examine(*call)
    )
    session.execute("run fifo 200")
    assert len(session.state.flights) > 20 and len(examined) <= session.state.keys
