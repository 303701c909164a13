"""The flags of `playground search`, most of them built from `search.option_table`."""

from __future__ import annotations

from collections.abc import Callable
from inspect import Parameter, signature
from pathlib import Path
from typing import Annotated, Any, TypeVar

import typer

from playground.cli import names
from playground.cli.until import until_option
from playground.search.option_table import OPTIONS, Option

C = TypeVar("C", bound=Callable[..., Any])


def make_flag(option: Option) -> Any:
    spellings = [f"--{name}" for name in (option.name, option.alias) if name]
    minimum = None if isinstance(option.default, str | bool) else option.minimum
    return typer.Option(*spellings, min=minimum, metavar=option.metavar or None, help=option.help)


def with_search_options(command: C) -> C:
    """Replace a command's `**options` by a flag for each option in the table."""
    declared = signature(command, eval_str=True)
    own = [p for p in declared.parameters.values() if p.kind != p.VAR_KEYWORD]
    flags = []
    for option in OPTIONS.values():
        kind: Any = int | None if option.default is None else type(option.default)
        annotation = Annotated[kind, make_flag(option)]
        flags.append(
            Parameter(
                option.name, Parameter.KEYWORD_ONLY, default=option.default, annotation=annotation
            )
        )
    # Typer reads both the signature and the annotations.
    command.__signature__ = declared.replace(parameters=[*own, *flags])  # type: ignore[attr-defined]
    command.__annotations__ = {p.name: p.annotation for p in (*own, *flags)}
    return command


Target = Annotated[
    str,
    typer.Argument(
        metavar="SCENARIO|PROTOCOL",
        help="A name or a file (.toml, .py).",
        autocompletion=names.complete_any_name,
    ),
]
Until = Annotated[Any, until_option("Play the scenario up to step N, and search from there.")]
Properties = Annotated[
    list[str] | None,
    typer.Option("--property", metavar="P", help="Check only this property. Repeatable."),
]
Auth = Annotated[
    str,
    typer.Option(
        metavar="none|channel|mac|sig",
        help="Override the protocol's message authentication.",
    ),
]
Cluster = Annotated[str, make_flag(OPTIONS["cluster"])]
Force = Annotated[
    bool, typer.Option("--force", help="Let --save replace a file that is not a saved run.")
]
Save = Annotated[
    Path | None,
    typer.Option(
        metavar="FILE",
        help="Save the counterexample as a scenario (.toml) or a pytest test (.py).",
    ),
]
