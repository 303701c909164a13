"""Finds the step of a run that shows the answer to a question."""

from __future__ import annotations

from playground.session.events import StepRecord
from playground.session.session import Session
from playground.session.verbs import StepVerb
from playground.text import commands as c
from playground.text.grammar import parse


def find_proof_step(session: Session, wanted: str, before: int) -> int | None:
    """Return the last step up to `before` that matches a line such as "deliver Promise a1>p1" or
    "crash p1", or None. Raises BadInput if the line is invalid.
    """
    command = parse(wanted)
    events = session.past(range(1, before + 1))
    return max((e.n for e in events if _matches_command(session, e, command)), default=None)


def _matches_command(session: Session, event: StepRecord, command: c.Command) -> bool:
    """Check whether a step is one that an author may mean by this command.

    A pattern of messages is matched like in a script. Any other command may be an abbreviation: it
    gives the first words of the step's own, as `ask p1 Propose` does of `ask p1 Propose value=A`.
    """
    if isinstance(command, c.MessageCommand) and not command.which.id:
        envelope = event.envelope if event.action is StepVerb(command.verb) else None
        return envelope is not None and session.resolver.means(command.which, envelope)
    return event.command == str(command) or event.command.startswith(f"{command} ")
