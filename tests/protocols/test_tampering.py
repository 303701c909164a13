"""Forged values never break the tool, and never excuse a bug in an untampered run."""

import pytest

from playground.catalog.catalog import load, names
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core.monitor import Monitor
from playground.formats.export.playback_json import event_json
from playground.protocol import Property, Role
from playground.search import Bounds, Faults, search
from playground.session.transitions import MessageAction
from playground.testing import fuzz
from playground.text.errors import BadInput
from playground.views.picture_export import as_json
from playground.views.preview import preview
from playground.views.requests import request_outcome
from tests.helpers import played, session
from tests.sweeps import is_core
from tests.tampering import faults

FRAGILE = "tests/protocol/examples/fragile.py"
POISON = ("forge Store a>b n=7", "deliver m1")


@pytest.mark.parametrize("name", names())
def test_a_few_attacks_break_nothing(name):
    assert faults(name, 2 if is_core(name) else 1, scenarios=False) == []


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_attacks_on_the_scenarios_break_nothing(name):
    assert faults(name, 16) == []


def test_a_failing_delivery_is_discarded_whole_and_can_be_undone():
    run = played(FRAGILE, "forge Use a>b n=7")
    before = run.world
    run.execute("deliver m1")
    assert run.world.nodes == before.nodes and not run.state.flights
    reason = "b cannot handle Use after tampering: there is no entry for 7 (fragile.py:"
    assert event_json(run.last())["discarded"].startswith(reason)
    run.execute("undo")
    assert run.world == before


@pytest.mark.parametrize(
    "lines",
    [["fire b Later"], ["ask b Look"], ["crash b", "recover b"], ["run live 9"], ["run fifo 9"]],
)
def test_a_later_failure_is_discarded_too(lines):
    assert played(FRAGILE, *POISON, *lines).last().discarded


def test_a_discarded_request_is_not_pending():
    state = played(FRAGILE, *POISON, "ask b Look").state
    assert "discarded: b cannot handle it" in request_outcome(state.requests[-1], state)


@pytest.mark.parametrize(("n", "reason"), [(7, "no entry for 7"), (-5000, "would take too long")])
def test_the_preview_predicts_the_failure(n, reason):
    run = played(FRAGILE, f"forge Use a>b n={n}")
    assert reason in preview(run, run.state.in_flight()[-1]).effects[0]


def test_an_endless_loop_on_a_small_number_is_stopped():
    assert "too long" in played(FRAGILE, "forge Use a>b n=-1", "deliver m1").last().note


@pytest.mark.parametrize(
    "lines", [[], ["forge Use a>b n=1", "undo"], ["duplicate m1"], ["corrupt a silent"]]
)
def test_an_exception_in_an_untampered_run_is_an_error(lines):
    run = played(FRAGILE, "ask a Go", *lines, setup={"honest": 7})
    with pytest.raises(BadInput, match="KeyError"):
        run.execute("deliver m1")


def test_properties_and_pictures_say_that_they_cannot_read_a_state():
    run = played(FRAGILE, *POISON)
    assert run.verdicts() == {"atomic": "holds", "named": "violated"}
    assert "cannot be checked" in run.state.broken[0].why
    assert "cannot be drawn" in as_json(run)[0]["note"]


def test_each_property_may_use_the_whole_limit_after_tampering(monkeypatch):
    def count_up(system):
        for _ in range(400):  # two lines in each round
            pass
        return all(system.all(Role))

    monkeypatch.setattr("playground.protocol.containment.MAX_LINES", 1_000)
    run = played(FRAGILE, "forge Store a>b n=1")
    properties = [Property(name, "always", count_up) for name in ("first", "second")]
    step = run.history.preview(MessageAction("deliver", 0)).step
    assert step.world.tampered
    verdicts = Monitor(properties, run.world.rules.observed).next(run.world, step)
    assert [verdict for _, verdict in verdicts] == [True, True]


@pytest.mark.parametrize("how", [{}, {"walks": 100}, {"exact": True}, {"corrupt": ("a",)}])
def test_a_search_agrees_with_play_and_goes_beyond_the_listed_forgeries(how):
    run = session(FRAGILE)
    options = {"asks": parse_inputs(run), "forgeries": 1, **how}
    assert find_violation(run, SearchOptions(["atomic"], **options)).result.violation is None
    trace = find_violation(run, SearchOptions(**options)).trace
    assert played(FRAGILE, *trace).verdicts() == {"atomic": "holds", "named": "violated"}


def test_the_library_and_the_fuzzer_agree_with_play():
    protocol = load(FRAGILE)
    found = search(protocol.module, faults=Faults(forgeries=1), bounds=Bounds())
    assert found.violation.property.name == "named"
    fuzz(protocol, properties=["atomic"], steps=1000).check()
    with pytest.raises(AssertionError, match="named"):
        fuzz(protocol, steps=3000).check()


def test_forgeries_do_not_hide_the_authors_exception_from_a_search():
    run = session(FRAGILE, {"honest": 9})
    with pytest.raises(BadInput, match="KeyError: 9"):
        find_violation(run, SearchOptions(["atomic"], asks=parse_inputs(run), forgeries=1))


def test_a_distant_slot_is_drawn_and_the_gap_is_not_filled():
    far = "p1>p2 slot=1000000000 command=X"
    run = played("multi_paxos", f"forge Decide {far}", "deliver m1")
    assert "1000000000" in str(as_json(run))
    run = played(
        "multi_paxos",
        f"forge Impose {far} ballot=(1, p1)",
        "deliver m1",
        "leader * p2",
        "run fifo 6",
    )
    assert any("too long" in step.note for step in run.past())


def test_finish_gives_up_when_a_forgery_blocks_a_growing_log():
    lines = "leader * p1", "ask c1 Call f=add value=1", "edit m3 client=zz", "finish"
    assert played("state_machine", *lines).state.step < 1500


def test_finish_gives_up_on_failing_retries_in_a_timed_model():
    lines = "leader * p1", "ask c1 Lock", "edit m3 session=(zz, 1)", "finish"
    assert played("lock_service", *lines).state.step < 1500


def test_numbers_can_be_broadcast():
    run = played("fbcast", "ask p1 Broadcast m=1", "ask p2 Broadcast m=2", "finish")
    assert run.verdicts()["integrity"] == "holds"


def test_an_oracle_cannot_name_an_unknown_node():
    with pytest.raises(BadInput, match="unknown node 'zz'"):
        played("multi_paxos", "ask p1 Appoint who=zz")
