"""The screen works with the oldest and the newest release of Textual that the package allows."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.helpers import ROOT

(RANGE,) = re.findall(r'"textual>=([\d.]+),<=([\d.]+)"', (ROOT / "pyproject.toml").read_text())

TOUR = """
import asyncio, sys, textual
from tests.tui.driver import playing

async def tour():
    async with playing("paxos") as d:
        assert "p1 proposer" in d.text()
        for keys in ["enter"], ["tab", "tab"], ["f", "escape"], ["a", "escape"], ["?", "escape"]:
            await d.press(*keys)
        for d.app.theme in d.app.available_themes:
            await d.pilot.pause()
        assert d.where == "Play" and d.step == 2 and "p1 proposer" in d.text()

assert textual.__version__ == sys.argv[1]
asyncio.run(tour())
"""

ENVIRONMENT = dict(os.environ)
"""The environment before `HOME` is replaced, since that has pip's configuration."""


@pytest.mark.slow
@pytest.mark.parametrize("version", RANGE)
def test_the_screen_opens_at_each_end_of_the_range(version: str, tmp_path: Path) -> None:
    target = str(tmp_path / "packages")
    pip = [sys.executable, "-m", "pip", "install", "--no-deps", "--no-compile", "--target", target]
    if subprocess.run([*pip, f"textual=={version}"], env=ENVIRONMENT, check=False).returncode:
        pytest.skip(f"pip cannot install Textual {version}")
    paths = {"PYTHONPATH": os.pathsep.join([target, str(ROOT)])}
    subprocess.run([sys.executable, "-c", TOUR, version], env=os.environ | paths, check=True)
