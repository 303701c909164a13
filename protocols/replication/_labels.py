"""The names of commands in the reasons that the replicated logs state."""

from playground.protocol import logs
from playground.protocol.logs import Command


class CommandNames:
    """Names commands as in a log, for `{names!s}` in a reason. A search never formats them."""

    def __init__(self, *commands: Command) -> None:
        self.commands = commands

    def __str__(self) -> str:
        if len(self.commands) > 2:
            return f"{len(self.commands)} commands"
        return " and ".join(map(logs.command_label, self.commands))
