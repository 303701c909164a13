"""How a report writes the options and commands that it recommends."""

from collections.abc import Iterable
from typing import NamedTuple

from playground.shell import quote


class Syntax(NamedTuple):
    """The syntax of the shell or of the screen, which has no flags."""

    is_shell: bool

    def name_option(self, name: str) -> str:
        return f"--{name}" if self.is_shell else name

    def spell_option(self, name: str, value: object) -> str:
        return f"--{name} {quote(value)}" if self.is_shell else f"{name}={value}"

    @property
    def auto(self) -> str:
        """The name of the search that chooses its own bounds."""
        return "--auto" if self.is_shell else ":search auto"

    def spell_auto_search(self, properties: Iterable[str]) -> str:
        """Write that search for only these properties."""
        words = (f"--property {quote(name)}" if self.is_shell else name for name in properties)
        return " ".join([self.auto, *words])


SHELL = Syntax(is_shell=True)

SCREEN = Syntax(is_shell=False)
