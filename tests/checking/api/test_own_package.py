"""Projects that have a package `protocols` of their own."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.running import environment

VARIANT = '''"""Paxos with an acceptor of this project."""
from protocols.consensus.paxos import *
from protocols.consensus import paxos
from protocols.sizes import ACCEPTORS

class Own(paxos.Acceptor): pass

def setup() -> Nodes:
    nodes = paxos.setup(acceptors=ACCEPTORS)
    return [Own(**vars(n)) if isinstance(n, paxos.Acceptor) else n for n in nodes]
'''

TEST = """
from playground.testing import load, simulate

def test_it():
    from protocols import variant
    from protocols.substrate import rpc

    for form in (variant, load("protocols/variant.py", __file__), rpc, "paxos"):
        assert not simulate(form).bug
"""


@pytest.fixture(params=["regular", "namespace"])
def own(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    (tmp_path / "protocols").mkdir()
    if request.param == "regular":
        (tmp_path / "protocols" / "__init__.py").touch()
    (tmp_path / "protocols" / "sizes.py").write_text("ACCEPTORS = 1\n")
    (tmp_path / "protocols" / "variant.py").write_text(VARIANT)
    (tmp_path / "test_variant.py").write_text(TEST)
    return tmp_path


@pytest.mark.parametrize(
    "command",
    [
        "pytest -q -p no:xdist -p no:textual-snapshot",
        "playground simulate protocols/variant.py",
    ],
    ids=["pytest", "command"],
)
def test_its_protocols_extend_included_roles(own: Path, command: str) -> None:
    arguments = [sys.executable, "-m", *command.split()]
    ran = subprocess.run(arguments, cwd=own, env=environment(), capture_output=True, text=True)
    assert ran.returncode == 0, ran.stdout + ran.stderr


def write_family(project: Path) -> Path:
    """Write the variant into a folder without `__init__.py`, and return its file."""
    family = project / "protocols" / "mine"
    family.mkdir(parents=True)
    (family / "sizes.py").write_text("ACCEPTORS = 1\n")
    (family / "variant.py").write_text(VARIANT.replace("protocols.sizes", "protocols.mine.sizes"))
    return family / "variant.py"


def test_a_second_copy_of_a_package_is_refused(tmp_path: Path) -> None:
    files = [str(write_family(tmp_path / name)) for name in ("one", "two")]
    code = f"from playground.testing import *\nfor f in {files}: print(len(load(f).setup({{}})))"
    ran = subprocess.run(
        [sys.executable, "-c", code], env=environment(), capture_output=True, text=True
    )
    assert ran.stdout == "3\n" and "of another copy is already imported" in ran.stderr
