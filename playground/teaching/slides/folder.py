"""Writes slides into a folder, as SVG files and as one page that shows them all.

Each file ends with a checksum of its content. A later export thereby recognises what it may replace
or delete: neither other files, nor slides that the user has edited since.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from hashlib import sha256
from html import escape
from importlib.resources import files
from pathlib import Path
from string import Template

from playground.teaching.slides.compose import compose
from playground.teaching.slides.page import Page
from playground.teaching.slides.svg import render
from playground.text.encodings import try_read_text
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible
from playground.text.writing import has_content, write_folder

INDEX_NAME = "index.html"

_SLIDE_NAME = re.compile(r"slide-\d{3,}\.svg")
_SIGNATURE = "<!-- playground slides "


def write_slides(pages: Sequence[Page], folder: Path, force: bool = False) -> None:
    """Write the slides, and delete those that remain from an earlier export.

    Raises BadInput, and changes nothing, if that fails or, without `force`, would destroy the
    user's work.
    """
    pictures = [render(compose(page)) for page in pages]
    digits = max(len(str(len(pages))), 3)
    contents = {folder / f"slide-{n:0{digits}}.svg": svg for n, svg in enumerate(pictures, 1)}
    contents[folder / INDEX_NAME] = _render_index(pages[0].title, pictures)
    try:
        if folder.exists() and not folder.is_dir():
            raise BadInput(f"{folder} is not a folder; slides need one, such as -o slides")
        earlier = (path for path in sorted(folder.glob("*")) if _SLIDE_NAME.fullmatch(path.name))
        stale = [path for path in earlier if path not in contents and _is_signed(path)]
        for path in (*contents, *stale):
            _check_replaceable(path, force)
        data = {p.name: _sign(c).encode(errors="backslashreplace") for p, c in contents.items()}
        write_folder(folder, data, stale)
    except OSError as error:
        raise BadInput(f"{error.filename or folder} can't be written: {error.strerror}") from None
    except ValueError:
        raise BadInput(f"{str(folder)!r} is not a valid folder name") from None


def _render_index(title: str, pictures: Sequence[str]) -> str:
    template = Template(files(__package__).joinpath(INDEX_NAME).read_text("utf-8"))
    sections = "".join(f"<section>\n{svg}</section>\n" for svg in pictures)
    return template.substitute(title=escape(make_visible(title)), slides=sections)


def _sign(content: str) -> str:
    return f"{content}{_SIGNATURE}{sha256(content.encode()).hexdigest()[:16]} -->\n"


def _is_signed(path: Path) -> bool:
    return has_content(path) and _SIGNATURE in try_read_text(path)


def _check_replaceable(path: Path, force: bool) -> None:
    if path.exists() and not path.is_file():
        raise BadInput(f"{path} exists and is not a file; move it, or choose another folder")
    if force or not has_content(path):
        return
    found = try_read_text(path).replace("\r\n", "\n")  # as Git may have converted it
    if found != _sign(found.rpartition(_SIGNATURE)[0]):
        what = "was edited after its export" if _SIGNATURE in found else "is not an earlier export"
        raise BadInput(f"{path} {what}; choose another folder, or pass --force")
