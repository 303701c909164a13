"""Pages for the writers, including some whose text looks like markup."""

import random
import string
from typing import Any

from playground.slides.page import Page, Paragraph, Table
from playground.text.blocks import BULLET, make_link_tag
from playground.text.styled_text import Line, line, plain_text

MARKUP = [
    *string.punctuation, "<b>", "<!--", "-->", "</style>", "\\input{x}", "\\end{frame}",
    "\\end{verbatim}", "$x$", "@key", "[^1]", "^[x]", "[a](b)", "![a](b)", "{{< meta title >}}",
    "{{< include x >}}", "```{python}", "```", "`{python} 1`", "::: notes", ":::", "---", "...",
    "===", "1.", "a)", "(iv)", "(@)", "Table:", "{.class}", "{#id}", "{=latex}", "&amp;", "&#35;",
    "**", "__", "~~", "x_y", "it's", "title: x", ". . .", "http://a.b", "word", "5", " ", " ", " ",
]  # fmt: skip


def make_text_page(*blocks: Any) -> Page:
    return Page("text", "Page", "", blocks, 36)


def invent_text(chance: random.Random) -> str:
    return "".join(chance.choices(MARKUP, k=chance.randint(1, 4))).strip() or "x"


def invent_line(chance: random.Random) -> Line:
    tags = ["", "", "strong", "code", make_link_tag("", "https://a.b/(c)")]
    return tuple((invent_text(chance), chance.choice(tags)) for _ in range(chance.randint(1, 3)))


def make_hostile_pages(count: int) -> tuple[list[Page], str]:
    """Return pages that have markup in every place, and the text of their slides in order."""
    chance = random.Random(count)
    pages = [Page("lesson", '--- $a$ <b>: "@x" \\z {{< meta a >}}', "# [a](b)\n...")]
    expected = ""
    for _ in range(count):
        title = invent_text(chance)
        lines = [invent_line(chance) for _ in range(7)]
        code = [line((invent_text(chance), "code")) for _ in range(2)]
        blocks = [
            Paragraph(lines[0], mark=BULLET),
            Paragraph(lines[1]),
            Table([lines[2:4]], ["left", "right"], widths=[800, 800]),
            Paragraph(lines[4]),
            *(Paragraph(row, form="code") for row in code),
        ]
        pages.append(Page("text", title, "", blocks, 36, notes=lines[5:]))
        expected += f"{title} · slide {len(pages)}"
        expected += "".join(map(plain_text, [*lines[:5], *code, *lines[5:]]))
    return pages, expected.replace(" ", "")
