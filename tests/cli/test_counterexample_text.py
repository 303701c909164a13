"""A printed counterexample is folded, and has the step numbers of `why` and `play`."""

import re
from pathlib import Path

from playground.catalog import scenario
from tests.cli.running import Cli


def test_the_rounds_of_a_walk_are_folded_and_keep_their_numbers(cli: Cli, tmp_path: Path) -> None:
    search = ("search", "ic_from_c", "--set", "n=3", "--corrupt", "1", "--walks", "8")
    search += ("--property", "V1")
    saved = tmp_path / "found.toml"
    report = cli(*search, "--json", "--save", saved).json
    violation = report["violation"]
    assert [line.split()[0] for line in violation["trace"]] == ["corrupt", "ask", "run", "tick"]
    assert violation["steps"] == report["why"]["step"] == 34
    assert len(saved.read_text("utf-8").splitlines()) < 60
    assert [*scenario.load(saved).scenario.end][-2:] == ["p2.output", "p3.output"]
    printed, explained = cli(*search).out, cli("why", saved).out
    assert "34 events in 4 commands" in printed and " 3-33 " in printed
    cited = re.findall(r"^ +\d+  p\d (?:outputs|turns) .*", explained, re.MULTILINE)
    assert len(cited) == 3 and all(line in printed for line in cited)
    assert "\n✗ 34 " in printed and "\n✗ 34 " in cli("play", saved).out


def test_verbose_output_lists_the_folded_steps(cli: Cli) -> None:
    search = ("search", "flood_set", "--set", "bug=round_short", "--crashes", "1", "--walks", "999")
    assert "run fifo 3" in cli(*search).out
    verbose = cli(*search, "--verbose").out
    assert "run fifo" not in verbose and verbose.count(". deliver Vals") >= 3
