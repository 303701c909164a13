"""Exported slides in headless Chromium."""

import re
import subprocess
from base64 import b64encode
from pathlib import Path
from typing import Any

import pytest

from playground.catalog import comparisons
from playground.slides.folder import write_slides
from tests.slides.checks import make_deck
from tests.systems import needs

pytestmark = pytest.mark.slow

CURRENT = """[...document.querySelectorAll("section")]
    .flatMap((slide, index) => slide.checkVisibility() ? [index + 1] : [])"""

MISPLACED = """() => {
  const texts = [...document.querySelectorAll(".current text")]
    .map((text) => [text.textContent, text.getBoundingClientRect()]);
  const outside = texts.filter(([, a]) => a.left < 0 || a.right > 1880 || a.bottom > 1080);
  // A symbol from a fallback font may be a little wider than its cell.
  const words = texts.filter(([text]) => text.length > 1);
  const overlapping = words.filter(([, a]) => words.some(([, b]) => a !== b
    && Math.min(a.right, b.right) - Math.max(a.left, b.left) > 3
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 3));
  return [...outside, ...overlapping].map(([text]) => text);
}"""


def open_slides(chromium: Any, name: str, folder: Path) -> tuple[Any, int]:
    slides = make_deck(comparisons.find(name)).pages
    write_slides(slides, folder)
    page = chromium.new_page(viewport={"width": 1920, "height": 1080}, offline=True)
    page.goto((folder / "index.html").as_uri())
    return page, len(slides)


def test_keys_clicks_and_the_fragment_step_and_each_slide_prints_on_a_page(
    chromium: Any, tmp_path: Path
) -> None:
    page, count = open_slides(chromium, "rf_figure8", tmp_path)
    for key, number in [("ArrowLeft", 1), ("Space", 2), ("End", count), ("PageUp", count - 1)]:
        page.keyboard.press(key)
        page.wait_for_url(f"**#{number}")
        assert page.evaluate(CURRENT) == [number]
    page.goto(f"{page.url.partition('#')[0]}#3")
    page.reload()
    for x, number in [(1000, 4), (100, 3)]:
        page.mouse.click(x, 500)
        assert page.evaluate(CURRENT) == [number]
    for paper in ({"prefer_css_page_size": True}, {"format": "A4", "landscape": True}):
        assert len(re.findall(rb"/Type /Page\b", page.pdf(**paper))) == count


DIFFERENCE = """async ([one, other]) => {
  const read = async (source) => {
    const image = new Image();
    image.src = "data:image/png;base64," + source;
    await image.decode();
    const context = new OffscreenCanvas(480, 270).getContext("2d");
    context.imageSmoothingQuality = "high";
    context.drawImage(image, 0, 0, 480, 270);
    return context.getImageData(0, 0, 480, 270).data;
  };
  const [a, b] = [await read(one), await read(other)];
  const near = [-1920, 0, 1920].flatMap((row) => [-8, -4, 0, 4, 8].map((column) => row + column));
  const count = (a, b) =>
    a.filter((value, at) => value < 170 && near.every((by) => b[at + by] > 215)).length;
  return (count(a, b) + count(b, a)) / a.filter((value) => value < 170).length;
}"""
"""The share of the ink that is only in one of two pictures. Text may drift by a few pixels."""


@needs("rsvg-convert")
@pytest.mark.parametrize("name", ["rf_figure8", "three_generals", "chord_lookup"])
def test_a_slide_looks_the_same_without_a_browser(chromium: Any, tmp_path: Path, name: str) -> None:
    page, _ = open_slides(chromium, name, tmp_path)
    for path in sorted(tmp_path.glob("*.svg")):
        other = subprocess.run(["rsvg-convert", path], capture_output=True, check=True).stdout
        pictures = [b64encode(each).decode() for each in (page.screenshot(), other)]
        assert page.evaluate(DIFFERENCE, pictures) < 0.02, path.name
        page.keyboard.press("Space")
    page.keyboard.press("Home")
    assert page.evaluate(DIFFERENCE, [b64encode(page.screenshot()).decode(), pictures[1]]) > 0.3


@pytest.mark.parametrize("name", ["px_duel", "cap_tour"])
def test_no_text_overflows_or_overlaps_in_any_font(
    chromium: Any, tmp_path: Path, name: str
) -> None:
    page, count = open_slides(chromium, name, tmp_path)
    for style in ("text { opacity: 1 }", "text, tspan { font-family: 'DejaVu Sans', Verdana }"):
        page.add_style_tag(content=style)
        page.keyboard.press("Home")
        for _ in range(count):
            assert page.evaluate(MISPLACED) == []
            page.keyboard.press("Space")
