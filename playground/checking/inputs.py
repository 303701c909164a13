"""The inputs that a search may submit to nodes."""

from collections.abc import Iterable

from playground.core import Ask
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.protocol import Input
from playground.protocol.detector import Oracle
from playground.protocol.membership import NewView
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput


def is_request(kind: type[Input]) -> bool:
    """Return whether clients may give this input: it is no oracle's, and inside the model."""
    return not issubclass(kind, Oracle | NewView) and kind.leaves is None


def parse_inputs(session: Session, given: Iterable[str] = ()) -> tuple[Ask, ...]:
    """Parse inputs such as "p1 Propose value=A". Without any, return the protocol's workload."""
    found = []
    lines = [f"ask {line}" for line in given]
    for line in lines or workload(session):
        command = parse(line)
        assert isinstance(command, c.AskCommand)
        try:
            found.append(session.resolver.ask(command))
        except BadInput as error:
            if lines:
                raise
            raise session.protocol.locate_problem("workload", f"workload(): {error}") from None
    return tuple(found)


def remaining_inputs(playback: Playback) -> tuple[Ask, ...]:
    """Return the inputs in the remaining steps of a script."""
    remaining = playback.scenario.step[playback.position :]
    script = [parse(line) for step in remaining for line in step.do]
    wanted = [command for command in script if isinstance(command, c.AskCommand)]
    return tuple(playback.session.resolver.ask(command) for command in wanted)
