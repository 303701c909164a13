"""The inputs that a challenge lets its player give, such as `p3 Get` or `* Put key=x`."""

from collections.abc import Iterator
from contextlib import suppress

from playground.core import Ask
from playground.notation.commands import AskCommand, format_input
from playground.notation.grammar import parse
from playground.notation.node_names import ANY_NODE, name_text
from playground.protocol import Input
from playground.protocol.execution import stack
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import replace


class InputRule:
    """An entry of a challenge's `inputs`. The player chooses the fields that it leaves out."""

    def __init__(self, session: Session, entry: str) -> None:
        """Raises BadInput if no node can take such an input."""
        command = parse(f"ask {entry.strip().removeprefix('ask ')}")
        assert isinstance(command, AskCommand)
        if command.then:
            raise BadInput("an entry of inputs allows one input; write an entry for each")
        self._session = session
        self._command = command
        self._kinds = session.resolver.event_patterns(Input, command.input, command.fields)
        """The classes of input that the entry allows, each with the fields that it fixes."""
        named = None if command.pid == ANY_NODE else session.resolver.node(command.pid)
        candidates = session.world.nodes if named is None else [named]
        self._pids = [pid for pid in candidates if self._is_handled_by(pid)]
        if not self._pids:
            who = "no node takes" if named is None else f"{named} does not take"
            raise BadInput(
                f"{who} the input {command.input}; `playground explain` lists the inputs"
            )

    def _is_handled_by(self, pid: str) -> bool:
        node = self._session.world.nodes.get(pid)
        if node is None:
            return False
        return any(kind in layer.handlers for _, layer in stack(node) for kind in self._kinds)

    def __str__(self) -> str:
        return f"{name_text(self.pid)} {self.request}"

    @property
    def pid(self) -> str:
        """The node that the entry names, or ANY_NODE."""
        return self._command.pid

    @property
    def request(self) -> str:
        """The input, with the fields that the entry fixes."""
        return format_input(self._command.input, self._command.fields)

    def allows(self, pid: str, asked: Input) -> bool:
        fields = self._kinds.get(type(asked))
        fits = fields is not None and all(getattr(asked, n) == v for n, v in fields.items())
        return fits and pid in self._pids

    def examples(self) -> Iterator[Ask]:
        """Yield the inputs that the search for the par tries. Fields that the entry leaves out get
        their defaults, and the values of the protocol's workload.
        """
        session = self._session
        usual = [each for _, *asks in session.protocol.workload(session.nodes) for each in asks]
        found = [replace(i, **self._kinds[type(i)]) for i in usual if type(i) in self._kinds]
        with suppress(BadInput):
            found.append(session.resolver.build(Input, self._command.input, self._command.fields))
        return (Ask(pid, asked) for pid in self._pids for asked in found)
