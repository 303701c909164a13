"""The app's host environment: a terminal, or a browser page if `playground.web` installs one."""

import os
from pathlib import Path

from playground.player.action_ids import ActionId
from playground.shell import quote


class Host:
    """The default host: a local terminal, whose user may access any file."""

    hidden: frozenset[ActionId] = frozenset()
    """The ids of the actions that can't work here."""

    reload_advice = ""
    """How to get the new version of a file, where no key does that."""

    def name_action(self, id: ActionId) -> str | None:
        """Return the word that stands for an action where there are no keys."""
        return None

    def files(self) -> dict[str, str] | None:
        """Return the user's files for the menu, as a map from path to menu family.

        Previews may load these files. If the result is None, the menu lists the courses and
        scenarios in the working directory instead, without loading their protocols.
        """
        return None

    def check_save(self, path: Path) -> None:
        """Raise BadInput if the user may not save to this path."""

    def announce_save(self, path: Path) -> str:
        """Make a saved scenario available to the user, and return the confirmation to show."""
        return f"saved: playground play {quote(str(path))}"

    def announce_report(self, path: Path) -> str:
        """Return the words that tell the user where a crash report is."""
        home = Path(os.path.expanduser("~"))  # noqa: PTH111 - `Path.home` raises without a home
        return f"see {'~' / path.relative_to(home) if path.is_relative_to(home) else path}"

    def announce_copy(self, what: str) -> str:
        """Return the notice for a text that was sent to the clipboard, which nothing confirms."""
        return f"asked the terminal to copy {what}; some terminals ignore that"


current = Host()
