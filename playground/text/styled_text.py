"""Styled text without a UI library: a line is a tuple of cells, each a string and a semantic tag.

A front end maps tags to styles. The text must be complete without them, for users without colour.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import groupby, pairwise
from operator import itemgetter

from playground.values import is_legible, text

Cell = tuple[str, str]
Line = tuple[Cell, ...]

HUES = ("hue1", "hue2", "hue3", "hue4", "hue5", "hue6")
"""The colour tags for values and for the leaders that propose them."""

TAGS: tuple[str, ...] = (
    *HUES,
    "frame",  # a pane's border
    "title",  # a pane's title
    "focus",  # the border of the focused pane
    "arrow",  # a message in the diagram
    "key",  # a keyboard key
    "choice",  # the number of an open question's choice, which can be clicked
    "label",  # the name of a field, or the heading of a column
    "dim",  # secondary information
    "name",  # a node's name
    "kind",  # a message kind
    "now",  # a value that the last step wrote
    "old",  # the value that it replaced
    "good",
    "bad",
    "warn",
    "refusal",
    "alarm",  # a property is violated
    "strong",
    "code",
    "wire",  # the way of a message on the stage
    "faint",  # a node's line on the stage
)

FILLS = ("card", "head", "chip", "pick", "target", "leader", "isolated", "traitor", "inverse")
"""The backgrounds on the stage, the screen's drawing of the cluster. `pick` is the selection, and
`target` what it would affect.
"""

FILL_SEPARATOR = "/"
"""Separates a tag from its background, as in "dim/card"."""

LINK_PREFIX = "link "
"""The tag prefix that marks text as clickable."""

ZERO_WIDTH_JOINER = "\u200d"


def line(*cells: str | Cell) -> Line:
    """Build a line, as in `line("a ", ("b", "now"))`. Plain strings become untagged cells."""
    # A key builds hundreds of lines, and a list is filled faster than a generator is drained.
    return tuple([(c, "") if isinstance(c, str) else c for c in cells if c and c[0]])


def merge_cells(cells: Iterable[Cell]) -> list[Cell]:
    """Merge adjacent cells that have the same tag."""
    return [("".join(t for t, _ in run), tag) for tag, run in groupby(cells, itemgetter(1))]


def dim(cells: Line) -> Line:
    return tuple((string, "dim") for string, _ in cells)


def plain_text(cells: Iterable[Cell]) -> str:
    return "".join(t for t, _ in cells)


def make_visible(string: str, keep: str = "") -> str:
    """Replace control characters with visible symbols, such as ␛ for escape.

    Tabs and line breaks become spaces. The characters in `keep` stay as they are.
    """
    if string.isprintable():
        return string
    return "".join(
        c if c in keep or is_legible(string, at) else _control_symbol(c)
        for at, c in enumerate(string)
    )


def _control_symbol(char: str) -> str:
    if char in "\t\n\r" or unicodedata.category(char) == "Zs":  # such as a no-break space
        return " "
    code = ord(char)
    if char < " ":  # Unicode's Control Pictures are in the same order as the characters
        return chr(ord("␀") + code)
    return "␡" if char == "\x7f" else f"\\u{code:04x}"


def width(string: str) -> int:
    """Return the width of printable text in terminal columns."""
    return len(string) if string.isascii() else _measure(string)


@lru_cache(maxsize=10_000)
def _measure(string: str) -> int:
    """Measure text with Rich's table of widths, which is the one that Textual draws with."""
    from rich.cells import cell_len  # imported late, for a faster start-up

    return cell_len(string)


def split_characters(string: str) -> Sequence[str]:
    """Return the characters of a text as a reader counts them.

    A mark of zero width belongs to the character before it, as does the one after a joiner.
    """
    if ZERO_WIDTH_JOINER not in string and all(map(_measure, string)):
        return string
    characters = [string[0]]
    for before, char in pairwise(string):
        if before == ZERO_WIDTH_JOINER or not _measure(char):
            characters[-1] += char
        else:
            characters.append(char)
    return characters


def line_width(cells: Line) -> int:
    columns = 0
    for string, _ in cells:  # `width` is inlined, since a key measures a thousand cells
        columns += len(string) if string.isascii() else _measure(string)
    return columns


def clip(string: str, columns: int) -> str:
    """Truncate text to `columns`, ending it with an ellipsis.

    A number is dropped rather than cut, because its first digits would read as another number.
    """
    if width(string) <= columns:
        return string
    if columns <= 0:
        return ""
    head = _fitting_prefix(string, columns - 1)
    if string[len(head)].isdecimal():
        head = head.rstrip("0123456789")
    return f"{head}…"


@lru_cache(maxsize=1_000)  # each key clips the same texts again
def _fitting_prefix(string: str, columns: int) -> str:
    used = 0
    characters = split_characters(string)
    for i, char in enumerate(characters):
        used += _measure(char)
        if used > columns:
            return "".join(characters[:i])
    return string


