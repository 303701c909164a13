"""playground explain"""

from playground.cli.options import JSON, Protocol
from playground.cli.out import escape_controls, is_terminal, print_json, terminal_width


def command(protocol: Protocol, as_json: JSON = False) -> None:
    """Describe a protocol: its guarantees, model, messages, properties, costs, bugs and code."""
    from playground.catalog.catalog import load
    from playground.views.explain.page import build_page
    from playground.views.explain.page_text import render_markdown

    found = build_page(load(protocol))
    if as_json:
        print_json(found.report())
    elif is_terminal():
        _render(escape_controls(render_markdown(found)))
    else:
        print(escape_controls(render_markdown(found)), end="")


def _render(text: str) -> None:
    from rich.console import Console
    from rich.markdown import Markdown

    Console(width=terminal_width()).print(Markdown(text, hyperlinks=False, code_theme="ansi_dark"))
