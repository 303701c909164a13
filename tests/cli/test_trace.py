"""Playback as an aligned trace is short, complete and readable without colour."""

import re
import shlex
from pathlib import Path
from types import SimpleNamespace

import pytest

from playground.catalog import scenarios
from playground.cli import out, play_text
from tests.cli.running import Cli, process
from tests.cli.samples import ACTS
from tests.sweeps import sweep

TRACE_OF_ACTS = """\
   1 p1 request Propose A
        round 0 → 1; value "" → A; n (0,none) → (1,p1); phase idle → prepare
        sends m1,m2,m3 to a1,a2,a3: Prepare…
!  2    m1 from p1 to a1 is duplicated as m1': Prepare (1,p1)
   3    m1 from p1 to a1 is held: Prepare (1,p1)
   4    m1 from p1 to a1 is released: Prepare (1,p1)
!  5    m1' from p1 to a1 is lost: Prepare (1,p1)
!  6    m2 from p1 to a2 is edited as m4: Prepare (9,p2)
        ! outside the model: edited Prepare
!  7    m5 from p1 to a2 is forged: Accept (9,p1) X
        ! outside the model: forged Accept
!  8    m6 from p1 to a3 is a replay of m3: Prepare (1,p1)
!  9    the network is partitioned: a1 and a2 are cut off from p1
  10    the network is healed
"""


def write(folder: Path, name: str, text: str) -> Path:
    (folder / name).write_text(text, encoding="utf-8")
    return folder / name


def test_each_event_has_one_line_and_faults_are_marked(cli: Cli, tmp_path: Path) -> None:
    printed = cli("play", write(tmp_path, "acts.toml", ACTS)).out
    assert TRACE_OF_ACTS in printed
    assert "! 13 a3 crashes\n  14 a3 recovers\n" in printed
    assert "  18 a1 ← p1 m1 Prepare (1,p1)\n        promised (0,none) → (1,p1); sends" in printed


def test_met_expectations_are_counted_and_unmet_ones_spelled_out(cli: Cli, tmp_path: Path) -> None:
    printed = cli("play", write(tmp_path, "acts.toml", ACTS)).out
    assert "As expected" not in printed
    assert "\n✗ Expected: a2 is down; found: up.\n" in printed
    assert printed.endswith("2 of 4 expectations are not met: see step 1.\n")


def test_a_violation_is_marked_at_its_event(cli: Cli) -> None:
    printed = cli("play", "rf_figure8").out
    assert "\n✗ 34 p3 ← p1 m28 Vote term 4 · granted\n" in printed
    assert "        ✗ violates Leader Completeness: p3 leads in term 4 without" in printed


def test_the_trace_is_shorter_than_the_sentences(cli: Cli) -> None:
    trace, sentences = (cli("play", "rf_figure8", *more).out for more in ([], ["--verbose"]))
    narration = sum(map(len, set(trace.splitlines()) & set(sentences.splitlines())))
    assert "It sets term to 1" in sentences
    assert len(trace) - narration < len(sentences) - narration


def test_a_message_that_stays_in_flight_is_spelled_out_where_it_is_sent(cli: Cli) -> None:
    printed = cli("play", "px_happy", "--until", "1").out
    assert "sends m1,m2,m3 to a1,a2,a3: Prepare (1,p1)\n" in printed


def test_messages_that_differ_in_a_field_without_a_label_look_different(
    cli: Cli, tmp_path: Path
) -> None:
    script = """title = "Edited"
protocol = "replication/raft"
[[step]]
do = ["fire p1 ElectionTimeout", "deliver m1", "deliver m3", "edit m5 prev_term=7", "deliver m6"]
"""
    printed = cli("play", write(tmp_path, "edited.toml", script)).out
    label = "AppendEntries term 1 · #1 no-op₁ · commit 0"
    assert f"to p2,p3: {label}\n" in printed
    assert f"is edited as m6: {label} · prev_term 7\n" in printed
    assert f"m6 {label} · prev_term 7 (edited from m5)\n" in printed


