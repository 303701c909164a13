"""Facts about the pictures in docs/: they are of the program as it is."""

import asyncio
import re

import pytest

from docs.generate import figures, moving
from docs.generate.pictures import LIMIT, PICTURES, REFUSAL, Picture, rows, screenshot
from tests.helpers import ROOT
from tests.tui.conftest import no_valence, quick_apps  # noqa: F401

each_picture = pytest.mark.parametrize("picture", PICTURES, ids=lambda picture: picture.name)


def keys(picture: list[str]) -> str:
    """The last line of the screen."""
    return picture[-1].strip()


@each_picture
def test_a_picture_shows_what_the_text_around_it_says_and_the_keys_of_today(
    picture: Picture,
) -> None:
    fresh, kept = (
        rows(asyncio.run(screenshot(picture))),
        rows(picture.path.read_text(encoding="utf-8")),
    )
    for text in picture.shows:
        assert text in "\n".join(fresh), "the script leads to another moment"
        assert text in "\n".join(kept), "run make docs"
    assert keys(kept) == keys(fresh), "run make docs"


@each_picture
def test_a_picture_is_small_and_needs_nothing_from_elsewhere(picture: Picture) -> None:
    svg = picture.path.read_text(encoding="utf-8")
    assert len(svg.encode()) < LIMIT
    assert not re.search(r"url\((?!#)|@import|@font-face|<script|<image", svg)


@each_picture
def test_a_picture_is_on_one_page(picture: Picture) -> None:
    docs = picture.path.parents[1]
    pages = [docs.parent / "README.md", *docs.glob("*.md")]
    link = re.compile(rf"\]\((docs/)?images/{picture.path.name}\)")
    assert sum(len(link.findall(page.read_text(encoding="utf-8"))) for page in pages) == 1


def test_the_exported_figures_are_those_of_today() -> None:
    for path, svg in figures.draw_figures().items():
        assert path.read_text(encoding="utf-8") == svg, "run make docs"


def test_the_picture_that_moves_shows_how_a_forgery_breaks_agreement() -> None:
    assert len(asyncio.run(moving.frames())) > len(moving.MOMENTS)  # each moment checks itself
    kept = moving.PATH.read_text(encoding="utf-8")
    assert len(kept.encode()) < moving.LIMIT and "Agreement\u00a0is\u00a0violated" in kept


def test_the_readmes_first_picture_is_described_with_the_reason_that_it_shows() -> None:
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    description, path = re.findall(r"!\[([^]]*)\]\(([^)]*)\)", readme)[0]
    assert ROOT / path == moving.PATH and REFUSAL in description
    assert REFUSAL in moving.MOMENTS[0].shows
