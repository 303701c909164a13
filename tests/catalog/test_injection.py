"""A known bug changes the nodes or is refused, also in a copy of a protocol."""

import shutil
from pathlib import Path

import pytest

from playground.catalog import catalog
from playground.protocol.role import kinds
from playground.text.errors import BadInput
from tests.sweeps import sweep


def copy_with_siblings(name: str, folder: Path) -> str:
    source = Path(catalog.load(name).module.__file__)
    for ending in ("", "_wrong", "_traitor"):
        if (file := source.with_stem(source.stem + ending)).exists():
            shutil.copy(file, folder)
    return str(folder / source.name)


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_no_bug_is_accepted_without_effect(name, tmp_path):
    for protocol in (catalog.load(name), catalog.load(copy_with_siblings(name, tmp_path))):
        for bug in protocol.bugs.values():
            try:
                nodes = protocol.setup({"bug": bug.name})
            except BadInput as refusal:
                if protocol.name == name and "but this setup has only" not in refusal.sentence:
                    raise
            else:
                assert bug.role in {type(part) for node in nodes for part in kinds(node)}


def test_the_advice_for_a_copied_bug_makes_it_work(tmp_path):
    copy = copy_with_siblings("paxos", tmp_path)
    old, new = "from protocols.consensus.paxos import", "from paxos import"
    with pytest.raises(BadInput, match=f"in paxos_wrong.py, write '{new}' for '{old}'"):
        catalog.load(copy).setup({"bug": "decide_on_accept"})
    wrong = tmp_path / "paxos_wrong.py"
    wrong.write_text(wrong.read_text().replace(old, new))
    nodes = catalog.load(copy).setup({"bug": "decide_on_accept"})
    assert "DecideOnAccept" in {type(node).__name__ for node in nodes}


def test_copied_strategies_that_extend_the_original_get_a_warning(tmp_path):
    protocol = catalog.load(copy_with_siblings("bracha_broadcast", tmp_path))
    with pytest.warns(UserWarning, match="are not used: .* write 'from bracha_broadcast import'"):
        assert list(protocol.strategies(type(protocol.setup()[0]))) == ["silent"]


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_an_included_bug_cites_its_properties_by_name(name):
    protocol = catalog.load(name)
    cited = {each for bug in protocol.bugs.values() for each in bug.breaks}
    assert cited <= {each.name for each in protocol.properties}
