"""The aliases of files in the current folder work like installed ones."""

from pathlib import Path

import pytest


@pytest.mark.parametrize("command", ["play", "why", "check", "export", "simulate", "explain"])
def test_an_own_alias_needs_no_quotes(cli, tmp_path, monkeypatch, command):
    monkeypatch.chdir(tmp_path)
    Path("a.toml").write_text('title = "A"\nprotocol = "paxos"\naliases = ["homework seven"]\n')
    Path("b.py").write_text(
        '"""B: Paxos.\n\nAliases  homework eight\n"""\nfrom protocols.consensus.paxos import *\n'
    )
    words = ["homework", "eight" if command in ("simulate", "explain") else "seven"]
    more = ["--to", "text"] if command == "export" else []
    apart, together = cli(command, *words, *more), cli(command, " ".join(words), *more)
    assert apart == together and apart.status == 0


@pytest.mark.parametrize("name", ["paxos", "Paxos", "2pc"])
def test_a_scenario_cannot_take_the_name_of_an_installed_protocol(cli, tmp_path, monkeypatch, name):
    monkeypatch.chdir(tmp_path)
    meant = cli("play", "--json", name)
    Path("a.toml").write_text('title = "A"\nprotocol = "om"\naliases = ["paxos", "2pc"]\n')
    assert cli("play", "--json", name) == meant
