"""Reads the Markdown of a page into blocks, and notes what of it is not drawn."""

import re
import textwrap
from collections.abc import Iterator
from typing import NamedTuple

from markdown_it.tree import SyntaxTreeNode

from playground.text.blocks import BULLET, Alignment, Form, Paragraph, Table, embolden
from playground.text.pages.dialect import make_parser
from playground.text.pages.inline import ImageReference, InlineReader, LineRemark, TextExtras
from playground.text.styled_text import Line, line, make_visible

PageBlock = Paragraph | Table | ImageReference

MAX_LIST_DEPTH = 8
"""markdown-it drops what is nested 20 levels deep, and a list with its item is two of them."""

_ALIGNMENTS: dict[object, Alignment] = {"text-align:center": "center", "text-align:right": "right"}
_RULE_OF_TABLE = re.compile(r"(?=.*\|)(?=.*--)[\s|:-]+")  # the row under a heading: |---|:-:|
_CELL_BORDER = re.compile(r"(?<!\\)\|")  # a bar that is not escaped


class PageText(NamedTuple):
    blocks: list[PageBlock]
    findings: TextExtras


def read_page(text: str) -> PageText:
    rows = textwrap.dedent(re.sub(r"\r\n?", "\n", text)).split("\n")
    return _PageReader(rows).read()


class _PageReader:
    """Walks markdown-it's tree. `depth` is the number of list items around the current node."""

    def __init__(self, rows: list[str]) -> None:
        self._rows = rows
        self._findings = TextExtras()
        self._addresses: set[object] = set()  # those of the text's links and images

    def read(self) -> PageText:
        tokens = make_parser().parse("\n".join(self._rows))
        inline = (child for token in tokens for child in token.children or ())
        self._addresses = {token.attrs.get("href") or token.attrs.get("src") for token in inline}
        # Emphasis can nest more deeply than a tree can be built, so inline tokens stay a flat list.
        for token in tokens:
            token.meta["inline"] = token.children or []
            token.children = None
        blocks = [*self._read_children(SyntaxTreeNode(tokens), 0)]
        return PageText(blocks, self._findings)

    def _read_children(self, parent: SyntaxTreeNode, depth: int) -> Iterator[PageBlock]:
        for node in parent.children:
            match node.type:
                case "paragraph":
                    self._check_for_faulty_table(node)
                    yield from self._read_paragraph(node, depth, "prose")
                case "heading":
                    yield from self._read_paragraph(node, depth, "heading")
                case "fence":
                    yield from self._read_code(node, depth)
                case "bullet_list" | "ordered_list":
                    yield from self._read_list(node, depth)
                case "table":
                    yield self._read_table(node)
                case "definition" if node.meta["url"] not in self._addresses:
                    yield self._read_unused_definition(node, depth)
                case "hr":
                    self._warn(node, "a horizontal rule is not drawn; begin a new part or step")
                case _:  # a quotation, which is drawn without its signs
                    yield from self._read_children(node, depth)

    def _read_inline(self, node: SyntaxTreeNode, first: int) -> Iterator[Line | ImageReference]:
        return InlineReader(first, self._findings).read(node.children[0].meta["inline"])

    def _read_paragraph(self, node: SyntaxTreeNode, depth: int, form: Form) -> Iterator[PageBlock]:
        for part in self._read_inline(node, _find_line(node)):
            if isinstance(part, ImageReference):
                yield part
            else:
                cells = embolden(part) if form == "heading" else part
                yield Paragraph(cells, depth=depth, form=form)

    def _read_code(self, node: SyntaxTreeNode, depth: int) -> Iterator[Paragraph]:
        if (language := node.info.strip()) in ("mermaid", "math"):
            self._warn(node, f"a {language} block is not drawn, and is shown as code; use an image")
        for row in node.content.splitlines():
            cells = line((make_visible(row.expandtabs(4)), "code"))
            yield Paragraph(cells, depth=depth, form="code")

    def _read_list(self, node: SyntaxTreeNode, depth: int) -> Iterator[PageBlock]:
        if depth:
            self._findings.nested_lists.append(_find_line(node))
        if depth == MAX_LIST_DEPTH:
            self._warn(node, f"lists of more than {MAX_LIST_DEPTH} levels may lose their items")
        number = -1
        for item in node.children:
            head = Paragraph((), depth=depth, mark=BULLET)
            if node.type == "ordered_list":
                number = max(int(item.info), number + 1)  # many write "1." before each item
                head = head._replace(mark=f"{number}{item.markup}", number=number)
            blocks = [*self._read_children(item, depth + 1)]
            # The item's first paragraph stands beside its mark.
            first = blocks[0] if blocks else None
            if isinstance(first, Paragraph) and not first.mark and first.form != "code":
                head = head._replace(cells=first.cells)
                del blocks[0]
            yield from (head, *blocks)

    def _read_table(self, node: SyntaxTreeNode) -> Table:
        heading, *body = (row for section in node.children for row in section.children)
        alignments = [_ALIGNMENTS.get(cell.attrs.get("style"), "left") for cell in heading.children]
        rows = [[*map(embolden, self._read_row(heading))], *map(self._read_row, body)]
        for row in body:
            source = self._rows[_find_line(row)].strip(" \t>").strip("|")
            if len(_CELL_BORDER.split(source.rstrip(" |"))) > len(alignments):
                self._warn(row, r"cells beyond the heading's are not drawn; write a bar as \|")
        return Table(rows, alignments, _find_line(node))

    def _read_row(self, row: SyntaxTreeNode) -> list[Line]:
        reader = InlineReader(_find_line(row), self._findings)
        return [reader.read_line(cell.children[0].meta["inline"]) for cell in row.children]

    def _check_for_faulty_table(self, paragraph: SyntaxTreeNode) -> None:
        """Warn of a paragraph that was meant as a table, but that the parser has rejected."""
        if any(map(_RULE_OF_TABLE.fullmatch, paragraph.children[0].content.split("\n"))):
            fix = "its heading and the row of dashes need the same number of cells"
            self._warn(paragraph, f"this table is not drawn; {fix}")

    def _read_unused_definition(self, node: SyntaxTreeNode, depth: int) -> Paragraph:
        """Show a row such as "[1]: Lamport", which CommonMark takes for a link's definition."""
        source = " ".join(self._rows[slice(*node.map or (0, 0))])
        shown = " ".join(source[source.index("[") :].split())  # without the mark of a list item
        return Paragraph(line(make_visible(shown)), depth=depth)

    def _warn(self, node: SyntaxTreeNode, sentence: str) -> None:
        self._findings.warnings.append(LineRemark(_find_line(node), sentence))


def _find_line(node: SyntaxTreeNode) -> int:
    return node.map[0] if node.map else 0
