"""playground site: the app as a static web site"""

from pathlib import Path
from typing import Annotated

from playground.cli import names
from playground.cli.options import argument
from playground.cli.out import print_text
from playground.shell import quote


def command(
    folder: Annotated[str, argument("DIR", "Where to write the site.")],
    files: Annotated[
        list[str] | None,
        argument(
            "[FILE]...",
            "Your scenarios, courses, challenges and protocols, to publish as well.",
            names.complete_file,
        ),
    ] = None,
) -> None:
    """Write a web site that runs the playground in its visitors' browsers.

    Any static host can serve the folder, under any path. Building needs Node.js with npm, and pip;
    what they fetch is cached.
    """
    from playground.web.shared import collect
    from playground.web.site.build import build

    # An absolute path says nothing about the root, and its folders must not end up in links.
    relative = not any(Path(name).is_absolute() for name in files or [])
    shared = collect(files or [], Path.cwd() if relative else None)
    size = build(Path(folder), shared, lambda step: print(step, flush=True))
    print_text(f"Wrote {folder} ({size / 1e6:.1f} MB).")
    if shared.files:
        print_text(
            f"It publishes {', '.join(shared.files)}, with lessons and answers, but no notes."
        )
    print_text(f"To try it: python -m http.server --bind 127.0.0.1 --directory {quote(folder)}")
