"""Sessions of real programs."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from playground import consent
from playground.maelstrom import reactions
from tests.cli.conftest import cli as cli

collect_ignore_glob = ["*"] if os.name != "posix" else []


@pytest.fixture(autouse=True)
def isolated(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """No consent, process or journal carries over from one test to the next."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    with consent.set_policy():
        yield
    reactions.stop_all()
