"""playground explain"""

from __future__ import annotations

from typing import Annotated

import typer

from playground.cli import names
from playground.cli.listing import JSON
from playground.cli.out import columns, emit, is_terminal, shown

Protocol = Annotated[
    str,
    typer.Argument(
        metavar="PROTOCOL", help="A name or a file (.py).", autocompletion=names.protocol
    ),
]


def command(protocol: Protocol, as_json: JSON = False) -> None:
    """Describe a protocol: its guarantees, model, messages, properties, costs, bugs and code."""
    from playground.catalog.catalog import load
    from playground.views.explain.page import page
    from playground.views.explain.page_text import markdown

    found = page(load(protocol))
    if as_json:
        emit(found.report())
    elif is_terminal():
        _render(shown(markdown(found)))
    else:
        print(shown(markdown(found)), end="")


def _render(text: str) -> None:
    from rich.console import Console
    from rich.markdown import Markdown

    Console(width=columns()).print(Markdown(text, hyperlinks=False, code_theme="ansi_dark"))
