"""`playground fuzz`: its verdicts, its files and its workers."""

from runpy import run_path

import pytest

from playground.checking.fuzz.batches import ProtocolSampler

BUG = ("fuzz", "paxos", "--set", "bug=decide_on_accept")
STALL = ("fuzz", "ring_lcr", "--set", "bug=passive", "--steps", "500")


def test_finding_nothing_is_no_proof(cli):
    ran = cli("fuzz", "abd_regular", "--steps", "300")
    assert (
        ran.status == 0
        and "no proof" in ran.out
        and "Not checked: Linearizability (atomic)." in ran.out
    )


def test_a_scenario_is_fuzzed_from_the_given_step(cli):
    ran = cli("fuzz", "rf_figure8", "--until", "4", "--jobs", "1", "--json")
    assert ran.status == 1 and ran.json["violation"]["bug"]


@pytest.mark.parametrize("command", [BUG, STALL])
def test_a_saved_scenario_plays_and_a_saved_test_fails(cli, tmp_path, command):
    for name in ("found.toml", "found.toml", "test_found.py"):
        assert cli(*command, "--save", tmp_path / name).status == 1
    assert cli("play", tmp_path / "found.toml").status == 0
    [test] = [
        f for n, f in run_path(str(tmp_path / "test_found.py")).items() if n.startswith("test_")
    ]
    with pytest.raises(AssertionError):
        test()


@pytest.fixture(params=["--jobs", pytest.param("--cluster", marks=pytest.mark.slow)])
def two_workers(request, monkeypatch):
    """The options for two workers. The batches before the first that a worker gets are emptied."""
    run_batch, first = ProtocolSampler.run_batch, 2 if request.param == "--jobs" else 1

    def skip_first(self, number, tally, poll):
        return poll() if number < first else run_batch(self, number, tally, poll)

    monkeypatch.setattr(ProtocolSampler, "run_batch", skip_first)
    monkeypatch.setattr(ProtocolSampler, "count_steps", lambda _, n: 0 if n < first else 10**4)
    if request.param == "--jobs":
        return "--jobs", "2"
    return "--cluster", request.getfixturevalue("cluster")


@pytest.mark.parametrize("command", [BUG, ("fuzz", "raft", "--steps", "400")])
def test_workers_give_the_result_of_one_process(cli, two_workers, command):
    alone = cli(*command, "--json", "--time", "120", "--jobs", "1").json
    shared = cli(*command, "--json", "--time", "120", *two_workers).json
    assert shared["workers"] == 2 and (alone["violation"] or alone["reached"]["ranges"])
    assert shared | {"workers": 1, "seconds": 0} == alone | {"seconds": 0}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--time", "nan"], "--time should be at least 0"),
        (["--property", "agrement"], "agreement"),
        (["--jobs", "2", "--cluster", "local"], "leave out --jobs"),
        (["--save", "found.txt"], ".toml or .py"),
    ],
)
def test_bad_input_is_refused(cli, options, message):
    ran = cli("fuzz", "paxos", *options)
    assert ran.status == 2 and message in ran.err
