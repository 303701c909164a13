"""Crashes and traitors within `start()`: in searches, sessions, saved runs and explanations."""

from pathlib import Path

import pytest

from playground.core import StartCrash
from playground.session.session import Session
from playground.testing import Bounds, Faults, fuzz, load, search
from playground.text.errors import BadInput

ROLL_CALL = """
from playground.protocol import *

class Here(Message): pass
class Began(Output): pass

class Member(Role):
    others: tuple[Pid, ...]
    heard: frozenset[Pid] = frozenset()

    def start(self):
        self.send(Here(), to=self.others)
        self.output(Began())

    @upon(Here)
    def note(self, src):
        self.heard |= {{src}}

def setup(): return [Member(p, tuple(q for q in "abc" if q != p)) for p in "abc"]
def model(nodes): return Model({model})
def workload(nodes): return []

beginnings = outputs(Began)

@always(sees=[beginnings])
def announced(system):
    return {announced}

@eventually()
def all_heard(system):
    return all(len(m.heard) == 2 for m in system.up(Member) if m in system.correct(Member))
"""
CRASH_STOP = "crashes=1, recovery=False"
ALL_BEGAN = "len(system.seen(beginnings)) == 3"


def write(folder, model=CRASH_STOP, announced="len(system.seen(beginnings)) <= 3"):
    path = folder / "roll_call.py"
    path.write_text(ROLL_CALL.format(model=model, announced=announced))
    return str(path)


@pytest.mark.parametrize(
    ("model", "fault"), [(CRASH_STOP, "crash a start=0"), ("byzantine=1", "corrupt a silent")]
)
def test_waiting_for_everybody_is_a_bug_that_a_saved_run_shows(cli, tmp_path, model, fault):
    saved = tmp_path / "run.toml"
    ran = cli("search", write(tmp_path, model), "--auto", "--save", str(saved))
    assert ran.status == 1 and "all_heard may never be reached" in ran.out and "BUG" in ran.out
    assert fault in saved.read_text()
    assert cli("play", str(saved)).status == 0
    assert "wait for Here from a" in cli("why", str(saved)).out


def test_the_library_tries_such_crashes_and_saves_them(cli, tmp_path):
    result = search(write(tmp_path, announced=ALL_BEGAN), "announced", Faults(crashes=1))
    assert result.violation.trace == (StartCrash("a", effects=0),)
    assert not result.start.down
    result.save(tmp_path / "run.toml")
    assert cli("play", str(tmp_path / "run.toml")).status == 0


def test_a_cluster_tries_them(cluster):
    def count(crash_points, **options):
        faults = Faults(crashes=1, until=2, crash_points=crash_points)
        return (
            search("detectors/heartbeat", faults=faults, setup={"n": 2}, **options).check().states
        )

    assert count(None, cluster=cluster) == count(None) > count(99)


@pytest.mark.parametrize("faults", [Faults(), Faults(crashes=1, crash_points=0)])
def test_they_need_a_budget_and_crash_points(tmp_path, faults):
    assert search(write(tmp_path, announced=ALL_BEGAN), "announced", faults).complete


@pytest.mark.parametrize(("bound", "status"), [("1", 0), ("2", 1), ("member=1", 0)])
def test_they_use_up_the_budget(cli, tmp_path, bound, status):
    path = write(tmp_path, "crashes=2", "len(system.up(Member)) > 1")
    assert cli("search", path, "--crashes", bound, "--property", "announced").status == status


def test_a_node_that_never_fails_is_spared(cli, tmp_path):
    path = write(tmp_path, "groups={'a': 0, ('b', 'c'): 1}", "'a' in dict(system.seen(beginnings))")
    assert cli("search", path, "--crashes", "1", "--property", "announced").status == 0


def test_a_declared_symmetry_survives_them(tmp_path):
    assert search(write(tmp_path), faults=Faults(crashes=1), symmetry="member").complete


def test_a_violation_that_is_not_promised_has_its_crash(tmp_path):
    path = write(tmp_path, f"{CRASH_STOP}, gives_up=('announced',)", ALL_BEGAN)
    [excused] = search(path, faults=Faults(crashes=1)).not_promised
    assert excused.trace == (StartCrash("a", effects=0),)


def test_a_goal_that_they_prevent_is_still_checked_for_being_lost(cli, tmp_path):
    path = Path(write(tmp_path))
    source = path.read_text().replace("system.up", "system.all")
    path.write_text(f"{source}\nall_heard = all_heard.unless('crash')")
    ran = cli("search", str(path), "--crashes", "1", "--property", "all_heard")
    assert "it was reached and then became false again" in ran.out


def test_an_incomplete_search_stops_after_those_with_one_crash(tmp_path):
    def count(crashes):
        faults = Faults(crashes=crashes)
        return search(write(tmp_path, "crashes=3"), "announced", faults, Bounds(states=2)).states

    assert count(3) < 2 * count(1)


def test_the_fuzzer_says_that_it_has_none(cli, tmp_path):
    path = write(tmp_path)
    assert fuzz(path, 500).violation is None
    assert "no node fails during start()" in cli("fuzz", path, "--time", "0.5").out


def test_a_session_takes_back_what_the_node_never_did(tmp_path):
    session = Session(load(write(tmp_path, "crashes=2")))
    session.execute("crash a start=1")
    session.execute("crash b start=0")
    assert [(e.src, e.dst) for e in session.world.network] == [("a", "b"), ("c", "a"), ("c", "b")]
    assert len(session.state.in_flight()) == session.state.sent["Here"] == 3
    assert [pid for pid, _ in session.state.outputs.values()] == ["c"]
    assert not session.outside()


@pytest.mark.parametrize("earlier", ["deliver m1", "hold m1", "crash b"])
def test_such_a_crash_must_come_first(tmp_path, earlier):
    session = Session(load(write(tmp_path)))
    session.execute(earlier)
    with pytest.raises(BadInput, match="before all other events"):
        session.execute("crash a start=0")


def test_it_is_refused_where_no_start_has_an_effect():
    with pytest.raises(BadInput, match="use crash a1"):
        Session(load("paxos")).execute("crash a1 start=0")