def pad(string: str, columns: int) -> str:
    """Truncate or pad text to exactly `columns`."""
    clipped = clip(string, columns)
    return clipped + " " * (columns - width(clipped))


def join_pages(pages: Iterable[Iterable[Line]]) -> list[Line]:
    """Return the lines of all pages, with a blank line between two pages."""
    lines: list[Line] = []
    for page in pages:
        lines += [(), *page]
    return lines[1:]


def justify(left: Line, right: Line, columns: int) -> Line:
    """Align one line left and one right within `columns`, truncating the left one first."""
    right = clip_line(right, columns)
    left = clip_line(left, max(columns - line_width(right) - 1, 0))
    return line(*left, " " * (columns - line_width(left) - line_width(right)), *right)


def clip_line(cells: Line, columns: int) -> Line:
    """Truncate a line to `columns`, ending it with an ellipsis."""
    if line_width(cells) <= columns:
        return cells
    kept: list[Cell] = []
    available = columns
    for string, tag in cells:
        if width(string) >= available:
            # The space stands for the later cells, so even a cell that just fits gets an ellipsis.
            kept.append((clip(f"{string} ", available), tag))
            break
        kept.append((string, tag))
        available -= width(string)
    return tuple(kept)


def wrap(cells: Line, columns: int, indent: int = 0) -> list[Line]:
    """Wrap a line at spaces and after commas. Continuation lines are indented by `indent`."""
    if line_width(cells) <= columns:
        return [cells]
    whole = plain_text(cells)
    lines: list[Line] = []
    # Every line needs room for one character, which may be two columns wide.
    for start, end in _line_breaks(whole, max(columns, indent + 2), indent):
        margin: Line = ((" " * indent, ""),) if indent and lines else ()
        lines.append(margin + slice_line(cells, start, end))
    return lines or [()]


_WORD_PIECE = r"\([^\s()]*\)|\(\d+, \w+\)|[^\s,]"  # a whole tuple, or one character
_WORD_END = r",+|(?<=\)):|(?=\s|$)"  # commas, the colon after a tuple, or a space that follows
_WORD = re.compile(rf"\s*(?:,+|(?:{_WORD_PIECE})+?(?:{_WORD_END}))")
"""A unit of wrapping: text up to a space or comma. Tuples such as "(c,l1)" and "(1, p2)" stay
whole, but a line may break after one that is a map key.
"""


def _line_breaks(whole: str, columns: int, indent: int) -> Iterator[tuple[int, int]]:
    """Yield the start and end offset of each wrapped line, filling each with as many words as fit.

    The current line is `whole[start:end]`, and takes `used` columns. `word` is what remains to be
    placed of the current word, so it always begins at `match.end() - len(word)`.
    """
    start = end = used = 0
    available = columns
    for match in _WORD.finditer(whole):
        word = match.group()
        while used + width(word) > available:
            if used:  # move the word to the next line, without the spaces before it
                yield start, end
                word = word.lstrip()
            else:  # it is longer than a whole line, and must be cut
                head = _fitting_prefix(word, available)
                yield match.end() - len(word), match.end() - len(word) + len(head)
                word = word[len(head) :]
            start = match.end() - len(word)
            used = 0
            available = columns - indent
        end = match.end()
        used += width(word)
    if used:
        yield start, end


def word_at(cells: Line, column: int) -> str:
    """Return the word at this column, or "" if there is none."""
    whole = plain_text(cells)
    at = len(_fitting_prefix(whole, column)) if column >= 0 else -1
    return next((m[0] for m in re.finditer(r"\w+", whole) if m.start() <= at < m.end()), "")


def slice_line(cells: Line, start: int, end: int) -> Line:
    """Return the characters from offset `start` up to `end`, with their tags."""
    cut: list[Cell] = []
    at = 0
    for string, tag in cells:
        piece = string[max(start - at, 0) : max(end - at, 0)]
        if piece:
            cut.append((piece, tag))
        at += len(string)
    return tuple(cut)


def quote_code(sentence: str) -> str:
    """Put each `key` or `command` in quotation marks, for a place that has no styles."""
    return re.sub(r"`([^`\n]+)`", r"“\1”", sentence)


_STRING_OR_SEPARATOR = re.compile(r'("(?:[^"\\]|\\.)*")|([,:]) ')
"""A quoted string, which is matched so that its spaces stay, or a separator before a space."""


def format_short(value: object) -> str:
    """Format a value in the notation, without optional spaces."""
    return squeeze(text(value))


def squeeze(notation: str) -> str:
    """Remove the optional spaces from a printed value."""
    return _STRING_OR_SEPARATOR.sub(lambda m: m.group(1) or m.group(2), notation)
