"""The files that the Markdown refers to: the pages' figures, and a course's images."""

import re
import unicodedata
from collections.abc import Callable, Sequence
from itertools import chain, count

from playground.slides.page import Image, Page
from playground.slides.signed_files import name_image
from playground.slides.svg import render_bare_figure

PICTURE_NAMES = re.compile(r"fig/(\d{2,}-[a-z0-9-]+-\d{2,}\.svg|image-\w+\.\w+)")

MAX_STEM_LENGTH = 32


class Pictures:
    """The content of each file by its path. Equal figures share a file.

    A figure is named as in `fig/03-dueling-leaders-07.svg`: the third lesson's seventh. So an edit
    of one lesson renames no figure of another. For the same reason, a page that replaces a long run
    always has a file of its own, even if it shows only text: users' decks may refer to that.

    If a name `is_taken` by other content, the figure becomes `fig/03-dueling-leaders-v2-07.svg`.
    """

    def __init__(self, pages: Sequence[Page], is_taken: Callable[[str, str], bool]) -> None:
        self.files: dict[str, str | bytes] = {}
        self._figure_paths: dict[int, str] = {}  # by the id of the page
        paths: dict[tuple[str, str], str] = {}  # by content, and by the place of a replaced run
        lessons = 0
        figures = 0
        stem = "00-figure"
        for page in pages:
            if page.kind == "lesson":
                lessons += 1
                figures = 0
                stem = f"{lessons:02}-{_make_stem(page.title)}"
            images = [block for block in page.text if isinstance(block, Image)]
            self.files |= {locate_image(image): image.data for image in images}
            drawn = page.spare or page
            if not drawn.figure.elements:
                continue
            svg = render_bare_figure(drawn)
            key = svg, page.place if page.replaces_run else ""
            if key not in paths:
                figures += 1
                stems = chain([stem], (f"{stem}-v{version}" for version in count(2)))
                names = (f"fig/{each}-{figures:02}.svg" for each in stems)
                paths[key] = next(name for name in names if not is_taken(name, svg))
                self.files[paths[key]] = svg
            self._figure_paths[id(page)] = paths[key]

    def locate_figure(self, page: Page) -> str:
        return self._figure_paths[id(page)]


def locate_image(image: Image) -> str:
    return f"fig/{name_image(image.data, f'.{image.format}')}"


def _make_stem(title: str) -> str:
    """Return a title's first words in ASCII, which TeX and every file system accept."""
    letters = unicodedata.normalize("NFKD", title).encode("ascii", "ignore").decode()
    words = re.findall(r"[a-z0-9]+", letters.lower())
    return "-".join(words)[:MAX_STEM_LENGTH].rstrip("-") or "figure"
