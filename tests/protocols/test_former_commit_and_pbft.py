"""Users' subclasses of the roles of 2PC and PBFT keep working under the former names."""

import dataclasses
import inspect

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.exhaustive.coverage import list_attributes
from playground.core import begin
from playground.core.crash_bounds import role_members
from playground.protocol.function_parts import find_names
from protocols.byzantine import pbft, pbft_mac, pbft_tentative
from protocols.commit import two_phase_commit
from tests.helpers import make_stand_in

METHODS = {
    two_phase_commit.Coordinator: """begin() begin_with(src) collect(src,vote) give_up() answer(src)
        acknowledge(src) resend() recover() open() decide(outcome) announce(outcome) forget()
        outcome() concerned()""",
    two_phase_commit.Participant: """ask_to_begin() prepare_now() prepare(src) obey(src,outcome)
        inquire() testify(src) refuse() read_only() abort() overrule(outcome) lock(tx) recover()
        cast(first) validate() may_prepare_unasked() carry_out(outcome) finish(outcome)""",
    pbft.Client: """call(f,value) submit(m) seal(operation) retry() reply(src,v,t,result)
        believe(v,result)""",
    pbft.Orderer: """receive(src,m) is_genuine(m) remember(m) answer(client,t,result) is_new(m)
        watch() propose() pre_prepare(src,v,n,d,m) accept(proposal) prepare(src,v,n,d)
        commit(src,v,n,d) takes(src,v,n) fits(n) low() execute() apply(d,m) unexecuted()
        report(client,t,result) quorum() proposals() prepared(log) committed(p) stable(log)
        signers(log,said) primary(v) checkpoint(src,n,d) forget(proof) retransmit() fetch(src,n)
        catch_up(src,C,snapshot) restore(point,C,snapshot) give_up() change_view(v)
        view_change()""",
    pbft.Replica: """join(src,v) is_due(src,v) is_ahead(v) enter(v,proposals) leave_for(v)
        certificates() hear_change(src,v,C,P) begin_view() left_open(v,V) new_view(src,v,V,O)
        justified(src,v,V,O)""",
    pbft_mac.Replica: """hear_change(src,v,C,P,Q) confirm(src,of,change) witnesses(of,change)
        begin_view() choice(changes) backed(replicas) shared_checkpoint(changes)
        new_view(src,v,V,O) follow(offer) fetch(src,n) catch_up(src,C,snapshot) low()""",
    pbft_tentative.Client: "hear_early(src,v,t,result) hear(src,v,t,answer) enough()",
    pbft_tentative.Replica: "look_ahead() read(src,m) answer_reads() is_behind() commit(src,v,n,d)",
}

GLOBALS = {
    two_phase_commit: """Presume Phase State Record Log Request Prepare Vote Decision Ack Inquire
        Status VoteTimeout DecisionTimeout Resend OPENING REMEMBERED PRESUMED ENDED BALLOT Site""",
    pbft: """View Replies Snapshot NULL Operation Order Request PrePrepare Prepare Commit Reply
        Checkpoint Stable Prepared ViewChange Changes Proposals NewView Fetch State Retry Timeout
        Executed latest named digest_label lies_in honest _unambiguous _operation_label _numbers""",
}

FIELDS = {
    two_phase_commit.Coordinator: "pid participants presume log phase votes acks",
    two_phase_commit.Participant: """pid coordinator participants presume cooperative log state vote
        locked queue""",
    two_phase_commit.Site: """pid coordinator participants presume cooperative log state vote locked
        queue phase votes acks""",
    pbft.Client: "pid object replicas f patience v t pending replies",
    pbft.Replica: """pid replicas f object period patience version v changing log waiting executed
        state replies h C snapshots views failed changes""",
}


@pytest.mark.filterwarnings("ignore:Mine.* overrides")  # it might also be an unused helper
@pytest.mark.parametrize("role", METHODS)
def test_an_override_under_a_former_name_replaces_the_method_that_the_role_uses(role):
    called = find_names(method for _, method in list_attributes(role))
    for signature in METHODS[role].split():
        former, parameters = signature.removesuffix(")").split("(")
        method = getattr(role, former)
        assert ",".join([*inspect.signature(method).parameters][1:]) == parameters, former
        assert method.__name__ in {*called, *role.handlers.values(), "recover"}, former

        mine = type("Mine", (role,), {former: make_stand_in(method)})
        assert getattr(mine, method.__name__) is vars(mine)[former], former


@pytest.mark.parametrize("module", GLOBALS)
def test_every_former_name_of_the_module_can_be_imported(module):
    assert set(GLOBALS[module].split()) - set(vars(module)) == set()


@pytest.mark.parametrize("role", FIELDS)
def test_constructors_take_their_fields_in_the_former_order(role):
    positional = tuple(each.name for each in dataclasses.fields(role) if not each.kw_only)
    assert positional == tuple(FIELDS[role].split())


def test_the_roles_of_a_site_share_no_method_but_recovery():
    coordinator, participant = (
        {name for name, value in list_attributes(role) if hasattr(value, "__get__")}
        for role in two_phase_commit.Site.__bases__
    )
    assert {name for name in coordinator & participant if name[0] != "_"} == {"recover"}


def test_a_renamed_role_is_listed_once_and_bounds_crashes_under_its_former_name():
    protocol = load("byzantine/pbft")
    nodes = protocol.setup()
    world = begin(nodes, protocol.model(nodes))
    assert protocol.roles == (pbft.Client, pbft.BaseReplica, pbft.Replica)
    assert role_members(world, "orderer") == ("r0", "r1", "r2", "r3")
