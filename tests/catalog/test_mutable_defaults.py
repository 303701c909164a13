"""The fix that the error for a mutable default recommends works."""

import re
from pathlib import Path

import pytest

from playground.catalog import catalog, scenario
from playground.cli import scaffold
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario
from playground.session.session import Session
from playground.text.errors import BadInput

IMPORTS = """from collections import defaultdict, deque
from dataclasses import field
from playground.protocol import Map, stable
item = key = value = 7
"""


@pytest.mark.parametrize(
    "declaration",
    [
        "list = []",
        "list[int] = [1]",
        "list[list[int]] = [[1], []]",
        "dict = {}",
        "dict[int, int] = defaultdict(int)",
        "set = set()",
        "set[int] = stable({1, 2})",
        "list = stable([])",
        "deque = deque()",
        "list = field(default_factory=list)",
        "dict = field(default_factory=dict)",
        "deque = field(default_factory=deque)",
        "list = stable(field(default_factory=list))",
    ],
)
def test_the_recommended_declaration_and_update_run_and_can_be_saved(tmp_path, declaration):
    def start(declared, update):
        source = Path(scaffold.__file__).with_name("echo.py").read_text()
        source = source.replace("Server(Role):", f"Server(Role):\n    {declared}")
        path = tmp_path / "remembering.py"
        path.write_text(IMPORTS + source.replace("to=src)", f"to=src); {update}"))
        return Session(catalog.load(str(path)))

    with pytest.raises(BadInput, match=r"Server\.hist") as error:
        start(f"hist: {declaration}", "pass")
    session = start(*re.findall("`(.*?)`", str(error.value)))
    for line in ("ask c1 Submit text=A", "step"):
        session.execute(line)
    server = session.world.nodes["s"]
    assert 7 in server.hist
    assert ("hist" in server.stable_fields) == ("stable" in declaration)
    saved = Playback(scenario.parse(scenario.dump(as_scenario(session, "T")), tmp_path / "t.toml"))
    assert [*saved.play()] and all(each.ok for each in saved.end())
