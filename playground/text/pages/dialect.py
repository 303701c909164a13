r"""The dialect of pages and narration: CommonMark with tables.

It departs from CommonMark where that would misread a text about protocols. `log[1](x)`, `2*f*n` and
`<put:x>` are plain text, and so are `Accept(_, v)` and `Q\{p}`. A row that begins with `>` is a
comparison, not a quotation, within a paragraph and in `>n/2`. TOML strings are often indented, so
indentation makes no code, and a list or a fence may be indented by any amount.

What is recognised but not drawn, such as a formula, becomes a token of the type "undrawn". Its
content is the source, which is shown as it is, and its `info` is a key of `UNDRAWN`.
"""

import re
from functools import cache
from typing import NamedTuple

from markdown_it import MarkdownIt, rules_block, rules_inline
from markdown_it.rules_block import StateBlock
from markdown_it.rules_inline import StateInline


class Undrawn(NamedTuple):
    pattern: re.Pattern[str]
    warning: str


def _describe(pattern: str, warning: str) -> Undrawn:
    return Undrawn(re.compile(pattern, re.DOTALL), warning)


UNDRAWN = {
    "html": _describe(
        # <!-- or </b> or <br> or <a href="x">, but not a bare <b>, which may be a message
        r"<!--|</[a-zA-Z]\w*>|<(?:br|hr) ?/?>|<[a-zA-Z]\w*\s+[\w-]+=[\"'][^<>]*>",
        "HTML is not drawn, and is shown as it is written; use Markdown",
    ),
    "formula": _describe(
        # $$x$$ or $x$ or \(x\) or \[ x \]
        r"\$\$[^$]+\$\$|\$(?=\S)[^$`]+(?<=\S)\$(?!\w)|\\\(.{1,500}?\\\)|\\\[\s.{1,500}?\\\]",
        "a formula is not drawn, and is shown as it is written; use signs such as ≤, or an image",
    ),
    "footnote": _describe(
        r"(?<!\[)\[\^[\w-]+\]",
        "a footnote is not drawn, and is shown as it is written; put it into the text",
    ),
    "strikethrough": _describe(
        r"~~(?=\S)[^~]+(?<=\S)~~", "struck text is not drawn, and is shown between its tildes"
    ),
    "checkbox": _describe(
        r"(?<!.)\[[ x]\](?= [A-Za-z]{2})", "a checkbox is not drawn, and is shown as brackets"
    ),
    "address": _describe(
        # [text](my file.png)
        r"(?<![\w\])])!?\[[^\[\]]*\]\([^()<>\"]* [^()<>\"]*\.[A-Za-z]{3,4}\)",
        "an address with a space is not read; write it between < and >",
    ),
    "reference": _describe(
        # [several words][name]
        r"(?<![\w\])])!?\[[^\[\]]*[a-z] [a-z][^\[\]]*\]\[[\w-]*\]",
        "this link has no definition; add a line such as [name]: https://example.org",
    ),
}

LIKE_LINKS = ("checkbox", "address", "reference")
"""These count only where there is no valid link, and may also be a list in brackets."""

MAX_INDENT = 3
"""In CommonMark, a row that is indented further begins no block."""

_INDEXED = re.compile(r"(?<=[\w\])])\[", re.ASCII)  # the bracket in log[1]
_PLAIN_SIGN = re.compile(
    r"(?<=[^\W_])\*(?=[^\W_])"  # the star in 2*f
    r"|(?<=[(\[{<, ])[_*](?=[,)\]}>])"  # the wildcard in Accept(_, v)
    r"|(?<=\w)\\(?=\{)",  # the backslash in Q\{p}
    re.ASCII,
)
_COMPARISON = re.compile(r">[^\s>]")  # as in >= 3 and >n/2
_AUTOLINK = re.compile(r"<(?:https?://|mailto:|[\w.+-]+@[\w-]+\.[a-z])", re.IGNORECASE)


