"""Exported Markdown in the real Pandoc and TeX."""

import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest

from playground.catalog import comparisons
from playground.slides.markdown import write_markdown
from playground.slides.markdown.symbols import MATH_COMMANDS
from playground.slides.page import Page, Paragraph
from playground.text.styled_text import line
from tests.slides.checks import make_deck, write_file
from tests.slides.pandoc import run_pandoc
from tests.slides.sample_pages import make_hostile_pages, make_text_page
from tests.systems import needs

pytestmark = [pytest.mark.slow, needs("pandoc")]

ENGINES = [
    pytest.param(name, marks=needs(name, "kpsewhich", "rsvg-convert", "pdftotext"))
    for name in ("pdflatex", "xelatex")
]


def print_pdf(path: Path, engine: str, form: str) -> tuple[list[str], str]:
    """Return the text of each page, and the log."""
    if subprocess.run(["kpsewhich", "beamer.cls"], capture_output=True).returncode:
        pytest.skip("not installed: Beamer")
    log = run_pandoc(path, "-t", form, "--pdf-engine", engine, "-o", "out.pdf", "--verbose").stderr
    command = ["pdftotext", path.with_name("out.pdf"), "-"]
    text = subprocess.run(command, capture_output=True, check=True, encoding="utf-8").stdout
    return [" ".join(page.split()) for page in text.split("\f")[:-1]], log


def check_frames(pages: Sequence[Page], folder: Path, engine: str) -> list[str]:
    """Check that each page becomes one frame that holds it, and return their texts."""
    write_markdown(pages, folder)
    frames, log = print_pdf(folder / "slides.md", engine, "beamer")
    assert len(frames) == len(pages)
    assert "Overfull" not in log and "Missing character" not in log
    assert "shrunk" not in log  # Beamer says so if a frame needs more than its heading asks for
    return frames


@pytest.mark.parametrize("engine", ENGINES)
def test_beamer_shows_each_page_on_a_frame_without_its_notes(tmp_path: Path, engine: str) -> None:
    name = "px_duel" if engine == "pdflatex" else "om1_n4_commander"
    pages = make_deck(comparisons.find(name)).pages
    pages[2] = pages[2]._replace(notes=[line("Private.")])
    frames = check_frames(pages, tmp_path, engine)
    assert "Answer:" in " ".join(frames) and "Figure for" not in " ".join(frames)
    assert not any("Private" in frame for frame in frames)


@pytest.mark.parametrize("engine", ENGINES)
def test_full_pages_of_text_fit_and_every_symbol_is_printed(tmp_path: Path, engine: str) -> None:
    signs = " ".join("".join(MATH_COMMANDS.values()) + "αΩ\u2126₁ⁿ⁻") + " e\u0301 ≤5 ≤≥"
    if engine == "pdflatex":  # xelatex needs a font for these
        signs += " ☠ ␛ ─ ┼ \u2011 🎉 `≤ ₁`\n\n```\na ≤ b\n```"
    items = "".join(f"{'  ' * (n % 6)}- item {n}\n" for n in range(30))
    table = "a | b\n-- | --\n" + f"cell | {'long text ' * 12}\n" * 12
    texts = [signs, "Some words. " * 200, items, table]
    parts = [{"title": "x ≤ y", "text": text, "minutes": 1} for text in texts]
    course = write_file(tmp_path / "course.toml", {"title": "◇S", "part": parts})
    frames = check_frames(make_deck(course).pages, tmp_path, engine)
    assert ("[party popper]" in frames[1]) == (engine == "pdflatex")


@pytest.mark.parametrize("engine", ENGINES[:1])
def test_markup_in_users_text_does_not_stop_tex(tmp_path: Path, engine: str) -> None:
    pages, _ = make_hostile_pages(60)
    pages.append(make_text_page(Paragraph(line("\\input{missing} $x$"))))
    write_markdown(pages, tmp_path)
    frames, _ = print_pdf(tmp_path / "slides.md", engine, "beamer")
    assert len(frames) == len(pages) and "\\input{missing} $x$" in frames[-1]


@pytest.mark.parametrize("engine", ENGINES[:1])
def test_the_handout_is_shorter_and_its_answers_begin_a_sheet(tmp_path: Path, engine: str) -> None:
    pages = make_deck(comparisons.find("om1_n4_commander")).pages
    write_markdown(pages, tmp_path)
    sheets, log = print_pdf(tmp_path / "handout.md", engine, "latex")
    assert len(sheets) < len(pages) and "Overfull" not in log
    first = next(sheet for sheet in sheets if "Answer:" in sheet)
    assert first.startswith("Answers Question 1.")
    assert not any(sheet.startswith("Figure") for sheet in sheets)  # a caption stays with it


def test_reveal_js_has_a_slide_for_each_page_and_keeps_the_notes(tmp_path: Path) -> None:
    pages = make_deck(comparisons.find("px_duel")).pages
    pages[2] = pages[2]._replace(notes=[line("Private.")])
    write_markdown(pages, tmp_path)
    html = run_pandoc(tmp_path / "slides.md", "-s", "-t", "revealjs", "--wrap=none").stdout
    slides = html.split("<section")[1:]
    assert len(slides) == len(pages) and "<figcaption" not in html
    for slide, page in zip(slides, pages, strict=True):
        shown, _, notes = slide.partition('<aside class="notes">')
        assert "Private." not in shown and bool(notes) == bool(page.speaker_notes)
        assert ('alt="Figure for' in shown) == bool(page.figure.elements)
    assert html.count("Private.") == 1


@pytest.mark.parametrize("engine", ENGINES[:1])
def test_a_printed_handout_has_the_addresses_of_its_links(tmp_path: Path, engine: str) -> None:
    text = "Read [this](https://a.b/c_d%20e#f).\n\ng | h\n-|-\n[i](i.pdf) | j"
    parts = [{"title": "Reading", "text": text, "minutes": 1}]
    course = write_file(tmp_path / "course.toml", {"title": "T", "part": parts})
    write_markdown(make_deck(course).pages, tmp_path)
    [sheet], _ = print_pdf(tmp_path / "handout.md", engine, "latex")
    assert "https://a.b/c_d%20e#f" in sheet and "i.pdf" in sheet
