"""Recognises a workload that only starts an algorithm, as one `Start` at the root of a tree does.

Many such algorithms assume a single initiator, but a file has no way to say so. The fuzzer tries
that input at other nodes too, and sets a failure aside if it needs one of them.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from playground.catalog.modules import is_users_module
from playground.checking.fuzz.runs.inputs import AskTemplate, Inputs
from playground.checking.inputs import parse_inputs
from playground.core import Action, Ask
from playground.protocol import Input, Pid
from playground.protocol.role import is_client
from playground.session.blame import NOT_A_BUG
from playground.session.session import Session
from playground.text.english import join_words


class Initiators(NamedTuple):
    """The input that starts an algorithm, and the nodes to which the user or the file gives it."""

    kind: type[Input]
    pids: tuple[Pid, ...]

    def is_exceeded_by(self, actions: Iterable[Action]) -> bool:
        asks = (action for action in actions if isinstance(action, Ask))
        return any(type(ask.input) is self.kind and ask.pid not in self.pids for ask in asks)

    def restrict(self, inputs: Inputs) -> Inputs:
        """Leave out the requests that would start another node."""

        def is_kept(request: AskTemplate) -> bool:
            return request.kind is not self.kind or request.pid in self.pids

        repeats = tuple(filter(is_kept, inputs.repeats))
        return replace(inputs, repeats=repeats, others=tuple(filter(is_kept, inputs.others)))

    def describe(self) -> str:
        name = self.kind.__name__
        return (
            f"{NOT_A_BUG} if {name} is only ever given to {join_words(self.pids)}. If any node may "
            f"get it, add a second {name} to the workload."
        )


def find_initiators(session: Session, coming: Sequence[Ask] | None) -> Initiators | None:
    """Return None unless the workload is one input without fields. A client's request starts no
    algorithm, and the library's problems, such as an election, let any node get their inputs.

    coming  the inputs that replace the workload, if any do
    """
    workload = parse_inputs(session)
    if len(workload) != 1:
        return None
    (start,) = workload
    kind = type(start.input)
    is_request = start.then or kind.names() or is_client(type(session.world.nodes[start.pid]))
    if is_request or not is_users_module(kind.__module__):
        return None
    given = [*session.state.list_asks(), *(workload if coming is None else coming)]
    pids = [ask.pid for ask in given if type(ask.input) is kind] or [start.pid]
    offered = session.protocol.list_offered(session.nodes)
    pids += [pid for pid, first, *_ in offered if type(first) is kind]
    return Initiators(kind, tuple(dict.fromkeys(pids)))
