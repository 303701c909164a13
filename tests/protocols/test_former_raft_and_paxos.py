"""Users' files that import and subclass Raft's and Paxos's roles under their former names."""

from inspect import signature

import pytest

from protocols.consensus import paxos
from protocols.replication import raft
from tests.helpers import make_stand_in

NAMES = {
    raft: """
        Term Entry State Members AddServer Transfer RemoveServer RequestVote Vote AppendEntries
        Appended Forward Heartbeat HeartbeatReply PreVote PreVoted TimeoutNow Beat ElectionTimeout
        Server Careful setup model quorums workload forgeries terms same_log validity no_gaps fresh
        one_leader_per_term log_matching leaders_have_it_all committed logs_by_slot two_leaders
    """,
    paxos: """
        Round Number Proposal NONE Prepare Promise PrepareRefused Accept Accepted AcceptRefused
        Decide Retry Backoff Learner Proposer Acceptor Process setup model quorums workload
        forgeries votes commands requests promises refusals late_refusals HONEST_DISKS successes
        settled ballot ballots duel split_votes chosen_unknown agreement validity only_chosen
        irrevocable one_value_per_ballot promises_kept safe_to_command allows dynamic_uniformity
        chosen decided rounds
    """,
}

METHODS = {
    raft.Server: """
        start() recover() wait() patience() log_end() term_at(index) last() members() others()
        is_majority(servers) see(term) time_out() may_campaign() campaign() begin_term()
        vote(src,term,last_term,last_index) count(src,term,granted) win() submit(command)
        take(src,command) serve() write(commands) replicate() replicate_to(pid)
        append(src,term,prev_index,prev_term,entries,commit) follow(leader)
        store(prev_index,entries) advance(src,term,success,match) commit_what_many_have()
        is_stored(index) commit(index) confirm(number) confirm_leader(src,term,read)
        hear(src,term,read) answer(number) transfer(to) hand_over() take_over(src,term) add(server)
        remove(server) change(servers) may_change() is_changing() leave()
    """,
    raft.Careful: """
        time_out() hears_leader() pre_vote(src,term,last_term,last_index)
        count_pre_vote(src,term,granted) stand() follow(leader) advance(src,term,success,match)
    """,
    paxos.Learner: """
        learn(src,value)
    """,
    paxos.Proposer: """
        propose(value) lead() command(src,n,accepted) suitable_value() succeed(src,n,value)
        give_up(src,n,seen) back_off(timeouts) retry()
    """,
    paxos.Acceptor: """
        promise(src,n) accept(src,n,value)
    """,
}


@pytest.mark.parametrize("module", NAMES, ids=["raft", "paxos"])
def test_every_former_name_can_be_imported(module):
    assert set(NAMES[module].split()) - set(vars(module)) == set()


@pytest.mark.filterwarnings("ignore:Mine.* overrides")  # it might also be an unused helper
@pytest.mark.parametrize("role", METHODS)
def test_every_former_method_keeps_its_parameters_and_can_be_overridden(role):
    for declaration in METHODS[role].split():
        name = declaration.partition("(")[0]
        method = getattr(role, name)
        assert f"{name}({','.join([*signature(method).parameters][1:])})" == declaration
        subclass = type("Mine", (role,), {name: make_stand_in(method)})
        assert getattr(subclass, method.__name__)(None) == "overridden"


def test_constructors_keep_the_order_of_their_parameters():
    server = "pid founders noop term voted_for log state leader commit_index votes next_index"
    server += " match_index waiting reads heir"
    proposer = "pid acceptors learners timeout learned round value n phase promises accepts backoff"
    assert " ".join(signature(raft.Server).parameters) == server
    assert " ".join(signature(raft.Careful).parameters) == f"{server} heard answered"
    assert " ".join(signature(paxos.Proposer).parameters) == proposer
