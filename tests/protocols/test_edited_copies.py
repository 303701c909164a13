"""A copy of a protocol's main file is judged by the properties that it imports from `_` files."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.catalog.protocol_index import files
from tests.helpers import played
from tests.protocols.planting import list_failed

EDITS = {
    "available/dynamo": (
        ("self.keep(key, {version})", "pass"),
        ["ask w1 Put value=A key=x", "finish"],
        {"on_w_nodes", "nothing_lost"},
    ),
    "replication/azure_stream": (
        ("self.replicas |= {number: Replica((*replica.blocks, block))}", "pass"),
        ["ask c1 Append value=A then Read", "finish"],
        {"results_correct"},
    ),
}


@pytest.mark.parametrize("name", EDITS)
def test_a_copy_of_the_main_file_fails_only_after_a_harmful_edit(name: str, tmp_path: Path) -> None:
    edit, script, broken = EDITS[name]
    source = files()[name].read_text("utf-8")
    plain, edited = tmp_path / "plain.py", tmp_path / "edited.py"
    plain.write_text(source, "utf-8")
    edited.write_text(source.replace(*edit), "utf-8")
    assert load(str(plain)).properties == load(name).properties
    assert load(str(plain)).pictures == load(name).pictures
    assert list_failed(played(str(plain), *script)) == set()
    assert list_failed(played(str(edited), *script)) == broken
