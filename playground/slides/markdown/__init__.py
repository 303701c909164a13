"""Writes pages as Markdown for Pandoc and Quarto: slides, a handout, and their figures."""

from collections.abc import Sequence
from pathlib import Path

from playground.slides.markdown.handout import render_handout
from playground.slides.markdown.pictures import PICTURE_NAMES, Pictures
from playground.slides.markdown.slides import render_slides
from playground.slides.page import Page
from playground.slides.signed_files import find_users, is_changed_by, write_signed

SLIDES_NAME = "slides.md"
HANDOUT_NAME = "handout.md"


def write_markdown(pages: Sequence[Page], folder: Path, force: bool = False) -> None:
    """Write the slides and the handout, and delete the figures that remain from an earlier export.

    Raises BadInput, and changes nothing, if that fails or, without `force`, would destroy the
    user's work. A figure that another document uses stays, and a new one takes another name.
    """
    users = find_users(folder, PICTURE_NAMES, own=(SLIDES_NAME, HANDOUT_NAME))
    pictures = Pictures(
        pages, lambda name, svg: name in users and is_changed_by(folder / name, svg)
    )
    documents = {
        SLIDES_NAME: render_slides(pages, pictures),
        HANDOUT_NAME: render_handout(pages, pictures),
    }
    write_signed(folder, {**documents, **pictures.files}, PICTURE_NAMES, users, force)
