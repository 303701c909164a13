"""A series of searches with rising bounds, on the command line, the screen and in the library."""

import shlex
from dataclasses import replace

import pytest

from playground.catalog import catalog
from playground.catalog.catalog import names
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio import auto, known_bounds, rising_bounds, stopwatch
from playground.checking.portfolio.check import check_protocol
from playground.checking.portfolio.known_bounds import list_presets
from playground.checking.portfolio.report import answer_request
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import read
from playground.checking.search.snapshot import SessionSnapshot
from playground.player.open_session import OpenSession
from playground.search import Bounds, Faults, SearchError, search
from playground.session.session import Session
from playground.testing import load
from playground.tui.forms.search_form import RISING, search_form
from tests.advice import describe_violation
from tests.checking.portfolio.subjects import OWN_VALUE, counter
from tests.cli.fault_models import CLUSTER, write
from tests.sweeps import is_core, slow_unless, sweep


@pytest.mark.parametrize(
    ("bug", "model", "options"),
    [
        ("n.alarms > 2", "", "--timers 3"),
        ("n.boots > 1", "crashes=1", "--crashes 2"),
        ("n.boots and n.alarms > 1", "crashes=1", "--timers 2 --crashes 1"),
        ("n.pings > 1", "links=('duplicating',)", "--duplicates any"),
        ("n.pings > 1", "links=('duplicating', 'fifo')", "--duplicates 1"),
        ("n.pings > 1", "byzantine=1", "--corrupt a --forgeries 2"),
    ],
)
def test_each_kind_is_raised_and_the_printed_command_repeats_the_search(
    cli, tmp_path, bug, model, options
):
    path = counter(tmp_path, bug, model)
    assert " --auto\n" in cli("search", path, "--timers", "1").out
    ran = cli("search", path, "--auto")
    command = ran.out.splitlines()[-1].strip()
    assert ran.status == 1 and "BUG" in ran.out and options in command
    report = cli("search", path, "--auto", "--json").json
    assert report["auto"]["command"] == command
    assert cli(*shlex.split(command)[1:], "--json").json["violation"] == report["violation"]
    assert search(load(path).module, auto=True).violation.outside == ()


def test_faults_that_the_model_excludes_are_not_tried(cli, tmp_path):
    ran = cli("search", counter(tmp_path, "n.boots or n.pings > 1"), "--auto", "--ask", "a Go")
    assert ran.status == 0 and "Next: playground fuzz" in ran.out
    assert "that it completed:\n  --timers 32 (" in ran.out and "no bound further" in ran.out


def test_a_violation_with_too_many_nodes_down_is_not_reported(cli, tmp_path):
    source = CLUSTER.replace("bool(s.up(Controller)) and ", "")
    path = write(tmp_path, source, "crashes=1, among=Broker")
    ran = cli("search", path, "--auto", "--property", "available")
    assert ran.status == 0 and "the model allows:\n  --crashes 2" in ran.out


def test_a_given_bound_stays(cli, tmp_path):
    path = counter(tmp_path, "n.boots", "crashes=1")
    report = cli("search", path, "--auto", "--crashes", "0", "--timers", "2", "--json").json
    assert (report["verdict"], report["auto"]["searches"]) == ("complete", 1)
    assert search(load(path).module, faults=Faults(crashes=1, recoveries=1), auto=True).violation


def test_a_limit_ends_the_series_with_what_was_completed(cli, tmp_path):
    path = counter(tmp_path, "False", "crashes=1")
    ran = cli("search", path, "--auto", "--states", "100")
    assert ran.status == 0 and "--states 100 stopped it" in ran.out
    report = cli("search", path, "--auto", "--time", "0", "--json").json
    assert (report["verdict"], report["auto"]["stopped"]) == ("bounded", "seconds")
    assert report["auto"]["searches"] <= 2
    assert search(load(path).module, bounds=Bounds(states=100), auto=True).check().untried


def test_an_interrupted_series_keeps_what_was_completed(tmp_path):
    session = Session(load(counter(tmp_path, "False", "crashes=1")))

    def interrupt(progress):
        if progress.states > 50:
            raise KeyboardInterrupt

    found = check_protocol(session, SearchOptions(asks=parse_inputs(session), auto=True), interrupt)
    assert found.is_interrupted and found.search.auto.completed and found.result.complete


