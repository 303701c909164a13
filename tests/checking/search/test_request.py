"""Parsing the screen's search commands, and their reports."""

import pickle

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.checking.findings.report import walk
from playground.checking.fuzz.report import fuzz_report
from playground.checking.portfolio.report import answer_request
from playground.checking.search.option_table import SCREEN_OPTIONS
from playground.checking.search.request import (
    SearchRequest,
    default_limits,
    read,
    run_request,
)
from playground.protocol import Map
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui.forms.search_form import search_form
from playground.tui.search_job import Searcher, SearchTask, SearchUpdate, SessionSnapshot
from tests.helpers import played, session

INAPPLICABLE = {"drifts", "reports", "horizon", "traitors", "forgeries", "seed"}
LIMITS = st.dictionaries(
    st.sampled_from([name for name in SCREEN_OPTIONS if name not in INAPPLICABLE]),
    st.integers(0, 10**9 - 1),
)


def paxos() -> Session:
    return played("consensus/paxos", "ask p1 Propose value=A")


@given(LIMITS, st.sampled_from(["search", "search agreement validity", "reach chosen"]))
def test_an_aim_is_read_back_from_what_it_prints(limits: dict[str, int], line: str) -> None:
    verb, _, what = line.partition(" ")
    aim = SearchRequest(verb, what, Map(limits))  # type: ignore[arg-type]  # one of the verbs
    assert read(paxos(), str(aim)) == aim


@pytest.mark.parametrize("verb", ["search agreement", "reach chosen", "fuzz"])
def test_the_last_value_of_a_repeated_bound_counts_with_a_warning(verb: str) -> None:
    run = paxos()
    request = read(run, f"{verb} time=7 time=any time=0")
    assert request.given == Map({"time": 0})
    assert read(run, str(request)) == request  # the screen sends it to its worker as text
    if verb == "fuzz":
        report = fuzz_report(run, request, (), lambda _: None)
    else:
        report = answer_request(run, request)
    assert report.grounds[0].text == "The bound time is given 3 times; using the last, time=0."


@pytest.mark.parametrize("name", [b for b, option in SCREEN_OPTIONS.items() if option.lifts])
def test_a_bound_may_be_lifted(name: str) -> None:
    others = {"horizon": "leases/lease_service", "reports": "detectors/scripted"}
    protocol = others.get(name, "consensus/paxos")
    aim = read(session(protocol), f"search {name}=any")
    assert aim.given == Map({name: None})


@pytest.mark.parametrize(
    ("protocol", "line", "why"),
    [
        ("consensus/paxos", "search horizon=3", "unknown bound 'horizon'"),
        ("leases/lease_service", "search timers=3", "use horizon= instead of timers="),
        ("leases/lease_service", "search drifts=1", "unknown bound 'drifts'"),
    ],
)
def test_a_bound_that_makes_no_sense_here_is_refused(protocol: str, line: str, why: str) -> None:
    with pytest.raises(BadInput, match=why):
        read(session(protocol), line)


def test_the_form_spells_only_what_differs_from_the_usual() -> None:
    form = search_form(paxos(), {})
    assert form.spell(form.values()) == "search"
    filled = form.values() | {"what": "agreement", "limit.crashes": "2", "limit.timers": "any"}
    assert form.spell(filled) == "search agreement crashes=2 timers=any"


@pytest.mark.parametrize(
    ("kind", "spelled"),
    [
        ("a dead end", "search chosen"),
        ("a path to a goal", "reach chosen"),
        ("a path to a condition", "way p1 down"),
        ("a showpiece", "show duel"),
    ],
)
def test_each_kind_of_search_has_its_fields(kind: str, spelled: str) -> None:
    form = search_form(paxos(), {"kind": kind})
    assert form.spell(form.values()) == spelled


def test_a_crash_is_usual_only_while_the_model_allows_another() -> None:
    here = paxos()
    assert default_limits(here, SearchRequest("search"))["crashes"] == 1
    here.execute("crash a1")
    assert default_limits(here, SearchRequest("search"))["crashes"] == 0
    assert default_limits(here, SearchRequest("search"))["recoveries"] == 1


