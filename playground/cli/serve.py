"""playground serve: the screen in a browser"""

import sys
from typing import Annotated

import typer

from playground.cli import names
from playground.cli.options import argument, option
from playground.cli.out import escape_controls, print_text
from playground.extras import describe_missing_extra
from playground.text.errors import BadInput

MAX_SESSIONS = 20
MAX_FOLLOWERS = 500
"""The default limits.  A session takes up to three processes, and a follower only a socket."""


def command(
    name: Annotated[
        str,
        argument(
            "[NAME]",
            "What to open, as with playground NAME; without it, the menu.",
            names.complete_any_name,
        ),
    ] = "",
    follow: Annotated[
        bool, typer.Option("--follow", help="Show the lecture on this machine, read-only.")
    ] = False,
    port: Annotated[int, option("--port N", "The port to listen on.", min=1, max=65535)] = 8000,
    host: Annotated[
        str, option("--host ADDRESS", "An address of this machine; others can reach it then.")
    ] = "localhost",
    public_url: Annotated[
        str, option("--public-url URL", "The page's address behind a proxy or an alias.")
    ] = "",
    viewers: Annotated[
        int | None,
        option(
            "--viewers N",
            f"Refuse more than N tabs: by default {MAX_SESSIONS}, "
            f"or {MAX_FOLLOWERS} with --follow.",
            min=1,
        ),
    ] = None,
) -> None:
    """Serve the screen to browsers, with a session of its own for each tab.

    Visitors have their own journals and download what they save. Of your files they get only the
    one that you name, with those that it needs. With --follow, they can only watch.
    """
    if name and follow:
        raise BadInput("--follow shows what the lecturer has opened, so it takes no name")
    import asyncio

    from playground.web.server.access import Address
    from playground.web.shared import SUFFIXES, SharedFiles, check, check_settings, collect

    address = Address.of(host, port, public_url)
    shared = SharedFiles()
    if name.lower().endswith(SUFFIXES):
        shared = collect([name])
        name = shared.listed[0]
    elif name:
        check(name)
    check_settings()
    if advice := describe_missing_extra("web", "serve"):
        raise BadInput(advice)
    from playground.web.server.followers import Followers
    from playground.web.server.server import Server
    from playground.web.server.visitors import Visitors

    limit = viewers or (MAX_FOLLOWERS if follow else MAX_SESSIONS)

    def ready() -> None:
        print_text(f"Open {address.url} in a browser; ctrl+c ends it.")
        print_text(f"The limit of viewers is {limit}; --viewers changes it.")
        sys.stdout.flush()

    served = Followers() if follow else Visitors(name, shared)
    title = name or "Protocol Playground"
    asyncio.run(Server(address, served, limit, title, _report).run(ready))


def _report(problem: str) -> None:
    print(f"playground: {escape_controls(problem)}", file=sys.stderr, flush=True)
