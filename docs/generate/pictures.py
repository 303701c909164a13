"""Generate the screenshots in docs/:  python -m docs.generate.pictures

Each plays a scenario or comparison with the keys that a person would press, without a terminal.
"""

import asyncio
import html
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

from playground.catalog import catalog, comparisons, scenario, scenarios
from playground.folders import DATA_VARIABLE
from playground.player.open_session import OpenSession
from playground.session.journal.journal import Journal
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from playground.tui.screens.play import Play

IMAGES = Path(__file__).parents[1] / "images"
LIMIT = 250_000
"""The size limit of a screenshot in bytes, so that pages load quickly."""

FONT = "ui-monospace, 'Cascadia Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace"
"""Commonly installed fonts, so that a screenshot loads no web font."""


class Picture(NamedTuple):
    """`keys` are pressed one after the other; one that begins with ":" is a line that is typed.

    `scenario` may be a comparison or protocol.  `shows` is what the surrounding text describes.
    """

    name: str
    scenario: str
    size: tuple[int, int]
    keys: tuple[str, ...]
    shows: tuple[str, ...]

    @property
    def path(self) -> Path:
        return IMAGES / f"{self.name}.svg"


SIZE = (120, 40)
DUEL = ("space",) * 5
"""The keys that play the duel until both leaders' Accept messages are in flight."""

REFUSAL = "a1 refuses A in (1,p1): it has promised the higher (1,p2)"
"""The reason that the duel then shows, and that the pages quote."""

PICTURES = (
    Picture(
        "cluster",
        "replication/raft",
        SIZE,
        (":ask p1 Submit command=A", ":run live 14", ":cut {p1} | {p2,p3}",
         ":ask p1 Submit command=X", ":run live 12",
         ":ask p2 Submit command=Y", ":run live 5", "space"),
        ("p1 ★ LEADER · term 1", "p2 ★ LEADER · term 2", "pending: only at p1 (cut off)",
         "committed in slot 4"),
    ),
    Picture(
        "duel",
        "consensus/px_duel",
        SIZE,
        DUEL,
        ("Dueling leaders · 4 of 11", "1 of 6 in flight", REFUSAL, " now ", "safe so far"),
    ),
    Picture(
        "lecture",
        "synchronous/om1_n4_commander",
        (100, 30),
        ("L", *("space",) * 5),
        ("c ☠ TRAITOR", "Order RETREAT", "if all three retreated?"),
    ),
    Picture(
        "broken",
        "consensus/px_duel",
        SIZE,
        (*DUEL, ":deliver Accept p2>a1,a2", ":forge Accept p1>a1,a2 n=(9,p1) value=A",
         ":deliver Accept p1>a1,a2 n=(9,p1)"),
        ("Agreement is violated", "ballot 1 of p2 chose B, ballot 9 of p1 chose A",
         "Not a bug: the model excludes forged Accept",
         "a2 overwrites B with A: no promise forbids (9,p1)"),
    ),
    Picture(
        "commander",
        "synchronous/om1_n4_commander",
        SIZE,
        ("space",) * 7,
        ("An equivocating commander", "byzantine 1/1, n=4 > 3f", "c ☠ TRAITOR",
         "Order RETREAT"),
    ),
    Picture(
        "cap",
        "compare/cap_tour",
        SIZE,
        ("space",) * 12,
        ("four stores in one partition", "✗ unavailable", "✗ inconsistent", "write B → waits",
         "step 5b of 8"),
    ),
)  # fmt: skip


async def screenshot(picture: Picture) -> str:
    """Return a screenshot as self-contained SVG."""
    with TemporaryDirectory() as folder, opened(picture.scenario, Path(folder)) as app:
        app.animation_level = "none"
        async with app.run_test(size=picture.size) as pilot:
            for key in picture.keys:
                await pilot.press(*(chain(key, ["enter"]) if key.startswith(":") else [key]))
            if isinstance(app.screen, Play):  # else the verdicts would depend on the idle time
                app.screen.verdicts.finish()
            await pilot.pause()
            svg = app.export_screenshot(title=f"playground {picture.scenario.split('/')[1]}")
    return portable(svg)


@contextmanager
def opened(name: str, folder: Path) -> Iterator[Playground]:
    """Return the app on a scenario, comparison or protocol, with its data in `folder`."""
    with patch.dict(os.environ, {DATA_VARIABLE: str(folder)}):  # not the author's own choices
        yield from _open(name, folder)


def _open(name: str, folder: Path) -> Iterator[Playground]:
    if comparisons.exists(name):
        yield Playground(lanes=SideBySide(comparisons.find(name)))
        return
    playback = Playback(scenario.load(scenarios.find(name))) if scenarios.exists(name) else None
    session = playback.session if playback else Session(catalog.load(name))
    journal = Journal.begin(session, playback, folder)
    yield Playground(opened=OpenSession(session, playback, journal))
    journal.close()


def portable(svg: str) -> str:
    """Switch an SVG to local fonts, stretched to the grid so that box lines have no gaps."""
    svg = re.sub(r"@font-face\s*{.*?}\s*", "", svg, flags=re.DOTALL)
    svg = re.sub(r"font-family: Fira Code[^;]*;\s*font-size: 20px", f"font-family: {FONT};\n"
                 "        font-size: 21px", svg)  # fmt: skip
    return svg.replace(" textLength=", ' lengthAdjust="spacingAndGlyphs" textLength=')


def rows(svg: str) -> list[str]:
    """The text of a picture, line by line."""
    lines: dict[float, str] = {}
    for x, y, part in _TEXT.findall(svg):
        line = lines.get(float(y), "")
        lines[float(y)] = line.ljust(round(float(x) / _COLUMN)) + html.unescape(part)
    return [lines[y].replace("\xa0", " ") for y in sorted(lines)]


_TEXT = re.compile(r'<text [^>]*?x="([\d.]+)" y="([\d.]+)" [^>]*textLength[^>]*>(.*?)</text>')
_COLUMN = 12.2


def main() -> None:
    for picture in PICTURES:
        svg = asyncio.run(screenshot(picture))
        picture.path.write_text(svg, encoding="utf-8")


if __name__ == "__main__":
    main()
