"""The commands, and where they are."""

from __future__ import annotations

from typing import NamedTuple

COMPLETING = "_PLAYGROUND_COMPLETE"
"""Set where a shell asks how a line may go on."""


class CommandEntry(NamedTuple):
    """Where a command is, as module:function, and its line in the list of commands."""

    where: str
    help: str


COMMANDS = {
    "open": CommandEntry("open_tui:command", ""),
    "list": CommandEntry("listing:command", "List protocols, scenarios and challenges."),
    "explain": CommandEntry("explain:command", "Show the page of a protocol."),
    "play": CommandEntry(
        "play:command", "Play scenarios as plain text and check what they expect."
    ),
    "simulate": CommandEntry(
        "simulate:command", "Run a protocol with random faults, and count costs."
    ),
    "search": CommandEntry(
        "search:command", "Try everything that may happen, and find what breaks."
    ),
    "fuzz": CommandEntry("fuzz:command", "Find bugs in random runs with every allowed fault."),
    "compare": CommandEntry(
        "compare:command", "Play one script on several protocols side by side."
    ),
    "course": CommandEntry(
        "course:command", "Follow a course of scenarios and pages, or list the courses."
    ),
    "grade": CommandEntry("grade:command", "Judge saved solutions of challenges."),
    "lincheck": CommandEntry(
        "lincheck:command", "Decide whether a recorded history is linearizable."
    ),
    "serve": CommandEntry("serve:command", "Open the screen in a browser on this machine."),
    "check": CommandEntry(
        "check:command", "Validate scenarios, comparisons and courses without playing them."
    ),
    "schema": CommandEntry("check:schema", "Print the JSON schema of scenario files, for editors."),
    "export": CommandEntry(
        "export:command", "Write the run of a scenario as a picture or for other tools."
    ),
    "locate": CommandEntry(
        "locate:command", "Print where settings, journals and crash reports are kept."
    ),
    "new": CommandEntry("new:command", "Create a protocol or scenario that already runs."),
}
