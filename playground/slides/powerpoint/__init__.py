"""Writes pages as a PowerPoint file, in which all text and every shape can be edited.

python-pptx is an extra, and this module can be imported without it. It manages the file's parts,
placeholders, tables and links. Paragraphs and figures are written as XML, because it has
no API for bullets, arrowheads or transparency, and measures a whole group for each shape added.
"""

from collections.abc import Sequence
from pathlib import Path

from playground.extras import describe_missing_extra
from playground.files.writing import write_bytes
from playground.slides.page import Page
from playground.slides.powerpoint.signature import check_replaceable
from playground.text.errors import BadInput


def check_installed() -> None:
    """Raise BadInput if python-pptx is missing."""
    if advice := describe_missing_extra("pptx", "--to pptx"):
        raise BadInput(advice)


def write_presentation(pages: Sequence[Page], path: Path, force: bool = False) -> None:
    """Write a slide for each page.

    Raises BadInput, and changes nothing, if that fails or, without `force`, would destroy the
    user's work.
    """
    check_installed()
    from playground.slides.powerpoint.presentation import render_presentation

    data = render_presentation(pages)
    if not force:
        check_replaceable(path)
    write_bytes(data, path)