def test_the_ascii_setting_replaces_every_sign(cli: Cli, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PLAYGROUND_ASCII", "1")
    printed = cli("play", "rf_figure8").out
    assert printed.isascii()
    assert "\nx 34 p3 <- p1 m28 Vote term 4 | granted\n" in printed
    assert "term 0 -> 1" in printed and "#1 x_1" in printed


def test_an_encoding_without_the_signs_gets_ascii() -> None:
    printed = process("play", "px_happy", PYTHONIOENCODING="cp1252").out
    assert "round 0 -> 1" in printed and "\\u" not in printed


@pytest.mark.parametrize("more", [[], ["--until", "2", "--seed", "3"]])
def test_a_violation_names_the_command_that_explains_it(cli: Cli, more: list[str]) -> None:
    printed = cli("play", "fd_oracle", *more).out
    command = re.search(r"^To see why: playground (.*)$", printed, re.MULTILINE)
    assert command and command[1].endswith(" ".join(more))
    assert "violated" in cli(*shlex.split(command[1])).out
    assert "playground why" not in cli("play", "px_happy").out


def test_several_files_end_with_a_summary_that_names_the_failures(cli: Cli, tmp_path: Path) -> None:
    acts, bad = write(tmp_path, "acts.toml", ACTS), write(tmp_path, "bad.toml", "title = ")
    assert cli("play", "px_happy", "px_duel").out.endswith("\n\nAll 2 scenarios passed.\n")
    assert cli("play", acts, "px_happy").status == 1
    ran = cli("play", bad, acts, "px_happy")
    count, failed, unplayable = ran.out.rpartition("\n\n")[2].splitlines()
    assert count == "1 of 3 scenarios passed, 1 failed, 1 could not be played:"
    assert failed == f"✗ {acts}: 2 of 4 expectations are not met: see step 1."
    assert unplayable.startswith(f"✗ {bad}:1") and f"{bad}:1" in ran.err
    assert ran.status == 2


def test_a_comparison_stops_at_a_step_and_pauses_between_steps(
    cli: Cli, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses: list[float] = []
    monkeypatch.setattr("playground.cli.trace_text.time", SimpleNamespace(sleep=pauses.append))
    ran = cli("compare", "cap_tour", "--until", "2", "--speed", "4")
    assert "Step 2 of 8." in ran.out and "Step 3" not in ran.out
    assert (ran.status, pauses) == (0, [0.25] * 4)  # step 1 has three parts
    assert len(cli("compare", "cap_tour", "--until", "2", "--json").json["steps"]) == 2


def test_a_counterexample_of_a_simulation_is_a_trace(cli: Cli) -> None:
    command = "simulate", "paxos", "--set", "bug=decide_on_accept"
    assert re.search(r"Counterexample:\n   1 p1 request (.|\n)*\n✗ +\d+ a", cli(*command).out)
    assert "Counterexample:\n    ask p1 Propose" in cli(*command, "--verbose").out


@pytest.mark.parametrize(
    "name",
    sweep(scenarios.names(), also="chan_log dy_hint_lost om_forge_mac pbft_bad_mac px_amnesia"),
)
def test_a_scenario_fits_80_columns_and_omits_no_message(
    name: str, cli: Cli, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(play_text, "is_terminal", lambda: False)  # so that it prints a trace
    monkeypatch.setattr(out, "is_terminal", lambda stream=None: True)
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.setenv("NO_COLOR", "1")
    ran = cli("play", name)
    assert (ran.status, ran.err) == (0, "")
    assert max(map(len, ran.out.splitlines())) <= 80
    unwrapped = re.sub(r"\n {10,}(?=\S)", " ", ran.out).replace(", ", ",")
    for sent in re.finditer(r"sends (m[\d,m]+) to \S+ \w+…", unwrapped):
        ids = sent[1].replace(",", "|")
        assert re.search(rf"(← \S+ +|\d +)({ids})'* ", unwrapped[sent.end() :]), sent[0]
