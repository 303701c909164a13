"""A Markdown file: its YAML header, and its parts."""

import json
from collections.abc import Sequence
from textwrap import indent

from playground.slides.markdown.inline import render_line, render_plain
from playground.slides.markdown.symbols import declare_symbols
from playground.slides.page import Page


def render_document(
    cover: Page, parts: Sequence[str], settings: str, latex: Sequence[str] = (), html: str = ""
) -> str:
    """Render a document under the title of `cover`.

    `settings` are lines of YAML. `latex` and `html` go into the head of these formats.
    """
    below = [render_plain(cover.place)]
    below += [render_line(each.marked_cells) for each in cover.paragraphs]
    titles = {"title": render_plain(cover.title), "subtitle": "\\\n".join(filter(None, below))}
    header = [f"{key}: {_quote(_cut_shortcodes(value))}" for key, value in titles.items() if value]
    body = "".join(f"{part}\n\n" for part in parts if part)
    preamble = "\n".join([*latex, *declare_symbols("".join([*header, body]))])
    heads = {"latex": preamble, "html": html}
    includes = "\n".join(f"```{{={name}}}\n{head}\n```" for name, head in heads.items() if head)
    header.append(settings)
    if includes:
        header += ["header-includes: |", indent(includes, "  ")]
    return "\n".join(["---", *header, "---", "", body])


def _cut_shortcodes(markdown: str) -> str:
    """Quarto expands `{{< x >}}` in a title even if escaped, unless invisible spaces cut it."""
    opened = markdown.replace(r"\{\{\<", r"\{&#8203;\{&#8203;\<")
    return opened.replace(r"\>\}\}", r"\>&#8203;\}\}")


def _quote(markdown: str) -> str:
    """JSON's strings are also YAML's."""
    return json.dumps(markdown, ensure_ascii=False)


def render_heading(level: int, *names: str) -> str:
    return f"{'#' * level} {render_plain(' · '.join(filter(None, names)))}"
