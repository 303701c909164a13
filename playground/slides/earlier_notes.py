"""Removes the speaker notes that an export in the other format has left in a folder."""

import re
from pathlib import Path

from playground.files.encodings import try_read_text
from playground.files.writing import write_text
from playground.slides.folder import NOTES_NAME
from playground.slides.markdown import SLIDES_NAME
from playground.slides.signed_files import SIGNATURE

_NOTES_BLOCK = re.compile(r"\n\n::: notes\n.*?\n:::$", re.DOTALL | re.MULTILINE)


def remove_unedited_notes(folder: Path) -> list[Path]:
    """Return the files with notes that stay, because the user has edited them. Raises BadInput."""
    notes = folder / NOTES_NAME
    slides = folder / SLIDES_NAME
    kept = []
    if text := try_read_text(notes):
        if SIGNATURE.is_intact(text):
            notes.unlink()
        else:
            kept.append(notes)
    text = try_read_text(slides)
    if _NOTES_BLOCK.search(text):
        if SIGNATURE.is_intact(text):
            write_text(SIGNATURE.sign(_NOTES_BLOCK.sub("", SIGNATURE.strip(text))), slides)
        else:
            kept.append(slides)
    return kept
