"""A race concerns the facts that clash, and is more than a way to make a node skip its work."""

from functools import partial

import pytest

from playground.why import explain
from tests.helpers import played
from tests.why.race_claims import race_lines

ROLLOUT = """
from playground.protocol import *

class Release(Input): pass
class Withdraw(Input): pass
class Hotfix(Input): pass
class Cancel(Message): pass
class Build(Message): version: int
class Push(Message): version: int
class Install(Message): version: int

class Repository(Role):
    version: int = 0

    @upon(Release)
    def release(self):
        self.version += 1
        self.send(Build(self.version), to=["b1", "b2"])

    @upon(Withdraw)
    def withdraw(self): self.send(Cancel(), to="m1")

class Builder(Role):
    busy: bool = False

    @upon(Build)
    def build(self, src, version):
        if not self.busy:
            self.busy = True
            self.send(Push(version), to="m" + self.pid[1])

    @upon(Hotfix)
    def hotfix(self):
        self.busy = True
        self.send(Push(2), to="m2")

class Mirror(Role):
    cancelled: bool = False

    @upon(Cancel)
    def cancel(self, src): self.cancelled = True

    @upon(Push)
    def forward(self, src, version):
        if not self.cancelled:
            self.send(Install(version), to="host")

class Host(Role):
    versions: tuple[int, ...] = ()

    @upon(Install)
    def install(self, src, version): self.versions += (version,)

@always()
def no_downgrade(system): return all(host.versions != (2, 1) for host in system.all(Host))

@always()
def one_version(system): return all(len({*host.versions}) < 2 for host in system.all(Host))

def setup():
    builders = [Builder("b1"), Builder("b2")]
    return [Repository("repo"), *builders, Mirror("m1"), Mirror("m2"), Host("host")]

def model(nodes): return Model(links=("reordering",))
def workload(nodes): return [("repo", Release(), Release())]
"""

DOWNGRADE = (
    "ask repo Release",
    "deliver Build repo>b1",
    "deliver Push b1>m1",
    "ask repo Release",
    "deliver Build repo>b2 version=2",
    "deliver Push b2>m2",
    "deliver Install m2>host",
    "deliver Install m1>host",
)

DOOR = """
from playground.protocol import *

class Sack(Input): pass
class Revoke(Message): pass
class Dismiss(Message): pass
class Knock(Message): pass
class Open(Message): pass

class Manager(Role):
    @upon(Sack)
    def sack(self):
        self.send(Revoke(), to="door")
        self.send(Dismiss(), to="clerk")

class Clerk(Role):
    inside: bool = False

    @upon(Dismiss)
    def come_back(self, src): self.send(Knock(), to="door")

    @upon(Open)
    def enter(self, src): self.inside = True

class Door(Role):
    revoked: bool = False

    @upon(Revoke)
    def revoke(self, src): self.revoked = True

    @upon(Knock)
    def answer(self, src):
        if not self.revoked:
            self.send(Open(), to=src)

@always()
def locked_out(system): return not any(clerk.inside for clerk in system.all(Clerk))

def setup(): return [Manager("manager"), Clerk("clerk"), Door("door")]
def model(nodes): return Model()
def workload(nodes): return [("manager", Sack())]
"""


@pytest.fixture
def rollout(tmp_path):
    (tmp_path / "rollout.py").write_text(ROLLOUT)
    return partial(played, str(tmp_path / "rollout.py"))


def test_the_late_write_is_named_rather_than_a_message_that_would_keep_a_node_busy(rollout):
    late, rival, difference = race_lines(rollout(*DOWNGRADE), "no_downgrade")
    assert late.startswith("3 Install version 1 from m1 to host is sent, but arrives only")
    assert rival.endswith("just before host receives Install version 2 from m2")
    assert difference == "8 then host's versions is (1,2) instead of (2,1)"


def test_the_same_work_in_another_order_is_preferred_to_skipping_the_harmful_write(rollout):
    """The Cancel that m1 has not received is overtaken, and would keep it from sending Install."""
    session = rollout("ask repo Withdraw", *DOWNGRADE[:3], "ask b2 Hotfix", *DOWNGRADE[-3:])
    late, rival, _ = race_lines(session, "no_downgrade")
    assert "Install version 1" in late and "host receives Install version 2" in rival


def test_no_race_is_named_if_the_only_other_order_makes_a_node_skip_its_work(rollout):
    """The first Build would keep b2 from the second, but the two versions clash in any order."""
    late_build = "deliver Build repo>b2 version=1"
    assert not rollout(*DOWNGRADE[:4], late_build, "finish").state.broken
    assert explain(rollout(*DOWNGRADE), "one_version").race is None


def test_skipped_work_is_named_if_it_is_the_harm(tmp_path):
    (tmp_path / "door.py").write_text(DOOR)
    lines = "ask manager Sack", "deliver Dismiss *", "deliver Knock *", "deliver Open *"
    late, _, difference = race_lines(played(str(tmp_path / "door.py"), *lines))
    assert late.startswith("1 Revoke from manager to door")
    assert difference == "then door would not send Open to clerk"
