"""Reads the text within a block: emphasis, code, links, images and line breaks."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple
from urllib.parse import unquote

from markdown_it.token import Token

from playground.text.blocks import make_link_tag
from playground.text.pages.dialect import LIKE_LINKS, UNDRAWN
from playground.text.styled_text import (
    Cell,
    Line,
    line,
    make_visible,
    merge_cells,
    plain_text,
    slice_line,
)

_LIVE_TARGET = re.compile(r"https?://|mailto:|(?![^/?#]*:)[^/]", re.IGNORECASE)
"""An address on the web or for mail, or a relative one: without a scheme or a leading slash."""


class LineRemark(NamedTuple):
    """A sentence about a line of a text, counted from 0."""

    source_line: int
    sentence: str


@dataclass
class TextExtras:
    """What a text contains beside its words.

    warnings      what is not drawn, such as HTML
    like_links    warnings of what may be a faulty link, but in narration is more likely a log
    nested_lists  the first line of each
    """

    warnings: list[LineRemark] = field(default_factory=list)
    like_links: list[LineRemark] = field(default_factory=list)
    nested_lists: list[int] = field(default_factory=list)


class ImageReference(NamedTuple):
    """An image as a page names it. Its file has not been read."""

    address: str
    description: str
    source_line: int

    @property
    def name(self) -> str:
        """The name of its file."""
        is_inline = self.address.lower().startswith("data:")
        return "data:…" if is_inline else make_visible(self.address.rpartition("/")[2])

    @property
    def stand_in(self) -> Line:
        """What is shown in its place."""
        if not self.description:
            return ((f"[Image: {self.name}]", "dim"),)
        return (("[Image: ", "dim"), (self.description, ""), (f" ({self.name})]", "dim"))


class InlineReader:
    """Reads one block's tokens, and adds to the `findings` of its text."""

    def __init__(self, source_line: int, findings: TextExtras) -> None:
        self._source_line = source_line
        self._findings = findings
        self._cells: list[Cell] = []
        self._emphases = 0  # how many are open
        self._target = ""  # the address of the open link

    def read(self, tokens: Sequence[Token]) -> Iterator[Line | ImageReference]:
        """Yield the images, and the text between them and between hard line breaks."""
        for token in tokens:
            if token.type in ("image", "hardbreak"):
                yield from self._flush()
            if token.type == "image":
                yield self._read_image(token)
            else:
                self._read_text(token)
            is_break = token.type in ("softbreak", "hardbreak")
            self._source_line += 1 if is_break else token.content.count("\n")
        yield from self._flush()

    def read_line(self, tokens: Sequence[Token]) -> Line:
        """Return the text as one line, in which an image is shown as its description."""
        cells: Line = ()
        for part in self.read(tokens):
            if isinstance(part, ImageReference):
                self._warn("an image in a table is shown as its description")
                part = part.stand_in
            cells = line(*cells, " " if cells else "", *part)
        return cells

    def _read_text(self, token: Token) -> None:
        match token.type:
            case "em_open" | "strong_open" | "em_close" | "strong_close":
                self._emphases += token.nesting
            case "link_open":
                self._open_link(str(token.attrs["href"]))
            case "link_close":
                self._target = ""
            case "code_inline":
                self._add(token.content, "code")
            case "softbreak":
                self._add(" ")
            case "undrawn":
                self._read_undrawn(token)
            case _:
                self._add(token.content)

    def _read_undrawn(self, token: Token) -> None:
        findings = self._findings
        remarks = findings.like_links if token.info in LIKE_LINKS else findings.warnings
        remarks.append(LineRemark(self._source_line, UNDRAWN[token.info].warning))
        self._add(token.content)

    def _open_link(self, target: str) -> None:
        if _LIVE_TARGET.match(target):
            self._target = target
        else:
            self._warn("this link is only text; use http, https, mailto or a relative path")

    def _read_image(self, token: Token) -> ImageReference:
        if self._target:
            self._warn("an image is not drawn as a link; put the link into the text")
        words = (" " if each.type == "softbreak" else each.content for each in token.children or ())
        description = make_visible(" ".join("".join(words).split()))
        return ImageReference(unquote(str(token.attrs["src"])), description, self._source_line)

    def _add(self, text: str, style: str = "") -> None:
        style = style or ("strong" if self._emphases else "")
        tag = make_link_tag(style, self._target) if self._target else style
        if text:
            self._cells.append((text, tag))

    def _flush(self) -> Iterator[Line]:
        """Yield the collected text without its outer spaces, unless it is blank, and start anew."""
        merged = merge_cells(self._cells)
        self._cells = []
        cells = tuple((make_visible(re.sub(r"\s+", " ", text)), tag) for text, tag in merged)
        whole = plain_text(cells)
        if whole.strip():
            yield slice_line(cells, len(whole) - len(whole.lstrip()), len(whole.rstrip()))

    def _warn(self, sentence: str) -> None:
        self._findings.warnings.append(LineRemark(self._source_line, sentence))
