"""playground [SCENARIO | PROTOCOL]: the screen, or plain text where there is no terminal"""

from __future__ import annotations

from typing import Annotated, Any

import typer

from playground.catalog.settings import parse_settings
from playground.cli import names, opening
from playground.cli.until import until_option

SetOptions = Annotated[
    list[str] | None,
    typer.Option(
        "--set",
        metavar="K=V",
        help="Set a size or option, such as acceptors=5 or bug=NAME. Repeatable.",
    ),
]
UntilOption = Annotated[Any, until_option("Open after step N of the script.")]


def command(
    ctx: typer.Context,
    name: Annotated[
        str,
        typer.Argument(
            metavar="SCENARIO|PROTOCOL",
            help="A name or a file (.toml, .py).",
            autocompletion=names.complete_any_name,
        ),
    ],
    until: UntilOption = None,
    setup: SetOptions = None,
    resume: Annotated[bool, typer.Option("--resume", hidden=True)] = False,
) -> int:
    """Open a scenario or protocol on the screen; without a terminal, play it as plain text."""
    return opening.open_screen(name, resume or bool(ctx.obj), until, parse_settings(setup or []))
