"""Styled lines as Pandoc's Markdown. Whatever a user has written stays text.

Only what could be markup is escaped, because a lecturer will read and edit the result.
"""

import re
import unicodedata
from itertools import groupby
from urllib.parse import quote

from playground.slides.markdown.symbols import EMPTY_SPAN, replace_symbols
from playground.slides.prose import BOLD_TAGS
from playground.text.blocks import split_tag
from playground.text.styled_text import Cell, Line, make_visible, merge_cells

_MARKUP = re.compile(
    r"""
      [\\`*\[\]<>$@^~\#|{}"]
    | (?<![a-zA-Z0-9])_ | _(?![a-zA-Z0-9])  # emphasis, except within a word
    | &(?=[\w\#])                 # an entity
    | (?<![^\W_])'                # an opening quote, which could pair across a style's end
    | (?<=-)- | (?<=\.)\.         # these would become a dash and an ellipsis
    | (?<=:):                     # Quarto warns of ::: anywhere
    | !$                          # before a link, this would begin an image
    """,
    re.VERBOSE,
)
"""A character that needs a backslash anywhere in a line: each `*` and the first `_` of "*a* _b_c",
but not the `_` inside the word.
"""

_BLOCK_MARK = re.compile(
    r"""
      (?=[-+:=%(])                                     # a list, a rule, a div or a definition
    | (\d+|[a-z]|[ivxlcdm]+)(?=[.)](\s|$))             # a numbered list
    | table(?=:)                                       # a table's caption
    """,
    re.VERBOSE | re.IGNORECASE,
)
"""What stands before the character that would make a line begin a block: "" in "- a", and "12" in
"12. a". A backslash goes after it.
"""

_INSIDE_SHORTCODE = re.compile(r"(?<=\{)(?=\{)")
"""Quarto expands `{{< x >}}` even in code, unless it is cut here."""


def clean(text: str) -> str:
    """Make controls visible, and join letters with their accents, which pdflatex needs."""
    return unicodedata.normalize("NFC", make_visible(text))


def escape(text: str) -> str:
    """Escape text that does not begin a line."""
    return _MARKUP.sub(r"\\\g<0>", clean(text))


def _render_prose(text: str) -> str:
    return replace_symbols(escape(text))


def render_plain(text: str) -> str:
    return render_line(((" ".join(text.split()), ""),))


def render_line(cells: Line) -> str:
    """Render a line so that it may stand anywhere, also as a paragraph."""
    parts = []
    for target, group in groupby(cells, _find_link_target):
        styled = merge_cells((text, _choose_style(tag)) for text, tag in group if text)
        words = "".join(_render_cell(text, style) for text, style in styled)
        parts.append(f"[{words}]({quote(target, safe='%/:?#=&+,;@!~')})" if target else words)
    rendered = "".join(parts).strip()
    if mark := _BLOCK_MARK.match(rendered):
        return f"{mark[0]}\\{rendered[mark.end() :]}"
    return rendered


def _find_link_target(cell: Cell) -> str:
    """Return the address to which a cell links, or ""."""
    _, tag = cell
    _, target = split_tag(tag)
    return target


def _choose_style(tag: str) -> str:
    """Markdown has no colours, so what a slide colours and emboldens is only bold."""
    style, _ = split_tag(tag)
    if style in BOLD_TAGS:
        return "strong"
    return "code" if style == "code" else ""


def _render_cell(text: str, style: str) -> str:
    if not style:
        return _render_prose(text)
    visible = clean(text)
    core = visible.strip()
    if not core:
        return visible
    before, _, after = visible.partition(core)
    marked = render_code(core) if style == "code" else f"**{_render_prose(core)}**"
    return f"{before}{marked}{after}"


def render_code(code: str) -> str:
    return EMPTY_SPAN.join(map(_quote_code, _INSIDE_SHORTCODE.split(code)))


def _quote_code(code: str) -> str:
    longest = max(map(len, re.findall("`+", code)), default=0)
    ticks = "`" * (longest + 1)
    padding = " " if longest else ""
    return f"{ticks}{padding}{code}{padding}{ticks}"


def render_image(description: str, path: str, percent: int) -> str:
    """Render an image that takes `percent` of the text's width.

    The caller must add something to its paragraph. Pandoc turns an image that stands alone into a
    figure, with the description as its caption.
    """
    return f"![{escape(description)}]({path}){{width={percent}%}}"
