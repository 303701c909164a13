"""A user's own member keeps its meaning although the included role has, or had, one of its name."""

import pickle
import warnings
from dataclasses import fields
from inspect import getattr_static, signature
from typing import Annotated

import pytest

from playground.catalog.catalog import load
from playground.catalog.modules import import_file
from playground.checking.model_checker.properties.view import track_reads, watch_role
from playground.protocol import Instant, Message, Output, stable, upon
from playground.protocol.aliases.history import read_history
from playground.protocol.aliases.linking import _IS_OWN
from playground.protocol.events import Emit, Send, Write
from playground.protocol.execution import reset_volatile, run_handler
from playground.protocol.logs import Submit
from playground.session.playback.save import script_lines
from protocols.commit import two_phase_commit
from protocols.consensus import paxos
from protocols.coordination import bully
from protocols.leases import fencing, lease_service
from protocols.replication import raft
from protocols.substrate import chord
from tests import releases
from tests.helpers import with_workload
from tests.sweeps import is_core, slow_unless

INCLUDED = {
    f"{role.__module__.removeprefix('protocols.')}.{role.__name__}": role
    for role in releases.list_roles().values()
    if role.__module__.startswith("protocols.")
    and not role.__module__.endswith(("_wrong", "_traitor"))
}


class Ping(Message):
    pass


class Noted(Output):
    text: str


def override(method):
    """Mark a method as `typing.override` does, which Python 3.11 lacks."""
    method.__override__ = True
    return method


def handle(node, event, *arguments):
    """Return the node after the event, the messages that it sent, and its notes."""
    node, effects = run_handler(node, node.handlers[event], arguments)
    sent = [type(e.message).__name__ for e in effects if isinstance(e, Send)]
    outputs = [e.output for e in effects if isinstance(e, Emit)]
    return node, sent, [output.text for output in outputs if isinstance(output, Noted)]


def elect(role):
    node, _, notes = handle(role("p1", frozenset({"p1"}), True), raft.ElectionTimeout)
    return node.state, notes


def test_a_handler_of_another_event_leaves_the_rule_in_place():
    class Pinged(raft.Server):
        @upon(Ping)
        def on_heartbeat(self, src):
            self.output(Noted("ping"))

    class Later(Pinged):
        pass

    node = Later("p1", frozenset({"p1", "p2"}), True)
    assert handle(node, Ping, "p2")[1:] == ([], ["ping"])
    assert handle(node, raft.Heartbeat, "p2", 0, 1)[1:] == (["HeartbeatReply"], [])


def test_a_helper_beside_an_override_of_the_former_name_stays_a_helper_in_subclasses():
    class Announcing(raft.Server):
        def win(self):
            super().win()
            self.become_leader()

        def become_leader(self):
            self.output(Noted("helper"))

    class Louder(Announcing):
        def become_leader(self):
            super().become_leader()
            self.output(Noted("louder"))

    class Earlier(Announcing):
        def win(self):
            self.output(Noted("earlier"))
            super().win()

    assert elect(Announcing) == ("leader", ["helper"])
    assert elect(Louder) == ("leader", ["helper", "louder"])
    assert elect(Earlier) == ("leader", ["earlier", "helper"])


def test_a_wrapper_of_the_former_name_in_a_mixin_does_not_call_itself():
    class Mixin:
        def start_election(self):
            self.output(Noted("wrapper"))
            self.campaign()

    class Mixed(Mixin, raft.Server):
        @upon(Ping)
        def ping(self, src):
            self.start_election()

    assert elect(Mixed) == ("leader", [])
    node, _, notes = handle(Mixed("p1", frozenset({"p1"}), True), Ping, "p2")
    assert (node.state, notes) == ("leader", ["wrapper"])


def test_a_handler_that_wraps_the_former_one_runs_only_for_its_own_event():
    class Counting(two_phase_commit.Coordinator):
        @upon(two_phase_commit.Vote)
        def on_vote(self, src, vote):
            self.output(Noted(vote))
            self.collect(src, vote)

    node = Counting("c", ("p1",), "nothing")
    assert handle(node, two_phase_commit.Vote, "p1", "yes")[1:] == (["Decision"], ["yes"])
    assert handle(node, two_phase_commit.Request, "p1")[1:] == (["Decision"], [])