@pytest.mark.parametrize("line", ["search --auto", "search auto time=100", "search calm --auto"])
def test_the_screen_raises_the_bounds_too(tmp_path, line):
    session = Session(load(counter(tmp_path, "n.boots > 1", "crashes=1")))
    request = read(session, line)
    assert request.auto and read(session, str(request)) == request
    report = answer_request(session, request, parse_inputs(session))
    assert report.bug and any("crashes=2" in each.text for each in report.grounds)


def test_the_form_offers_it_without_fixing_a_bound(tmp_path):
    session, values = Session(load(counter(tmp_path, "False", "crashes=1"))), {"kind": RISING}
    assert search_form(session, values).spell(values) == "search auto"


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_it_raises_no_alarm_on_a_bundled_protocol(name, request):
    if not is_core(name):
        request.getfixturevalue("brief_auto")
    session = Session(load(name))
    options = SearchOptions(asks=parse_inputs(session), auto=True, bounds=Bounds(states=300))
    assert check_protocol(session, options).result.violation is None, describe_violation(name)


def test_what_cannot_be_raised_is_refused(cli, tmp_path):
    path = counter(tmp_path, "False")
    ran = cli("search", path, "--auto", "--walks", "9")
    assert ran.status == 2 and "auto can't be combined with walks" in ran.err
    with pytest.raises(SearchError, match="needs a protocol's module"):
        search(Session(load(path)).world, auto=True)


def test_the_screen_spells_the_limit_that_stopped_the_series_as_it_is_typed(tmp_path):
    session = Session(load(counter(tmp_path, "False")))
    request = read(session, "search --auto states=1")
    report = answer_request(session, request, parse_inputs(session))
    assert any("states=1 stopped it" in each.text for each in report.grounds)


def test_the_plain_search_gets_a_third_of_the_time(tmp_path, monkeypatch):
    """The stopwatch advances by a second with each search, whatever the machine."""
    session = Session(load(counter(tmp_path, "n.alarms > 20", "crashes=1")))
    now, search_once, starts = [0.0], rising_bounds.find_violation, []

    def note(session, options, progress, spent):
        starts.append(spent)
        now[0] += 1
        unhurried = replace(options, bounds=Bounds(options.bounds.states))
        return search_once(session, unhurried, progress)

    def fuzz_in_vain(session, options, progress, watch, end, *_):
        now[0] = end

    monkeypatch.setattr(rising_bounds, "find_violation", note)
    monkeypatch.setattr(rising_bounds, "FIRST_STATES", 1)
    monkeypatch.setattr(stopwatch, "read_clock", lambda: now[0])
    monkeypatch.setattr(auto, "fuzz_everything", fuzz_in_vain)
    options = SearchOptions(
        asks=parse_inputs(session), timers=30, auto=True, bounds=Bounds(seconds=30)
    )
    monkeypatch.setattr(rising_bounds, "list_ladders", lambda *_: [])
    assert check_protocol(session, options).result.violation
    assert 10 < starts[-1] <= 20


@pytest.mark.parametrize("module", [rising_bounds, known_bounds])
def test_a_search_that_its_time_slice_cuts_short_is_repeated(tmp_path, monkeypatch, module):
    session = Session(load(counter(tmp_path, "n.alarms > 2")))
    options = SearchOptions(asks=parse_inputs(session), timers=3, bounds=Bounds(seconds=150))
    tried = []

    def cut_first_short(session, options, *others):
        tried.append(options)
        seconds = 0 if len(tried) == 1 else 150
        return find_violation(session, options.with_bounds(seconds=seconds), *others)

    monkeypatch.setattr(module, "find_violation", cut_first_short)
    arguments = session, options, lambda _: None, stopwatch.Stopwatch(150)
    if module is rising_bounds:
        method = rising_bounds.RisingBounds(*arguments)
    else:
        method = known_bounds.PresetSearches(*arguments, None)
        method._queue.append((known_bounds.Preset("late", options, {}), 1_000))
    method.run(TimeSlice())
    assert method.violation and tried[0] == tried[1]


