"""The flags of `playground search`, most of them built from `search.option_table`."""

from collections.abc import Callable
from inspect import Parameter, signature
from pathlib import Path
from typing import Annotated, Any

import typer

from playground.checking.search.option_table import OPTIONS, Option
from playground.cli.options import option, until_option


def make_flag(row: Option) -> Any:
    spellings = [f"--{name}" for name in (row.name, row.alias) if name]
    minimum = None if isinstance(row.default, str | bool) else row.minimum
    return typer.Option(*spellings, min=minimum, metavar=row.metavar or None, help=row.help)


def with_search_options[C: Callable[..., Any]](command: C) -> C:
    """Replace a command's `**` parameter by a flag for each option in the table."""
    declared = signature(command, eval_str=True)
    own = [p for p in declared.parameters.values() if p.kind != p.VAR_KEYWORD]
    flags = []
    for name, row in OPTIONS.items():
        kind: Any = (int | None) if row.default is None else type(row.default)
        hint = Annotated[kind, make_flag(row)]
        flags.append(Parameter(name, Parameter.KEYWORD_ONLY, default=row.default, annotation=hint))
    # Typer reads both the signature and the annotations.
    extended = declared.replace(parameters=[*own, *flags])
    command.__signature__ = extended  # type: ignore[attr-defined]  # a function takes any attribute
    command.__annotations__ = {p.name: p.annotation for p in (*own, *flags)}
    return command


Until = Annotated[Any, until_option("Play the scenario up to step N, and search from there.")]
Properties = Annotated[
    list[str] | None, option("--property P", "Check only this property. Repeatable.")
]
Way = Annotated[
    str | None,
    option(
        "--way CONDITION",
        "Instead, ask whether a condition such as 'p2.state == leader' can follow the script.",
    ),
]
Commands = Annotated[
    list[str] | None,
    option("--do COMMAND", "With --way: first run a command such as 'crash p1'. Repeatable."),
]
Auth = Annotated[
    str, option("--auth none|channel|mac|sig", "Override the protocol's message authentication.")
]
Cluster = Annotated[str, make_flag(OPTIONS["cluster"])]
Details = Annotated[bool, typer.Option("--details", help="Print the whole report, as in a pipe.")]
Force = Annotated[
    bool, typer.Option("--force", help="Let --save replace a file that may hold your work.")
]
Save = Annotated[
    Path | None,
    option("--save FILE", "Save the counterexample as a scenario (.toml) or a pytest test (.py)."),
]