def test_the_path_that_was_found_begins_where_the_search_did() -> None:
    here = paxos()
    found = asked(here, "way a3 decided").what
    began = here.history.branch
    here.execute("drop m1")
    here.execute("run fifo 5")
    trail = walk(here, found, began, 1)
    assert here.state.step == trail.last == 1 + len(found.lines)
    assert "a3" in here.state.decisions and "way" in here.history.bookmarks
    assert trail.at(here) == len(found.lines)
    here.execute("undo")
    assert trail.at(here) == len(found.lines) - 1
    here.execute(f"goto b{began.number}.{began.tip}")
    assert trail.at(here) is None


# ---- in another process, which has only a snapshot


def asked(here: Session, line: str) -> SearchUpdate:
    request = pickle.loads(pickle.dumps(SearchTask(SessionSnapshot.of(here), line)))
    return Searcher().answer(request, lambda _: None)


def test_an_answer_from_a_moment_alone_is_the_same() -> None:
    here = paxos()
    for line in ("run fifo 3", "crash a1", "forge Promise a2>p1 n=(1,p1) accepted=-"):
        here.execute(line)
    for line in ("search timers=0", "reach chosen", "way p1.phase == done"):
        aim = read(here, line)
        there = asked(here, line).what
        assert there.lines == answer_request(here, aim).lines


@pytest.mark.parametrize(
    ("protocol", "bug"),
    [("consensus/paxos", "decide_on_accept"), ("commit/two_phase_commit", "timeout_aborts")],
)
def test_a_session_with_a_bug_in_it_can_go_elsewhere(protocol: str, bug: str) -> None:
    here = session(protocol, {"bug": bug})
    for pid, what in here.protocol.workload(here.nodes):
        here.execute(f"ask {pid} {type(what).__name__}" + (" value=A" if bug[0] == "d" else ""))
    told = asked(here, "search")
    assert told.kind == "answer" and told.what.bug


def test_a_silent_node_can_go_elsewhere() -> None:
    here = played("synchronous/om", "corrupt l1 silent")
    assert asked(here, "").kind == "valence"


def test_what_a_timer_could_still_bring_can_be_decided() -> None:
    here = played("consensus/paxos", "ask p1 Propose value=A", "drop *")
    assert asked(here, "").what == "A-valent"
    here.execute("crash p1")
    assert asked(here, "").what == "no decision"


def test_a_handler_that_raises_is_an_answer(tmp_path_protocol: str) -> None:
    here = session(tmp_path_protocol)
    here.execute("ask p1 Go")
    told = asked(here, "search")
    assert told.kind == "answer", told
    assert "ZeroDivisionError" in told.what.head
    assert told.what.grounds[0].text == "The exception is raised by deliver m1."


@pytest.fixture
def tmp_path_protocol(tmp_path_factory: pytest.TempPathFactory) -> str:
    file = tmp_path_factory.mktemp("own") / "dividing.py"
    file.write_text(DIVIDING, encoding="utf-8")
    return str(file)


DIVIDING = '''
"""Divides by nothing."""
from playground.protocol import Input, Message, Model, Role, always, upon

class Go(Input): pass
class Ping(Message): n: int

class Walker(Role):
    seen: int = 0

    @upon(Go)
    def go(self) -> None:
        """Send."""
        self.send(Ping(0), to="p2")

    @upon(Ping)
    def ping(self, src: str, n: int) -> None:
        """Divide."""
        self.seen = 1 // n

@always()
def fine(system) -> bool:
    """It is."""
    return True

def setup(): return [Walker("p1"), Walker("p2")]
def model(nodes): return Model()
def workload(nodes): return [("p1", Go())]
'''


def test_a_held_message_is_released_along_the_path() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "hold Prepare p1>a1")
    found = run_request(run, read(run, "way a1.promised == (1, p1)"))
    assert found.trace == ("release Prepare p1>a1", "deliver Prepare p1>a1")