def test_the_fuzzer_finds_what_no_bound_of_the_workload_reaches(cli, tmp_path):
    path = counter(tmp_path, "n.pings > 2")
    ran = cli("search", path, "--auto", "--seed", "3")
    assert ran.status == 1 and "--auto found it in a random run" in ran.out
    command = shlex.split(ran.out.splitlines()[-1])
    report = cli("search", path, "--auto", "--seed", "3", "--json").json
    assert command[1] == "fuzz" and report["fuzz"]["found"]
    assert cli(*command[1:], "--json").json["violation"] == report["violation"]
    with pytest.raises(AssertionError, match="calm is violated"):
        search(load(path), auto=True).check()


def test_given_inputs_bind_the_fuzzer_and_a_given_bound_leaves_it_out(cli, tmp_path):
    path = counter(tmp_path, "n.pings > 2")
    report = cli("search", path, "--auto", "--ask", "a Go", "--json").json
    assert report["verdict"] == "complete" and report["fuzz"]["steps"] > 0
    assert search(load(path), asks=["a Go"], auto=True).violation is None
    ran = cli("search", path, "--auto", "--timers", "1")
    assert ran.status == 0 and "random event" not in ran.out


def test_a_variant_is_searched_with_the_bounds_of_the_known_bugs(cli, tmp_path, monkeypatch):
    monkeypatch.setattr(auto, "FIRST_SLICE_STATES", 60_000)
    monkeypatch.setattr(auto, "FIRST_SLICE_SHARE", 1)
    monkeypatch.setattr(auto.RisingBounds, "_list_successors", lambda *_: ())
    report = cli("search", write(tmp_path, OWN_VALUE), "--auto", "--property=P2c", "--json").json
    reported = report["auto"]["reported"]
    assert reported["known_bug"] in load("paxos").bugs and len(reported["asks"]) == 2
    again = cli(*shlex.split(report["auto"]["command"])[1:], "--json").json
    assert again["violation"] == report["violation"]


@pytest.mark.parametrize("name", sweep(names()))
def test_a_bug_gives_no_preset_to_its_own_search(name):
    protocol = load(name)
    for bug in protocol.bugs:
        session = Session(protocol, {"bug": bug, **protocol.find_mask({"bug": bug}).needs})
        presets = list_presets(session, SearchOptions(asks=parse_inputs(session)))
        assert bug not in [preset.bug for preset in presets]


def test_a_preset_keeps_what_the_user_has_given():
    session = Session(load("paxos"))
    options = SearchOptions(asks=parse_inputs(session), given=frozenset({"crashes", "ask"}))
    presets = list_presets(session, options)
    assert presets and {(h.options.crashes, h.options.asks) for h in presets} == {(0, options.asks)}


def test_a_preset_that_leaves_the_model_accuses_nobody(cli, tmp_path):
    path = counter(tmp_path, "n.boots")
    (tmp_path / "mine_wrong.py").write_text(
        "from mine import *\n"
        "@breaks('calm', search='--crashes 1 --recoveries 1')\n"
        "class Other(Node): pass\n"
    )
    report = cli("search", path, "--auto", "--json").json
    assert report["verdict"] == "complete" and report["auto"]["known_bugs"]["searches"] == 1


def test_the_known_bugs_of_a_layer_give_no_presets():
    session = Session(load("consensus_from_abcast"))
    presets = list_presets(session, SearchOptions(asks=parse_inputs(session)))
    assert {preset.bug for preset in presets} <= session.protocol.bugs.keys()


@pytest.mark.parametrize(
    "name", [slow_unless(name.endswith("logical_clocks"), name) for name in names()]
)
def test_it_raises_no_alarm_from_the_screens_first_state(name, brief_auto):
    """There the workload is in the past, and its clients may still ask again."""
    opened = OpenSession.free_play(catalog.load(name), {}).session
    session, _ = SessionSnapshot.of(opened).restore(catalog.load(name).whole())
    asks = () if session.state.asks else parse_inputs(session)
    options = SearchOptions(auto=True, asks=asks, bounds=Bounds(states=100, depth=20))
    assert check_protocol(session, options).result.violation is None, describe_violation(name)


def test_a_search_that_met_the_depth_proves_no_goal(cli):
    command = ["search", "2pc", "--set=participants=1", "--auto", "--depth=1", "--crashes=0"]
    said = cli(*command).out
    assert " --depth 1.\n" in said
    assert "without a dead end" not in said and "liveness not checked" in said
    assert cli(*command, "--json").json["auto"]["goals"]["completed"] == []