def test_a_helper_with_other_parameters_does_not_replace_an_added_method():
    class Logging(raft.Server):
        def commit(self, index):
            super().commit(index)
            self.after_commit(index)

        def after_commit(self, index):
            self.output(Noted(f"slot {index}"))

    assert elect(Logging) == ("leader", ["slot 1"])


def test_each_caller_gets_its_method_while_a_search_tracks_reads():
    class Shifted(raft.Server):
        def last_log_index(self):
            return self.log_end() + 100

    node = Shifted("p1", frozenset({"p1"}), True)
    with track_reads():
        watch_role(Shifted)
        assert (node.last_log_index(), node.last()) == (100, (0, 0))


def test_reads_are_tracked_through_a_roles_own_attribute_hook():
    class Hooked(raft.Server):
        def __getattribute__(self, name):
            return "mine" if name == "secret" else super().__getattribute__(name)

    node = Hooked("p1", frozenset({"p1"}), True)
    with track_reads() as read:
        watch_role(Hooked)
        assert (node.secret, node.state) == ("mine", "follower")
    assert read == {(Hooked, "state")} and node.secret == "mine"
    assert raft.Server.__getattribute__ is object.__getattribute__


@pytest.mark.parametrize("name", ["is_paused", "last_log_index", "count", "win", "restart_timer"])
def test_a_field_with_the_name_of_a_method_is_the_users_own(name):
    @upon(Ping)
    def ping(self, src):
        setattr(self, name, getattr(self, name) + 1)

    role = type("Counting", (raft.Server,), {"__annotations__": {name: int}, name: 0, "ping": ping})
    node, _, _ = handle(role("p1", frozenset({"p1"}), True), Ping, "p2")
    node, _, _ = handle(node, raft.ElectionTimeout)
    assert (node.state, getattr(node, name), getattr(reset_volatile(node), name)) == (
        "leader",
        1,
        0,
    )


def test_a_field_without_a_default_stays_a_constant():
    class Limited(raft.Server):
        count: int
        is_paused: bool

    node = Limited("p1", frozenset({"p1"}), True, count=2, is_paused=True)
    assert (reset_volatile(node).count, reset_volatile(node).is_paused) == (2, True)
    assert handle(node, raft.ElectionTimeout)[0].state == "leader"


class Bully(bully.Process):
    unanswered: int = stable(0)

    @upon(Ping)
    def ping(self, src):
        self.unanswered += 1


def test_a_field_and_the_inherited_one_of_its_name_are_two_variables():
    plain = bully.setup()[0]
    given = {f.name: getattr(plain, f.name) for f in fields(plain) if f.name != "unanswered"}
    node, effects = run_handler(Bully(**given), "ping", ["p2"])
    assert effects == [Write({"unanswered": 1})]
    call = plain.handlers[bully.Elect]
    (node, effects), (plain, expected) = (
        run_handler(n, call, (), Instant(0)) for n in (node, plain)
    )
    assert effects == expected and node._inherited_unanswered == plain.unanswered != {}
    assert pickle.loads(pickle.dumps(node)) == node
    with track_reads() as read:
        watch_role(Bully)
        assert node.unanswered == reset_volatile(node).unanswered == 1
    assert (Bully, "unanswered") in read and not reset_volatile(node)._inherited_unanswered


def test_a_field_that_is_declared_again_overrides_only_if_the_class_leaves_it_alone():
    with pytest.warns(UserWarning, match=r"Eager\.backoff overrides .* Annotated"):

        class Eager(paxos.Proposer):
            backoff: bool = True

    class Marked(paxos.Proposer):
        backoff: Annotated[bool, override] = True

    with pytest.warns(UserWarning, match=r"Busy\.reading is taken as your own"):

        class Busy(fencing.Client):
            reading: bool = False

            def recover(self):
                self.reading = True

    assert Eager.names() == Marked.names() == paxos.Proposer.names()
    node, _ = run_handler(Busy("c", "g", "s", Instant(1), 0, Instant(1)), "recover", ())
    assert node.reading and not node.busy()


