"""Runs the guards around a search or a fuzzing campaign, if the protocol has code of a user."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from playground.audit.equality import find_conflated
from playground.audit.falsify import find_never_false
from playground.audit.hidden_state import find_changes, take_snapshot
from playground.audit.trial import Trial, make_trial
from playground.audit.unhandled import find_unhandled
from playground.catalog.mistakes import list_mistakes
from playground.catalog.modules import is_users_module
from playground.catalog.program_names import is_program
from playground.catalog.protocol_file import ProtocolFile
from playground.catalog.protocol_index import bundled_files
from playground.core import Action
from playground.model_checker.packed.dispatches import Dispatch
from playground.protocol import Property
from playground.protocol.accidents.sources import read_files
from playground.protocol.containment import is_protocol_module
from playground.protocol.non_verdicts import find_function
from playground.protocol.remarks import Remark, list_noted
from playground.session.session import Session


def is_audited(protocol: ProtocolFile) -> bool:
    """Check whether a user has written the protocol, or one of the layers that it runs on."""
    if protocol.name in bundled_files():
        return any(is_users_module(role.__module__) for role in protocol.below)
    return not is_program(protocol.name)


class Audit:
    """Created before the runs that it judges, since it compares the state before and after them."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._before = take_snapshot(session) if is_audited(session.protocol) else None

    def conclude(
        self, upheld: Collection[str], sent: Iterable[Dispatch] = (), extra: Sequence[Action] = ()
    ) -> tuple[Remark, ...]:
        """Return the remarks for a verdict.

        `upheld` names the properties for which a clean verdict vouches. Without any, the verdict
        promises nothing, so no further runs are spent on testing it. `extra` are actions for
        those runs; see `make_trial`. `sent` is what the nodes sent in the runs behind the verdict.
        """
        if self._before is None:
            return ()
        session = self._session
        trial = make_trial(session, extra) if upheld else Trial()
        observed = [
            *find_changes(session, self._before, trial),
            *find_conflated(session, trial),
            *find_unhandled(session, sent),
        ]
        properties = [p for p in session.properties if p.name in upheld]
        never_false = [*map(self._note_never_false, find_never_false(session, trial, properties))]
        owners = (session.protocol.module, *session.protocol.below)
        earlier = list_noted({file for owner in owners for file in read_files(owner)})
        found = [*list_mistakes(session.protocol), *earlier, *observed, *never_false]
        return tuple(dict.fromkeys(found))

    def _note_never_false(self, p: Property) -> Remark:
        function = find_function(p.check)
        # A helper such as `monotone` can fail unless its role has no nodes, which `setup` decides.
        if function is None or not is_protocol_module(str(function.__module__)):
            function = self._session.protocol.module.setup
        code = function.__code__
        problem = f"{p.name} was never false, even in scrambled states"
        remedy = "check that it fails when you plant a bug"
        return Remark("never_false", code.co_filename, code.co_firstlineno, problem, remedy)
