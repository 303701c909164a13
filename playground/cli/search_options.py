"""The options of playground search."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from playground.cli import names

Target = Annotated[
    str,
    typer.Argument(
        metavar="SCENARIO|PROTOCOL",
        help="A name or a file (.toml, .py).",
        autocompletion=names.anything,
    ),
]
Until = Annotated[
    int,
    typer.Option(min=0, metavar="N", help="Play the scenario up to step N, and search from there."),
]
Properties = Annotated[
    list[str] | None,
    typer.Option("--property", metavar="P", help="Check only this property. Repeatable."),
]
Depth = Annotated[int | None, typer.Option(min=0, metavar="N", help="Maximum steps per run.")]
States = Annotated[
    int | None,
    typer.Option(min=1, metavar="N", help="Stop after about N states."),
]
Seconds = Annotated[float, typer.Option("--time", min=0, metavar="S", help="Stop after S seconds.")]
Memory = Annotated[
    int, typer.Option(min=1, metavar="MB", help="Stop when the states take this much memory.")
]
Drops = Annotated[
    int,
    typer.Option(
        min=0,
        metavar="N",
        help="Maximum dropped messages per run. Needed only for FIFO links and rounds.",
    ),
]
Copies = Annotated[str, typer.Option(metavar="N|any", help="Maximum duplicated messages per run.")]
Crashes = Annotated[
    str,
    typer.Option(
        metavar="N|ROLE=N,..",
        help="Maximum crashes per run, or per role. Includes crashes in the middle of a step.",
    ),
]
Recoveries = Annotated[
    int | None,
    typer.Option(
        min=0,
        metavar="N",
        help="Maximum recoveries. By default as many as crashes, if the model allows recovery.",
    ),
]
Timers = Annotated[
    str,
    typer.Option(
        metavar="N|any",
        help="Maximum timeouts per run. With clocks, timers fire when they are due.",
    ),
]
Forgeries = Annotated[
    str,
    typer.Option(
        metavar="N|any",
        help="Maximum forged messages per run.",
    ),
]
Auth = Annotated[
    str,
    typer.Option(
        metavar="none|channel|mac|sig",
        help="Override the protocol's message authentication.",
    ),
]
Corrupt = Annotated[
    str,
    typer.Option(
        metavar="N|ROLE=N,..|NODE,..",
        help="Byzantine nodes: up to N, N per role, or a list. They send only forged messages.",
    ),
]
Horizon = Annotated[
    str,
    typer.Option(metavar="T|any", help="With clocks: maximum time per run.  [default: 30]"),
]
Grain = Annotated[
    str,
    typer.Option(
        metavar="T",
        help="With clocks: also advance time in steps of T, not only to the next deadline.",
    ),
]
Drifts = Annotated[
    int,
    typer.Option(
        min=0,
        metavar="N",
        help="With clocks: maximum changes of a clock's rate, within the model.",
    ),
]
Exact = Annotated[
    bool,
    typer.Option("--exact", help="Turn off reductions: explore even redundant steps."),
]
Symmetry = Annotated[
    str,
    typer.Option(
        metavar="ROLE|auto",
        help="Treat the nodes of this role as interchangeable; auto detects such roles.",
    ),
]
Fast = Annotated[bool, typer.Option("--fast", help="Has no effect; accepted for older scripts.")]
Walks = Annotated[
    int,
    typer.Option(min=0, metavar="N", help="Take N random walks instead of searching exhaustively."),
]
Seed = Annotated[int, typer.Option(min=0, metavar="N", help="Seed of the random walks.")]
Cluster = Annotated[
    str,
    typer.Option(
        metavar="ADDRESS|local",
        help="Search on a Dask cluster, or on all local cores. Needs the extra 'cluster'.",
    ),
]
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
