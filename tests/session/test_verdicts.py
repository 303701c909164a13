"""Blame: when a violation is a bug, and when the theory predicts it."""

from pathlib import Path

import pytest

from playground.catalog.scenario import load
from playground.catalog.scenarios import find
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import Model
from playground.protocol.model import TRUST, Assumption
from playground.session.blame import Blame
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.verdicts import bugs
from playground.views.property_rows import property_rows
from tests.helpers import playback, played, session

GENERALS = """
title = "Who is to blame?"
protocol = "impossibility/two_generals"
setup = {{ K = 1 }}
model = {{ links = [{links}] }}
[[step]]
say = "The plan is lost, or late."
do = ["ask A Start plan=dawn", "{what}", "fire A Deadline", "fire B Deadline"]
[end]
agreement = "violated"
"""


TOLD = '''
"""Two: the second message never comes without the first."""
from playground.protocol import *

class Begin(Input): pass
class First(Message): pass
class Second(Message): pass

class Sender(Role):
    @upon(Begin)
    def begin(self) -> None:
        self.send(First(), to="b")
        self.send(Second(), to="b")

class Receiver(Role):
    heard: int = 0

    @upon(First)
    def first(self, src: Pid) -> None:
        self.heard = 1

    @upon(Second)
    def second(self, src: Pid) -> None:
        self.heard = self.heard * 2 - 1

@always()
def in_order(system: System) -> Verdict:
    return all(node.heard >= 0 for node in system.all(Receiver))

def setup() -> Nodes:
    return [Sender("a"), Receiver("b")]

def model(nodes: Nodes) -> Model:
    return Model(links=("fifo",))

def workload(nodes: Nodes) -> list[Ask]:
    return [("a", Begin())]
'''


def split(links: str, what: str) -> Session:
    """Return a run on these links in which two generals disagree."""
    play = playback(GENERALS.format(links=links, what=what))
    list(play.play())
    assert all(expectation.ok for expectation in play.end())
    return play.session


def blamed(session: Session) -> list[str]:
    return [b.property for b in bugs(session.state, session.properties)]


def test_what_needs_more_than_the_model_assumes_is_not_promised() -> None:
    lossy = split('"lossy"', "drop M A>B")
    assert (lossy.outside(), blamed(lossy)) == ([], [])


def test_what_breaks_after_an_assumption_that_it_needs_was_left_is_no_bug() -> None:
    reliable = split("", "drop M A>B")
    assert (reliable.outside(), blamed(reliable)) == (["drop on a reliable link"], [])


def test_a_deadline_that_comes_too_early_is_no_bug_where_no_delay_is_bounded() -> None:
    late = split("", "hold M A>B")
    assert (late.outside(), blamed(late)) == ([], [])


def test_what_breaks_with_all_that_it_needs_is_a_bug() -> None:
    wrong = played(
        "consensus/synod_ofcons",
        "ask p1 Propose value=v1",
        "deliver IMPOSE p1>p3",
        "ask p2 Propose value=v2",
        setup={"bug": "skip_all"},
    )
    assert blamed(wrong) == ["chosen_stays"]


def test_what_clashes_is_a_text_like_any_other() -> None:
    (broken,) = split("", "drop M A>B").state.broken
    assert broken.why and type(broken.why) is str


@pytest.mark.parametrize(
    ("assumption", "made", "not_made"),
    [
        ("reliable links", Model(), Model(links=("lossy",))),
        ("no duplication", Model(), Model(links=("duplicating",))),
        ("fifo", Model(links=("fifo",)), Model()),
        ("crash-stop", Model(recovery=False), Model()),
        ("synchrony", Model(timing="rounds"), Model()),
    ],
)
def test_a_model_makes_an_assumption_or_not(
    assumption: Assumption, made: Model, not_made: Model
) -> None:
    assert made.makes(assumption)
    assert not not_made.makes(assumption)


@pytest.mark.parametrize("assumption", sorted(TRUST))
def test_every_model_trusts_alike(assumption: Assumption) -> None:
    assert Model(links=("lossy", "duplicating")).makes(assumption)


def duel() -> Session:
    """Return a run in which two leaders have repeatedly preempted each other."""
    played = Playback(load(find("consensus/px_duel")))
    for _ in played.play():
        pass
    return played.session


def test_verdicts_that_take_long_pause_often_and_come_to_the_same() -> None:
    session = duel()
    session.execute("step")
    pauses = sum(1 for _ in session.judging())
    assert pauses > session.state.step
    assert session.verdicts()["chosen"] == "livelock"
    assert not list(session.judging())  # they are known now


def test_a_cycle_is_found_even_if_the_states_are_not_cached() -> None:
    session = duel()
    session.execute("step")
    session.history._cache = {session.state.step: session.state}
    assert session.verdicts()["chosen"] == "livelock"


def test_safety_that_breaks_by_a_loss_on_reliable_links_is_no_bug(tmp_path: Path) -> None:
    """This holds although the property does not name the assumption, and all commands agree."""
    (tmp_path / "told.py").write_text(TOLD)
    told = session(f"{tmp_path}/told.py")
    found = find_violation(told, SearchOptions(drops=1, exact=True, asks=parse_inputs(told)))
    assert not found.bug and found.blame.left == ("drop on a reliable link",)
    for line in found.trace:
        found.session.execute(line)
    assert blamed(found.session) == []
    [row] = property_rows(found.session, found.session.verdicts())
    assert row.blame.clause() == "not a bug: the model excludes a drop on a reliable link"


def test_a_broken_assumption_comes_before_one_that_the_model_lacks() -> None:
    forged = session("eventually_perfect")
    forged.execute("forge Heartbeat p1>p2 incarnation=1 seq=1")
    forged.execute("deliver Heartbeat p1>p2 incarnation=1")
    [row] = (each for each in property_rows(forged, forged.verdicts()) if each.word == "violated")
    assert row.blame.clause().endswith("excludes forged Heartbeat messages, and lacks synchrony")


def test_the_model_lacks_nothing_for_a_goal_that_it_promises() -> None:
    excuse = Blame(False, ("recovery",), missing=("fifo",), nouns=("a recovery",), promised=True)
    assert excuse.clause() == "not a bug: the model excludes a recovery"


def test_a_run_that_leaves_only_what_is_not_needed_shows_a_bug() -> None:
    """More crashes than Synod tolerates may block it, but excuse no wrong decision."""
    wrong = played(
        "consensus/synod_ofcons",
        *("crash p2", "crash p3", "recover p2", "recover p3"),
        *("ask p1 Propose value=v1", "deliver IMPOSE p1>p3", "ask p2 Propose value=v2"),
        setup={"bug": "skip_all"},
    )
    assert (wrong.outside(), blamed(wrong)) == (["2 crashes > 1"], ["chosen_stays"])