class _Dialect(MarkdownIt):
    def validateLink(self, url: str) -> bool:
        """Accept any address, so that the reader can say why a link is not live."""
        return True


@cache
def make_parser() -> MarkdownIt:
    """Build the parser from the rules below.

    A rule of markdown-it returns whether it applies at the current position, and if so moves past
    what it has read. With `silent` it must add no token, because the parser is only looking ahead.
    """
    options = {"html": False, "inline_definitions": True}
    parser = _Dialect("commonmark", options).enable("table").disable("code")
    # `alt` lists the blocks that a quotation may interrupt, from which this omits paragraphs.
    parser.block.ruler.at("blockquote", _read_quotation, {"alt": ["blockquote", "list"]})
    parser.block.ruler.at("list", _read_list, {"alt": ["paragraph", "reference", "blockquote"]})
    parser.block.ruler.at("paragraph", _read_paragraph)
    parser.block.ruler.at("reference", _read_definition)
    parser.inline.ruler.after("text", "undrawn", _read_undrawn)
    parser.inline.ruler.before("escape", "plain_sign", _read_plain_sign)
    parser.inline.ruler.at("link", _read_link)
    parser.inline.ruler.at("autolink", _read_autolink)
    parser.inline.ruler.after("image", "faulty_link", _read_faulty_link)
    return parser


def _read_quotation(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    is_comparison = _COMPARISON.match(state.src, state.bMarks[start] + state.tShift[start])
    return not is_comparison and rules_block.blockquote(state, start, end, silent)


def _read_list(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Read a list. If it is deeply indented, measure its items from its own margin."""
    margin = state.blkIndent
    if state.sCount[start] - margin > MAX_INDENT:
        state.blkIndent = state.sCount[start]
    is_list = rules_block.list_block(state, start, end, silent)
    state.blkIndent = margin
    return is_list


def _read_paragraph(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Read a paragraph, which ends at another block even if that is deeply indented."""
    rivals = state.md.block.ruler.getRules("paragraph")

    def is_end(row: int) -> bool:
        return state.isEmpty(row) or any(rule(state, row, end, True) for rule in rivals)

    parent = state.parentType
    state.parentType = "paragraph"  # so that only the number 1 begins a list
    last = next(filter(is_end, range(start + 1, end)), end)
    state.parentType = parent
    return rules_block.paragraph(state, start, last, silent)


def _read_definition(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Read a link's definition, but not a footnote's, which would vanish."""
    is_footnote = state.src.startswith("[^", state.bMarks[start] + state.tShift[start])
    return not is_footnote and rules_block.reference(state, start, end, silent)


def _read_link(state: StateInline, silent: bool) -> bool:
    return not _INDEXED.match(state.src, state.pos) and rules_inline.link(state, silent)


def _read_autolink(state: StateInline, silent: bool) -> bool:
    return bool(_AUTOLINK.match(state.src, state.pos)) and rules_inline.autolink(state, silent)


def _read_plain_sign(state: StateInline, silent: bool) -> bool:
    if not _PLAIN_SIGN.match(state.src, state.pos):
        return False
    if not silent:
        state.pending += state.src[state.pos]
    state.pos += 1
    return True


def _read_undrawn(state: StateInline, silent: bool) -> bool:
    return any(_take(name, state, silent) for name in UNDRAWN if name not in LIKE_LINKS)


def _read_faulty_link(state: StateInline, silent: bool) -> bool:
    return any(_take(name, state, silent) for name in LIKE_LINKS)


def _take(name: str, state: StateInline, silent: bool) -> bool:
    """Read the undrawn notation of this name as a token, if it begins here."""
    found = UNDRAWN[name].pattern.match(state.src, state.pos, state.posMax)
    if found is None:
        return False
    if not silent:
        token = state.push("undrawn", "", 0)
        token.content = found[0]
        token.info = name
    state.pos = found.end()
    return True
