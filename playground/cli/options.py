"""The arguments and options that several commands share, and helpers to declare others."""

from collections.abc import Callable, Sequence
from itertools import takewhile
from typing import Annotated, Any

import typer

from playground.catalog.parts import Until, parse_until
from playground.cli import names

Completer = Callable[[str], Sequence[Any]]


def argument(metavar: str, text: str, complete: Completer | None = None) -> Any:
    return typer.Argument(metavar=metavar, autocompletion=complete, help=text)


def option(usage: str, text: str, complete: Completer | None = None, **limits: Any) -> Any:
    """Declare an option by its flags and the name of its value, as in "-o --output PATH"."""
    words = usage.split()
    flags = [*takewhile(lambda word: word.startswith("-"), words)]
    metavar = " ".join(words[len(flags) :])
    return typer.Option(*flags, metavar=metavar, help=text, autocompletion=complete, **limits)


def complete_among(choices: Sequence[str]) -> Completer:
    def complete(incomplete: str) -> list[str]:
        return [choice for choice in choices if choice.startswith(incomplete)]

    return complete


def until_option(description: str) -> Any:
    """Declare `--until`. Its parameter is annotated `Any`, as Typer takes no union like `Until`."""
    return option("--until N", description, parser=_parse)


def _parse(typed: Until) -> Until:
    try:
        return parse_until(str(typed))
    except ValueError as error:
        raise typer.BadParameter(str(error)) from None


JSON = Annotated[bool, typer.Option("--json", help="Print one JSON object.")]
SetOptions = Annotated[
    list[str] | None,
    option("--set K=V", "Set a size or option, such as acceptors=5 or bug=NAME. Repeatable."),
]
Asks = Annotated[
    list[str] | None,
    option(
        "--ask 'P INPUT'",
        "Replace the default workload with inputs such as 'p1 Propose value=A'. Repeatable.",
    ),
]
Verbose = Annotated[
    bool,
    typer.Option("--verbose", help="Print full sentences without symbols, as for a screen reader."),
]
UntilOption = Annotated[Any, until_option("Stop after step N of the script, or a part such as 5a.")]
Seed = Annotated[
    int | None, option("--seed N", "Use this seed for the random parts of the script.", min=0)
]
Protocol = Annotated[str, argument("PROTOCOL", "A name or a file (.py).", names.complete_protocol)]
Target = Annotated[
    str, argument("SCENARIO|PROTOCOL", "A name or a file (.toml, .py).", names.complete_any_name)
]
