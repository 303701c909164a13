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
        help="Losses that count as steps. Needed only for ordered links and rounds.",
    ),
]
Copies = Annotated[str, typer.Option(metavar="N|any", help="Maximum duplicated messages per run.")]
Crashes = Annotated[
    str,
    typer.Option(
        metavar="N|ROLE=N,..",
        help="Maximum crashes per run, or per role; also in the middle of a step.",
    ),
]
Recoveries = Annotated[
    int | None,
    typer.Option(
        min=0,
        metavar="N",
        help="Maximum recoveries. By default as many as crashes, if the model has any.",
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
        help="What receivers know of senders, instead of what the protocol assumes.",
    ),
]
Corrupt = Annotated[
    str,
    typer.Option(
        metavar="N|ROLE=N,..|NODE,..",
        help="Traitors: up to N nodes, or N of a role, or these. They send only forged messages.",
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
        help="With clocks: time may also pass by T, not only until the next thing is due.",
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
    typer.Option("--exact", help="Leave out no step, not even those that can't break anything."),
]
Symmetry = Annotated[
    str,
    typer.Option(
        metavar="ROLE|auto",
        help="Treat the nodes of this role as interchangeable; auto finds such nodes.",
    ),
]
Fast = Annotated[
    bool,
    typer.Option(
        "--fast",
        help="Several times as fast in large searches, with a tiny risk of missing a state. "
        "Needs numpy.",
    ),
]
Walks = Annotated[
    int,
    typer.Option(min=0, metavar="N", help="Take N random walks instead of trying everything."),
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
    bool, typer.Option("--force", help="Let --save replace a file that no search wrote.")
]
Save = Annotated[
    Path | None,
    typer.Option(
        metavar="FILE",
        help="Save the run that is found as a scenario (.toml) or a pytest test (.py).",
    ),
]
