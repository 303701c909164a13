"""The option --until, which several commands share."""

from __future__ import annotations

from typing import Any

import typer

from playground.catalog.parts import Until, parse_until


def until_option(description: str) -> Any:
    """Return the option for a parameter. Typer takes no union, so that is annotated `Any`."""
    return typer.Option(parser=_parse, metavar="N", help=description)


def _parse(typed: Until) -> Until:
    try:
        return parse_until(str(typed))
    except ValueError as error:
        raise typer.BadParameter(str(error)) from None
