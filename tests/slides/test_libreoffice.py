"""LibreOffice opens the exported slides, and prints them as they were laid out."""

import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import pytest

from playground.catalog import scenarios
from playground.slides.deck import Deck, open_script
from playground.slides.folder import write_slides
from playground.slides.geometry import Rectangle
from playground.slides.page import Page
from playground.slides.powerpoint import write_presentation
from playground.slides.prose import measure
from playground.slides.slide import HEIGHT, WIDTH, Shape, Text
from playground.slides.text_page import make_text_pages
from playground.text.errors import BadInput
from playground.text.markdown import read_paragraphs
from playground.text.styled_text import line, plain_text
from tests.systems import needs

pytestmark = [
    pytest.mark.slow,
    needs("soffice", "pdftotext"),
]

TOLERANCE = 6
"""The pixels by which a word may stray. Advances are rounded, and symbols come from other fonts."""


class Word(NamedTuple):
    """A printed word, in the pixels of a slide."""

    text: str
    left: float
    right: float
    middle: float


def convert(path: Path, to: str, folder: Path) -> Path:
    profile = f"-env:UserInstallation={(folder / 'profile').as_uri()}"
    command = ["soffice", profile, "--headless", "--convert-to", to, "--outdir", folder, path]
    subprocess.run(command, check=True, capture_output=True)
    return folder / f"{path.stem}.{to}"


def print_words(path: Path, folder: Path) -> list[list[Word]]:
    """Convert a file to PDF, and return the words of each page."""
    command = ["pdftotext", "-bbox", convert(path, "pdf", folder), "-"]
    document = ElementTree.fromstring(subprocess.check_output(command))
    return [read_page(page) for page in document.findall(".//{*}page")]


def read_page(page: ElementTree.Element) -> list[Word]:
    zoom = WIDTH / float(page.get("width"))
    assert zoom * float(page.get("height")) == pytest.approx(HEIGHT, abs=1)
    words = []
    for word in page:
        box = {key: zoom * float(value) for key, value in word.items()}
        words.append(Word(word.text, box["xMin"], box["xMax"], (box["yMin"] + box["yMax"]) / 2))
    return words


def read_between(words: list[Word], left: float, right: float, top: float, bottom: float) -> str:
    """Return the letters of the words that lie wholly between `left` and `right`, in order."""
    level = [word for word in words if top <= word.middle <= bottom]
    inside = [w for w in level if left - TOLERANCE <= w.left and w.right <= right + TOLERANCE]
    return "".join(word.text for word in sorted(inside, key=lambda word: word.left))


def check_figure(page: Page, words: list[Word]) -> None:
    """Each row of text is where it was measured to be, and so a label's rows are in its box."""
    rows = [element for element in page.figure.elements if isinstance(element, Text)]
    assert rows
    for row in rows:
        right = row.x + measure(row.cells, row.size)
        printed = read_between(words, row.x, right, row.y - 0.6 * row.size, row.y - 0.1 * row.size)
        assert printed == plain_text(row.cells).replace(" ", ""), page.place


def check_text(page: Page, words: list[Word]) -> None:
    """The title and the narration are on the slide, and the narration is below the figure."""
    assert page.title.replace(" ", "") in "".join(word.text for word in words)
    below = "".join(word.text for word in words if page.bottom < word.middle < HEIGHT - 15)
    for paragraph in page.paragraphs:
        assert plain_text(paragraph.cells).replace(" ", "") in below


def count_boxes(page: Page) -> int:
    shapes = [element for element in page.figure.elements if isinstance(element, Shape)]
    return sum(isinstance(shape.outline, Rectangle) for shape in shapes)


@pytest.fixture(scope="module")
def pages() -> list[Page]:
    if not shutil.which("fc-match"):
        pytest.skip("not installed: fc-match, to tell which font stands in for Arial")
    font = subprocess.check_output(["fc-match", "Arial"], text=True)
    if "Arial" not in font and "Liberation Sans" not in font:
        pytest.skip("not installed: Arial or Liberation Sans")
    deck = Deck()
    deck.add_script(open_script(scenarios.find("px_duel")))
    return deck.pages


def test_a_powerpoint_file_is_printed_as_it_was_laid_out(pages: list[Page], tmp_path: Path) -> None:
    pytest.importorskip("pptx", reason="needs the extra pptx")
    write_presentation(pages, tmp_path / "duel.pptx")
    for page, words in zip(pages, print_words(tmp_path / "duel.pptx", tmp_path), strict=True):
        check_text(page, words)
        if page.kind == "figure":
            check_figure(page, words)


def test_an_svg_slide_is_printed_as_it_was_laid_out(pages: list[Page], tmp_path: Path) -> None:
    page = max(pages, key=count_boxes)
    write_slides([page], tmp_path / "slides")
    [words] = print_words(tmp_path / "slides" / "slide-001.svg", tmp_path)
    check_text(page, words)
    check_figure(page, words)


def test_a_second_list_is_numbered_from_its_own_start(tmp_path: Path) -> None:
    pytest.importorskip("pptx", reason="needs the extra pptx")
    text = "1. a\n2. b\n\nThen\n\n1. c\n2. d"
    write_presentation(make_text_pages("T", "", read_paragraphs(text)), tmp_path / "lists.pptx")
    [words] = print_words(tmp_path / "lists.pptx", tmp_path)
    numbers = [word for word in words if word.text.endswith(".")]  # not the page's number
    numbers.sort(key=lambda word: word.middle)
    assert [word.text for word in numbers] == ["1.", "2.", "1.", "2."]


def test_a_file_that_libreoffice_saved_keeps_its_notes_and_is_not_replaced(tmp_path: Path) -> None:
    pptx = pytest.importorskip("pptx", reason="needs the extra pptx")
    pages = [Page("lesson", "Title", notes=[line("Ask first.")])]
    write_presentation(pages, tmp_path / "deck.pptx")
    saved = convert(tmp_path / "deck.pptx", "pptx", tmp_path / "saved")
    [slide] = pptx.Presentation(saved).slides
    assert slide.shapes.title.text == "Title"
    assert slide.notes_slide.notes_text_frame.text == "Ask first."
    with pytest.raises(BadInput, match="pass --force"):
        write_presentation(pages, saved)
