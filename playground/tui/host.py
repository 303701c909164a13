"""What the app needs from its surroundings: a terminal, unless `playground.web` installs a page."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from playground.text.shell import quote

if TYPE_CHECKING:
    from playground.tui.worker import SearchWorker


class Host:
    """A terminal, whose user owns the machine."""

    hidden: frozenset[str] = frozenset()
    """The ids of the actions that can't work here."""

    def files(self) -> dict[str, str] | None:
        """Return the menu family of each file on offer, by its path.  Previews may load them.

        None offers the scenarios of the working directory, without loading them.
        """
        return None

    def check_save(self, path: Path) -> None:
        """Raise BadInput if the user may not save to this path."""

    def saved(self, path: Path) -> str:
        """Hand a saved scenario to the user, and return the notice that says so."""
        return f"saved: playground play {quote(str(path))}"

    def search_worker(self) -> SearchWorker:
        from playground.tui.worker import Worker  # the menu starts faster without it

        return Worker()


current = Host()
