"""The commands of a session in order, with what is needed to replay them on edited code."""

from typing import NamedTuple

from playground.core import Envelope
from playground.notation import commands as c
from playground.session.branch import Branch
from playground.session.history import History
from playground.session.transitions import ReplayMessage


class HistoryPoint(NamedTuple):
    """A step of a history, identified by the branch that first reached it."""

    branch: Branch
    step: int

    @classmethod
    def of(cls, history: History) -> HistoryPoint:
        return cls(history.branch.owner(history.step), history.step)


class TranscriptEntry(NamedTuple):
    """A command, the point that it led to, and the message that it named by id, if any."""

    command: c.Command
    end: HistoryPoint
    message: Envelope | None = None


def make_entry(history: History, command: c.Command) -> TranscriptEntry:
    """Record the command that has just been executed."""
    message = None
    if isinstance(command, c.MessageCommand | c.EditCommand) and command.which.id:
        flight = history.at(history.step - 1).flight(command.which.id)
        message = flight.envelope if flight else None
    elif isinstance(command, c.ReplayCommand) and command.which.id:
        action = history.action(history.step)
        message = action.envelope if isinstance(action, ReplayMessage) else None
    return TranscriptEntry(command, HistoryPoint.of(history), message)
