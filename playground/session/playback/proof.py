"""Finds the step of a run that shows the answer to a question."""

from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.session.session import Session
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb
from playground.values import replace


def find_proof_step(session: Session, wanted: str, before: int) -> int | None:
    """Return the last step up to `before` that matches a line such as "deliver Promise a1>p1" or
    "crash p1", or None. Raises BadInput if the line is invalid.
    """
    command = parse(wanted)
    records = session.past(range(1, before + 1))
    matching = (record.number for record in records if _matches_command(session, record, command))
    return max(matching, default=None)


def _matches_command(session: Session, record: StepRecord, command: c.Command) -> bool:
    """Check whether a step is one that an author may mean by this command.

    A pattern of messages is matched like in a script. Any other command may be an abbreviation: it
    gives the first words of the step's own, as `ask p1 Propose` does of `ask p1 Propose value=A`.
    """
    if not isinstance(command, c.SelectingCommand) or command.which.id:
        return record.command == str(command) or record.command.startswith(f"{command} ")
    # A step records its message as it is after an edit or a replay.
    match command:
        case c.MessageCommand(word, which):
            verb = StepVerb(word)
        case c.EditCommand(which, fields):
            verb = StepVerb.EDIT
            which = replace(which, fields=fields)
        case c.ReplayCommand(which, to):
            verb = StepVerb.REPLAY
            which = replace(which, dsts=(to,) if to else which.dsts)
    envelope = record.envelope if record.verb is verb else None
    return envelope is not None and session.resolver.means(which, envelope)
