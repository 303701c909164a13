"""Writes pages as Markdown for Pandoc and Quarto: slides, a handout, and their figures."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from playground.teaching.slides.markdown.handout import render_handout
from playground.teaching.slides.markdown.pictures import PICTURE_NAMES, Pictures
from playground.teaching.slides.markdown.slides import render_slides
from playground.teaching.slides.page import Page
from playground.teaching.slides.signed_files import is_changed_by, write_signed
from playground.text.errors import BadInput

SLIDES_NAME = "slides.md"
HANDOUT_NAME = "handout.md"

MARKDOWN_SUFFIXES = (".md", ".markdown", ".qmd", ".rmd", ".mdx")


def write_markdown(pages: Sequence[Page], folder: Path, force: bool = False) -> None:
    """Write the slides and the handout, and delete the figures that remain from an earlier export.

    Raises BadInput, and changes nothing, if that fails or, without `force`, would destroy the
    user's work. Even `force` spares the pictures that other documents use, since it is usually
    meant for an edited `slides.md`.
    """
    users = _find_users(folder)

    def is_taken(name: str, content: str | bytes) -> bool:
        return name in users and is_changed_by(folder / name, content)

    pictures = Pictures(pages, is_taken)
    for name, content in pictures.files.items():
        if is_taken(name, content):  # an edited image, which can have no other name
            problem = f"{folder / name} was edited, and {users[name]} uses it"
            raise BadInput(f"{problem}; choose another folder")
    documents = {
        SLIDES_NAME: render_slides(pages, pictures),
        HANDOUT_NAME: render_handout(pages, pictures),
    }
    write_signed(folder, {**documents, **pictures.files}, PICTURE_NAMES, force, kept=users)


def _find_users(folder: Path) -> dict[str, Path]:
    """Map each picture that a Markdown file of the user names to that file. Raises BadInput."""
    users: dict[str, Path] = {}
    replaced = (folder / SLIDES_NAME, folder / HANDOUT_NAME)
    try:
        for path in [*folder.glob("*"), *folder.glob("*/*")]:
            if path.suffix.lower() in MARKDOWN_SUFFIXES and path not in replaced and path.is_file():
                # The names are ASCII, so this finds them in any encoding, also in UTF-16.
                text = path.read_bytes().replace(b"\0", b"").decode("latin-1")
                up = "" if path.parent == folder else r"\.\./"
                users |= {f"fig/{n}": path for n in re.findall(up + PICTURE_NAMES.pattern, text)}
    except OSError as error:
        raise BadInput(f"{error.filename} can't be read: {error.strerror}") from None
    return users
