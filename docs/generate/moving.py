"""Generate the README's animation:  python -m docs.generate.moving

The screen at several moments, one after another.  A row that stays as it is is drawn once.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator
from html import escape
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from rich.segment import Segment
from rich.style import Style

from docs.generate.pictures import DUEL, FONT, HERE, opened
from playground.tui.app import Playground

PATH = HERE / "forged.svg"
LIMIT = 100_000
"""The size limit in bytes, since this is the first picture that a reader loads."""

COLUMNS, ROWS = 120, 40
WIDTH, HEIGHT = 8.4, 17
"""The size of a character cell."""

GROUND, INK = "#14171c", "#e4e6ea"
"""The default background and foreground colours."""


class Moment(NamedTuple):
    """A frame: the keys that lead to it, its duration, and a text that it must show."""

    keys: tuple[str, ...]
    seconds: int
    shows: str


MOMENTS = (
    Moment((*DUEL, ":deliver Accept p2>a1,a2", "enter"), 4, "accepted"),
    Moment((":forge Accept p1>a1,a2 n=(9,p1) value=A",), 3, ":forge Accept"),
    Moment(("enter",), 3, "! forged"),
    Moment((":deliver Accept p1>a1,a2 n=(9,p1)", "enter"), 7, "AGREEMENT is violated"),
)

BLANK = "\u00a0"
"""A space character that SVG does not collapse."""

Row = tuple[tuple[int, str, Style | None], ...]
"""A screen row: its texts, each with a column and a style."""


async def frames() -> list[list[Row]]:
    """Return the screen rows of each frame."""
    found = []
    with TemporaryDirectory() as folder, opened("consensus/px_duel", Path(folder)) as app:
        app.animation_level = "none"
        async with app.run_test(size=(COLUMNS, ROWS)) as pilot:
            for moment in MOMENTS:
                for key in moment.keys:
                    await pilot.press(*(key if key.startswith(":") else [key]))
                await pilot.pause()
                found.append(rows(app))
    return found


def rows(app: Playground) -> list[Row]:
    return [tuple(_texts(strip)) for strip in app.screen._compositor.render_strips()]


def _texts(strip: Iterable[Segment]) -> Iterator[tuple[int, str, Style | None]]:
    column = 0
    for look, parts in groupby(strip, key=lambda part: part.style):
        text = "".join(part.text for part in parts)
        yield column, text, look
        column += len(text)


def drawn(screens: list[list[Row]]) -> str:
    """Return a self-contained animated SVG. With reduced motion, it shows the last frame."""
    looks: dict[str, str] = {}
    spans: dict[tuple[int, int], list[str]] = {}
    for y in range(ROWS):
        first = 0
        for row, same in groupby(screen[y] for screen in screens):
            last = first + len([*same])
            spans.setdefault((first, last), []).append(_row(y, row, looks))
            first = last
    size = f"{COLUMNS * WIDTH:.0f} {ROWS * HEIGHT}"
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size}">'
    styles = [f".{name}{{{css}}}" for css, name in looks.items()]
    styles += [_timed(first, last) for first, last in spans]
    groups = [f'<g class="t{a}{b}">{"".join(told)}</g>' for (a, b), told in spans.items()]
    font = f"text{{font:14px {FONT}}}"
    font += "@media(prefers-reduced-motion){g{animation:none!important}}"
    ground = f'<path fill="{GROUND}" d="M0 0h{COLUMNS * WIDTH:.0f}v{ROWS * HEIGHT}H0"/>'
    return f"{head}<style>{font}{''.join(styles)}</style>{ground}{''.join(groups)}</svg>\n"


def _timed(first: int, last: int) -> str:
    """Return the CSS that shows an element during a range of frames."""
    times = [sum(moment.seconds for moment in MOMENTS[:n]) for n in range(len(MOMENTS) + 1)]
    whole, name = times[-1], f"t{first}{last}"
    shown = "visible" if last == len(MOMENTS) else "hidden"
    if (first, last) == (0, len(MOMENTS)):
        return ""
    begin, end = (100 * times[n] / whole for n in (first, last))
    frames = "0%{visibility:hidden}" if begin else ""
    frames += f"{begin:.2f}%{{visibility:visible}}"
    frames += f"{end:.2f}%{{visibility:hidden}}" if end < 100 else ""
    rule = f".{name}{{visibility:{shown};animation:{name} {whole}s step-end infinite}}"
    return f"{rule}@keyframes {name}{{{frames}}}"


def _row(y: int, row: Row, looks: dict[str, str]) -> str:
    told = []
    for ground, parts in groupby(row, key=lambda part: _ground(part[2])):
        own = [*parts]
        x, end = own[0][0] * WIDTH, (own[-1][0] + len(own[-1][1])) * WIDTH
        if ground != GROUND:
            name = looks.setdefault(f"fill:{ground}", f"b{len(looks)}")
            told.append(
                f'<path class="{name}" d="M{x:.0f} {y * HEIGHT}H{end:.0f}v{HEIGHT}H{x:.0f}"/>'
            )
        told += [_text(y, part, looks) for part in own if part[1].strip()]
    return "".join(told)


def _text(y: int, part: tuple[int, str, Style | None], looks: dict[str, str]) -> str:
    column, text, look = part
    name = looks.setdefault(_css(look), f"b{len(looks)}")
    x = (column + len(text) - len(text.lstrip())) * WIDTH
    inner = text.strip()
    place = f'x="{x:.1f}" y="{y * HEIGHT + 13}" textLength="{len(inner) * WIDTH:.1f}"'
    return f'<text class="{name}" {place}>{escape(inner).replace(" ", BLANK)}</text>'


def _ground(look: Style | None) -> str:
    return look.bgcolor.get_truecolor().hex if look and look.bgcolor else GROUND


def _css(look: Style | None) -> str:
    colour = look.color.get_truecolor().hex if look and look.color else INK
    bold = ";font-weight:bold" if look and look.bold else ""
    return f"fill:{colour}{bold}{';font-style:italic' if look and look.italic else ''}"


def main() -> None:
    PATH.write_text(drawn(asyncio.run(frames())), encoding="utf-8")


if __name__ == "__main__":
    main()
