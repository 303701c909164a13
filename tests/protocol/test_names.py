"""Every name that a node can have works wherever it is typed or written."""

import json
import re
from itertools import chain
from pathlib import Path

import pytest

from playground.catalog.scenario import load
from playground.checking.findings.saved_scenario import expect_status, expect_values
from playground.formats.export.mermaid import as_mermaid
from playground.formats.export.states import as_itf, as_tla
from playground.notation.node_names import name_text
from playground.protocol.role import variables
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario, script_lines, write
from playground.session.session import Session
from playground.tui.forms.suggest import possible_commands
from playground.tui.forms.templates import templates
from tests.helpers import played

RING = "tests/protocol/examples/names.py"
NAMES = (
    ("1", "2", "10"),
    ("host-1", "host_1", "end", "link"),
    ("Zoë", "Михаил", "京都", "क्\u200dष"),
    ("the first", 'a "b"', "it's", "back\\slash"),
    ("a.b", "a", "total", "outside", "around"),
    ("x>y", "{z}", "1,2", "a=b", "(c)", "p|q"),
    ("IF", "action", "down", "in_flight"),
)
SEARCHES = ("search", "fuzz", "reach", "until")
FAULTS = ("crash", "recover", "cut", "heal", "corrupt", "forge")
named = pytest.mark.parametrize("names", NAMES, ids=" ".join)


def greeted(names: tuple[str, ...]) -> Session:
    """The first and the last greet; the last crashes, and the first is cut off from it."""
    first, last = name_text(names[0]), name_text(names[-1])
    asked = (f"ask {first} Greet", f"ask {last} Greet")
    return played(RING, *asked, f"crash {last}", f"cut {first}>{last}", setup={"names": names})


@named
def test_every_offered_command_can_be_executed(names: tuple[str, ...]) -> None:
    run = greeted(names)
    here = run.state.step
    begun = chain.from_iterable(templates(run, f"{verb} ") for verb in FAULTS)
    offered = [line for line, _ in possible_commands(run) if line.split()[0] not in SEARCHES]
    assert offered
    for line in [*offered, *begun]:
        run.execute(line)
        run.execute(f"goto {here}")


@named
def test_a_saved_run_plays_again(names: tuple[str, ...], tmp_path: Path) -> None:
    run = greeted(names)
    run.execute(f"recover {name_text(names[-1])}")
    run.execute("heal")
    run.execute("finish")
    saved = as_scenario(run, "Saved")
    for pid, node in run.world.nodes.items():  # as a counterexample may expect
        saved.end |= expect_values(run, pid, (each[:2] for each in variables(node)))
        saved.end |= expect_status(run, pid)
    write(saved, tmp_path / "saved.toml")
    again = Playback(load(tmp_path / "saved.toml"))
    for _ in again.play():
        pass
    assert script_lines(again.session) == script_lines(run)
    assert {e.ok for e in again.end()} == {True} and len(again.end()) > len(names)


@named
def test_other_tools_can_read_the_names(names: tuple[str, ...]) -> None:
    run = greeted(names)
    run.execute("step")
    drawn = as_mermaid(run, "Names")
    known = re.findall(r"^    participant (\w+)", drawn, re.MULTILINE)
    assert len({*known}) == len(names) and "end" not in known
    assert f"    {known[0]}->>{known[1]}: m1 Hello" in drawn
    fields = re.findall(r"(\S+) \|->", as_tla(run, "names"))
    assert all(re.fullmatch(r"\W*\w+", field, re.ASCII) for field in fields) and "[IF" not in fields
    assert len(json.loads(as_itf(run, "Names"))["vars"]) == len(names) + 3
