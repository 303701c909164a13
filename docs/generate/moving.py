"""Generate the README's animation:  python -m docs.generate.moving

The screen at several moments, one after another.  A row that stays as it is is drawn once.
"""

import asyncio
from collections.abc import Iterable, Iterator
from html import escape
from itertools import accumulate, groupby
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from rich.segment import Segment
from rich.style import Style

from docs.generate.pictures import DUEL, FONT, IMAGES, REFUSAL, opened
from playground.tui.app import Playground
from playground.tui.dialogs.forge_sheet import ForgeSheet
from playground.tui.screens.play import Play
from playground.tui.widgets.stage import Stage
from playground.views.stage.motion import Motion

PATH = IMAGES / "forged.svg"
LIMIT = 150_000
"""The size limit in bytes, since this is the first picture that a reader loads."""

COLUMNS, ROWS = 110, 38
WIDTH, HEIGHT = 8.4, 17
"""The size of a character cell."""

GROUND, INK = "#14171c", "#e4e6ea"
"""The default background and foreground colours."""


class Moment(NamedTuple):
    """A still screen: the key that leads to it, its duration, and a text that it must show."""

    key: str
    seconds: float
    shows: str


MOMENTS = (
    Moment("", 4, f"If it arrives, {REFUSAL}"),
    Moment("enter", 1.5, "AcceptRefused"),
    Moment("down", 2, "a2 would send Accepted"),
    Moment("enter", 1, "Accepted"),
    Moment("enter", 1.5, "a3 received Accept"),
    Moment("f", 4, "Violates Agreement"),
    Moment("enter", 2, "☠ Decide"),
    Moment("enter", 5, "Not a bug"),
)

MOTION_FRAMES, MOTION_SECONDS = 6, 0.1
"""The frames in which the messages of one step move, and the duration of each."""

BLANK = "\u00a0"
"""A space character that SVG does not collapse."""

Row = tuple[tuple[int, str, Style | None], ...]
"""A screen row: its texts, each with a column and a style."""


Frame = tuple[list[Row], float]
"""A screen and its duration."""


async def frames() -> list[Frame]:
    """Return the moments, and between them the movements of the messages."""
    found: list[Frame] = []
    with TemporaryDirectory() as folder, opened("consensus/px_duel", Path(folder)) as app:
        app.animation_level = "none"  # the frames are drawn here, at exact times
        async with app.run_test(size=(COLUMNS, ROWS)) as pilot:
            await pilot.press(*DUEL)
            stage = app.screen.query_one(Stage)
            for moment in MOMENTS:
                old, before = stage.drawing, stage.selection.state
                await pilot.press(*moment.key.split())
                if isinstance(app.screen, Play):  # else the verdicts would depend on the idle time
                    app.screen.verdicts.finish()
                await pilot.pause()
                while isinstance(app.screen, ForgeSheet) and not app.screen.attacks.is_complete:
                    await pilot.pause()
                still = rows(app)
                assert moment.shows in "".join(text for row in still for _, text, _ in row), moment
                if stage.selection.state is not before and old and stage.drawing and app.opened:
                    last = app.opened.session.last()
                    found += _move(app, stage, Motion(old, stage.drawing, last)) if last else []
                found.append((still, moment.seconds))
    return found


def _move(app: Playground, stage: Stage, motion: Motion) -> Iterator[Frame]:
    still = [stage.line(y) for y in range(stage.count())]
    for frame in range(1, MOTION_FRAMES):
        lines = motion.draw(frame / MOTION_FRAMES)
        stage.show([*lines, *still[len(lines) :]])
        yield rows(app), MOTION_SECONDS
    stage.show(still)


def rows(app: Playground) -> list[Row]:
    return [tuple(_texts(strip)) for strip in app.screen._compositor.render_strips()]


def _texts(strip: Iterable[Segment]) -> Iterator[tuple[int, str, Style | None]]:
    column = 0
    for look, parts in groupby(strip, key=lambda part: part.style):
        text = "".join(part.text for part in parts)
        yield column, text, look
        column += len(text)


def drawn(screens: list[Frame]) -> str:
    """Return a self-contained animated SVG. With reduced motion, it shows the last frame."""
    looks: dict[str, str] = {}
    spans: dict[tuple[int, int], list[str]] = {}
    for y in range(ROWS):
        first = 0
        for row, same in groupby(screen[y] for screen, _ in screens):
            last = first + len([*same])
            spans.setdefault((first, last), []).append(_row(y, row, looks))
            first = last
    size = f"{COLUMNS * WIDTH:.0f} {ROWS * HEIGHT}"
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size}">'
    styles = [f".{name}{{{css}}}" for css, name in looks.items()]
    times = [0, *accumulate(seconds for _, seconds in screens)]
    styles += [_timed(times, first, last) for first, last in spans]
    groups = [f'<g class="t{a}-{b}">{"".join(told)}</g>' for (a, b), told in spans.items()]
    font = f"text{{font:14px {FONT}}}"
    font += "@media(prefers-reduced-motion){g{animation:none!important}}"
    ground = f'<path fill="{GROUND}" d="M0 0h{COLUMNS * WIDTH:.0f}v{ROWS * HEIGHT}H0"/>'
    return f"{head}<style>{font}{''.join(styles)}</style>{ground}{''.join(groups)}</svg>\n"


def _timed(times: list[float], first: int, last: int) -> str:
    """Return the CSS that shows an element during a range of frames."""
    whole, name = times[-1], f"t{first}-{last}"
    shown = "visible" if last == len(times) - 1 else "hidden"
    if (first, last) == (0, len(times) - 1):
        return ""
    begin, end = (100 * times[n] / whole for n in (first, last))
    frames = "0%{visibility:hidden}" if begin else ""
    frames += f"{begin:.2f}%{{visibility:visible}}"
    frames += f"{end:.2f}%{{visibility:hidden}}" if end < 100 else ""
    rule = f".{name}{{visibility:{shown};animation:{name} {whole:.1f}s step-end infinite}}"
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