def test_a_helper_with_a_former_name_and_other_parameters_replaces_nothing():
    class Logging(raft.Server):
        def write(self, text):
            self.output(Noted(text))

        def count(self):
            return len(self.log)

        @upon(Ping)
        def wait(self, src):
            self.write(f"{self.count()} entries")

    class Later(Logging):
        def append_commands(self, commands):
            super().append_commands(commands)
            self.write("appended")

    node, _, notes = handle(Later("p1", frozenset({"p1"}), True), raft.ElectionTimeout)
    assert (node.state, notes) == ("leader", ["appended"])
    assert handle(node, Ping, "p2")[1:] == ([], ["1 entries"])


def test_a_helper_with_a_former_name_beside_a_use_of_the_new_one_stays_a_helper():
    class Announcing(raft.Server):
        def become_leader(self):
            super().become_leader()
            self.win()

        def win(self):
            self.output(Noted("won"))

    assert elect(Announcing) == ("leader", ["won"])


def test_a_mixins_helper_that_only_the_role_calls_stays_a_helper():
    class Mixin:
        def write(self, text):
            self.output(Noted(text))

    class Mixed(Mixin, raft.Server):
        @upon(Ping)
        def ping(self, src):
            self.write(src)

    assert elect(Mixed) == ("leader", [])
    assert handle(Mixed("p1", frozenset({"p1"}), True), Ping, "p2")[2] == ["p2"]


def test_a_mixin_after_the_included_role_keeps_its_helpers():
    class Mixin:
        def count(self):
            return 1

        def is_paused(self, pid):
            return pid

    class Mixed(raft.Server, Mixin):
        pass

    node = Mixed("p1", frozenset({"p1"}), True)
    assert (node.count(), node.is_paused("p2"), elect(Mixed)) == (1, "p2", ("leader", []))


@pytest.mark.parametrize("name", ["become_leader", "win"])
def test_a_method_that_fits_both_readings_overrides_with_one_warning(name):
    def define(mark):
        return type("Modest", (raft.Server,), {name: mark(lambda self: self.output(Noted("no")))})

    with pytest.warns(UserWarning, match=f"Modest.{name} overrides .* rename .* @override") as seen:
        first, again = define(lambda method: method), define(lambda method: method)
    later = type("Later", (first,), {name: lambda self: None})
    assert [warning.filename for warning in seen] == [__file__]
    assert elect(first) == elect(again) == elect(define(override)) == ("candidate", ["no"])
    assert elect(later) == ("candidate", [])


def test_a_helper_that_the_last_release_refused_is_the_users_own_with_a_warning():
    def define(mark):
        class Unclear(raft.Server):
            @upon(Submit)
            def note(self, command):
                self.after_commit()

            @mark
            def after_commit(self):
                self.output(Noted("committed"))

        return Unclear

    with pytest.warns(UserWarning, match=r"Unclear\.after_commit is taken as your own"):
        assert elect(define(lambda method: method)) == ("leader", [])
    assert elect(define(override)) == ("leader", ["committed"])


def test_an_override_that_calls_the_rule_gets_no_warning():
    class Proud(raft.Server):
        def become_leader(self):
            raft.Server.become_leader(self)
            self.output(Noted("elected"))

    assert elect(Proud) == ("leader", ["elected"])


def test_the_first_release_s_methods_of_the_lease_protocols_still_override():
    class Quiet(fencing.Client):
        @override
        def write(self):
            self.output(Noted("quiet"))

    class Sure(lease_service.Holder):
        def owns(self):
            return True

    assert handle(Quiet("c", "g", "s", Instant(1), 0, Instant(1)), fencing.Act)[2] == ["quiet"]
    _, effects = run_handler(
        Sure("h", "g", Instant(1), 0, Instant(1), False), "ask", (), clock=Instant(0)
    )
    assert [type(e.message) for e in effects if isinstance(e, Send)] == [lease_service.Renew]


def call_as_included(target, name):
    return eval(f"target.{name}", {"__name__": "protocols.any", "target": target})


def is_core_module(name):
    return is_core(name.rpartition(".")[2].removeprefix("_").removesuffix("_basic"))


