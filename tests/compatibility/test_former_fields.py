"""Stored files open although they name a row or a value that a protocol no longer has."""

import json
from pathlib import Path

import pytest

from playground.cli.run import run
from playground.session.journal import journal

FLOOD = 'title = "T"\nprotocol = "flood_set"\n[[step]]\ndo = ["tick"]\n'


@pytest.fixture(autouse=True)
def in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write(text, name="run.toml"):
    Path(name).write_text(text, "utf-8")
    return name


@pytest.mark.parametrize("expectation", ['"p1.round" = "1 of 2"', 'p1.round = "1 of 2"'])
def test_a_journal_resumes_although_its_scenario_expects_a_former_row(expectation):
    source = f"{FLOOD}[step.expect]\nin_flight = {{}}\n{expectation}\n"
    header = {"format": 2, "scenario": str(Path("run.toml").resolve()), "source": source}
    resumed = journal.resume(Path(write(f"{json.dumps(header)}\ntick\ncrash p1\n", "a.journal")))
    assert resumed.problem is None and "p1" in resumed.session.world.down
    assert resumed.playback.scenario.step[0].expect == {"in_flight": {}}


def test_a_scenario_that_expects_a_former_row_is_refused(capsys):
    assert run(["play", write(f'{FLOOD}expect."p1.round" = "1 of 2"')]) == 2
    assert "unknown field of p1 'round'" in capsys.readouterr().err


@pytest.mark.parametrize(("row", "status"), [("round", 0), ("quorum", 2)])
def test_a_saved_run_is_exported_although_its_fields_name_a_former_row(row, status):
    name = write(f'{FLOOD}fields = ["{row}"]')
    assert run(["export", name, "--to", "slides", "-o", "slides"]) == status


def test_a_scenario_may_expect_a_renamed_row():
    source = 'title = "T"\nprotocol = "raft_joint"\nend."p1.config" = "{p1,p2,p3}"'
    assert run(["play", write(source)]) == 0


def test_a_file_that_extends_a_protocol_has_its_former_rows():
    write('"""Mine."""\nfrom protocols.replication.raft_joint import *', "mine.py")
    step = '[[step]]\nfields = ["config"]\nexpect."p1.config" = "{p1,p2,p3}"'
    name = write(f'title = "T"\nprotocol = "./mine.py"\n{step}')
    assert run(["export", name, "--to", "slides", "-o", "slides"]) == 0


def write_ending(*lines):
    saved = ["outside = []", '"p1.r" = "1"', *lines]
    return write(f"{FLOOD}[end]\n" + "\n".join(saved))


NODES = [f'p{n} = "up"' for n in (1, 2, 3)]
MISFITS = ['"p2.r" = "(1, p1)"', '"p2.W" = "{a: 1}"', '"p2.gone" = "1"']


@pytest.mark.parametrize("misfit", MISFITS)
def test_a_saved_run_plays_without_a_value_that_no_longer_fits(misfit, capsys):
    assert run(["play", write_ending(*NODES, misfit)]) == 0
    out = " ".join(capsys.readouterr().out.split())
    assert "a saved value is outdated, and not checked" in out
    assert "All 5 expectations are met" in out


def test_a_saved_run_still_fails_for_a_value_that_fits():
    assert run(["play", write_ending(*NODES, *MISFITS, '"p3.r" = "7"')]) == 1


@pytest.mark.parametrize("misfit", MISFITS)
def test_a_written_scenario_is_refused_for_a_value_that_does_not_fit(misfit, capsys):
    assert run(["play", write_ending(misfit)]) == 2
    assert "run.toml:8:" in capsys.readouterr().err
