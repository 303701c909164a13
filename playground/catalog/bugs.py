"""What the setting `bug` selects, and the search command that finds a known bug."""

import shlex

from playground.catalog.changes import Change
from playground.catalog.injection import inject_bug, inject_changes
from playground.protocol import Nodes, Role
from playground.protocol.role import Needs
from playground.shell import requote
from playground.text.docstrings import read_docstring
from playground.values import Record

PLAIN_SEARCH_OPTIONS = "--timers 0"
"""The search options for a bug that needs no fault."""


class Bug(Record):
    """A known bug: a subclass that replaces one role.

    breaks   the names of the properties that it violates
    needs    the settings without which it cannot violate them, such as "n>=4"
    search   the options of a search that finds it, optionally preceded by a scenario that has the
             bug
    changes  what it consists of, if the protocol's own file defines it. It need not break anything
    """

    name: str
    role: type[Role]
    breaks: tuple[str, ...]
    search: str = ""
    needs: Needs = ""
    changes: tuple[Change, ...] = ()

    def inject(self, nodes: Nodes) -> Nodes:
        """Return the nodes with this bug. Raises BadInput if it would have no effect."""
        if self.changes:
            return inject_changes(self.changes, nodes)
        return inject_bug(self.name, self.role, nodes)

    def command(self, protocol: str, broken: str) -> str:
        """Return the search command that finds a violation of the property `broken`."""
        options = self.search or PLAIN_SEARCH_OPTIONS
        found = search_arguments(shlex.quote(protocol), self.name, shlex.quote(broken), options)
        return requote(f"playground search {found}")

    @property
    def needs_scenario(self) -> bool:
        """Whether the search that finds it starts in the middle of a scenario."""
        return bool(self.search) and not self.search.startswith("-")

    @property
    def doc(self) -> str:
        return read_docstring(self.role)


def search_arguments(protocol: str, bug: str, broken: str, options: str) -> str:
    """Return the arguments of `playground search` for a bug, in the syntax of `shlex`. If `options`
    starts with a scenario, that scenario already selects the protocol and the bug.
    """
    if options.startswith("-"):
        return f"{protocol} --set bug={bug} --property {broken} {options}"
    return f"{options} --property {broken}"