@pytest.mark.parametrize(
    "role",
    [
        slow_unless(is_core_module(role.__module__), role, id=name)
        for name, role in INCLUDED.items()
    ],
)
def test_every_gained_or_former_name_is_free_for_a_handler_and_can_be_overridden(role):
    _, names = read_history(type("Plain", (role,), {}))
    methods = {name for name in names if name not in role.names()}
    for name in methods - {"choose", "original", "restart_timer"}:  # a handler may not take those
        own = type("Own", (role,), {name: (handler := upon(Ping)(lambda self, src: None))})
        assert getattr(own, own.handlers[Ping]) is handler
        assert all(
            getattr(own, own.handlers[e]) is getattr(role, n) for e, n in role.handlers.items()
        )
        current = names[name].twin if names[name].is_former else name
        assert call_as_included(own, current) is getattr(role, current)
        if isinstance(getattr(role, name), str):  # no method can override a constant
            continue

        def method(*_):
            pass

        method.__signature__ = signature(getattr(role, name))
        with warnings.catch_warnings(action="ignore"):
            assert call_as_included(type("Override", (role,), {name: method}), current) is method
    for name in names.keys() - methods:
        own = type("Own", (role,), {name: (handler := upon(Ping)(lambda self, src: None))})
        assert getattr(own, name) is handler and name not in own.names()
        assert getattr_static(own, name) is not handler and f"_inherited_{name}" in own.names()


@pytest.mark.parametrize("member", ["own text", lambda self: "own method"])
def test_a_member_may_have_the_name_of_a_gained_constant(member):
    own = type("Own", (chord.Node,), {"_why_named": member})
    assert own._why_named is member
    assert call_as_included(own, "_why_named") == chord.Node._why_named


CROWDED = """
from {module} import *
from {module} import {role} as Base, setup as plain
from dataclasses import fields
from functools import wraps

names = {names}
body = {{"__annotations__": dict.fromkeys(names, bytes), **dict.fromkeys(names, b"own")}}
Crowded = type("Crowded", (Base,), body)

@wraps(plain)
def setup(**options):
    def convert(node):
        given = {{f.name: getattr(node, f.name) for f in fields(node) if f.init}}
        return Crowded(**{{"_inherited_" * (k in names) + k: v for k, v in given.items()}})

    return [convert(node) if type(node) is Base else node for node in plain(**options)]
"""


@pytest.mark.parametrize(
    "name",
    [
        "available.dynamo.Client",
        "byzantine._pbft_basic.Replica",
        "commit.paxos_commit.Leader",
        "commit.two_phase_commit.Coordinator",
        "consensus.paxos.Proposer",
        "groups.group_membership.Member",
        "leases.fencing.Client",
        "replication.multi_paxos.Server",
        "replication.raft.Server",
    ],
)
def test_a_subclass_whose_fields_take_all_such_names_runs_like_the_role(name, tmp_path):
    role, module = INCLUDED[name], name.rpartition(".")[0].replace("_pbft_basic", "pbft")
    names = sorted(read_history(type("Plain", (role,), {}))[1])
    source = CROWDED.format(module=f"protocols.{module}", role=role.__name__, names=names)
    (file := tmp_path / "crowded.py").write_text(source)
    runs = [with_workload(load(each)) for each in (module.replace(".", "/"), str(file))]
    for run in runs:
        run.say("run random 80")
    plain, crowded = (script_lines(run) for run in runs)
    assert plain == crowded and len(plain) > 5
    nodes = [node for node in runs[1].world.nodes.values() if type(node).__name__ == "Crowded"]
    assert {getattr(node, name) for node in nodes for name in names} == {b"own"}


@pytest.mark.parametrize(
    "module", [slow_unless(is_core_module(name), name) for name in releases.list_modules()]
)
def test_a_copy_of_an_included_file_keeps_its_overrides(module, tmp_path):
    original = releases.ROOT / f"{module.replace('.', '/')}.py"
    (copy := tmp_path / f"copied_{original.name}").write_bytes(original.read_bytes())
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", r"Uniform\.is_uniform overrides")
        roles = [each for each in vars(import_file(copy)).values() if isinstance(each, type)]
    assert not [(role, own) for role in roles if any((own := _IS_OWN.get(role, {})).values())]
