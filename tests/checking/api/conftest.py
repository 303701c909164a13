"""A small project with a protocol that has a bug."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.checking.api.projects import RELAY, forget_modules


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The working directory, with design/relay.py, which Python can import."""
    root = tmp_path / "project"
    (root / "design").mkdir(parents=True)
    (root / "tests").mkdir()
    (root / "design" / "relay.py").write_text(RELAY)
    monkeypatch.chdir(root)
    monkeypatch.syspath_prepend(root / "design")
    yield root
    forget_modules(tmp_path)
