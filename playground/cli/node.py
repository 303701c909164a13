"""playground node: a Maelstrom program as the nodes of a cluster"""

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Annotated

from playground import consent
from playground.catalog.program_names import program_name
from playground.catalog.settings import parse_settings
from playground.cli import opening
from playground.cli.options import SetOptions, argument, complete_among, option
from playground.text.errors import BadInput

WORKLOADS = (
    "echo",
    "unique-ids",
    "broadcast",
    "g-set",
    "g-counter",
    "pn-counter",
    "lin-kv",
    "kafka",
    "txn-rw-register",
)

DEFAULT_NODES = 3


Workload = Annotated[
    str,
    option(
        "--workload -w NAME",
        f"The Maelstrom workload that a program implements: {', '.join(WORKLOADS)}.",
        complete_among(WORKLOADS),
    ),
]
NodeCount = Annotated[
    int | None, option("--nodes --node-count N", "Nodes that run the program; 3 by default.")
]
Arguments = Annotated[list[str] | None, argument("[-- ARG...]", "Arguments for the program.")]


def resolve_program(
    program: str, workload: str, nodes: int | None, sets: list[str], arguments: Sequence[str] = ()
) -> tuple[str, list[str]]:
    """Return the protocol name and the settings of a program that the user has asked to run."""
    if not workload:
        raise BadInput(f"a program needs --workload; choose from {', '.join(WORKLOADS)}")
    if Path(program).name == "Cargo.toml":
        program = str(Path(program).parent)
    if program.lower().endswith(".toml"):
        raise BadInput(f"{program} is not a program; a scenario names its own workload")
    program = _narrow_folder(program, workload)
    consent.trust(Path(program), arguments)
    name = program_name(workload, program, arguments)
    if nodes is not None:
        sets = [*sets, f"nodes={nodes}"]
    return name, sets


def _narrow_folder(program: str, workload: str) -> str:
    """For a project's folder, return its program for the workload, which reports then name."""
    if os.name != "posix" or not os.path.isdir(program):  # noqa: PTH112 - it never raises
        return program
    from playground.maelstrom.errors import CannotRun
    from playground.maelstrom.runtimes import find_program

    folder = Path(program).resolve()
    try:
        return str(Path(program, os.path.relpath(find_program(folder, workload), folder)))
    except CannotRun as error:
        raise BadInput(str(error)) from None


def command(
    program: Annotated[
        str,
        argument(
            "PROGRAM",
            "A .py, .js, .ts, .rb, .go or .rs file, a Go or Cargo folder, or an executable.",
        ),
    ],
    arguments: Arguments = None,
    workload: Workload = "",
    nodes: NodeCount = None,
    setup: SetOptions = None,
) -> int:
    """Open an unmodified Maelstrom program on the screen, as the nodes of a cluster.

    The program runs with your permissions. `playground new programs FOLDER` writes examples, and
    `playground fuzz PROGRAM --workload NAME` looks for bugs.
    """
    name, sets = resolve_program(program, workload, nodes, setup or [], arguments or ())
    return opening.open_screen(name, setup=parse_settings(sets))
