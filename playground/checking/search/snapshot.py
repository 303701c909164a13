"""A snapshot of a session's current state, for another process."""

import pickle
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.core import Ask
from playground.session.history import History
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput
from playground.values import replace


@dataclass(frozen=True)
class SessionSnapshot:
    """A picklable snapshot of a session.

    protocol  the name or path that loads the protocol from any folder
    state     the pickled state and remaining inputs; load the protocol before unpickling it.
              The model is part of it, because it may name the protocol's roles
    """

    protocol: str
    setup: Mapping[str, Any]
    state: bytes

    @classmethod
    def of(cls, session: Session, asks: tuple[Ask, ...] = ()) -> SessionSnapshot:
        """Take a snapshot of a session. Raises BadInput if its state can't be pickled."""
        try:
            state = pickle.dumps((session.state, asks))
        except (pickle.PicklingError, AttributeError, TypeError) as error:
            raise BadInput(f"this state can't be searched in the background: {error}") from error
        return cls(session.protocol.place, session.setup, state)

    def restore(self, protocol: ProtocolFile) -> tuple[Session, tuple[Ask, ...]]:
        """Return a session that begins in this state, and the inputs that may still come."""
        state, asks = pickle.loads(self.state)
        session = Session(protocol, self.setup, state.world.rules.model)
        session.history = History(_as_start(state), session.monitor)
        return session, asks


def _as_start(state: State) -> State:
    """Renumber a state as step 0 of a new history, including its recorded violations."""
    return replace(
        state,
        step=0,
        outside=tuple(replace(o, step=0) for o in state.outside),
        broken=tuple(replace(b, step=0) for b in state.broken),
    )
