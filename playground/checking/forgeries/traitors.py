"""Byzantine nodes in a search: which nodes the adversary controls, and what it may forge."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import chain, combinations, product

from playground.attacks.listed import list_forgeries
from playground.checking.forgeries.forging import derive_forgeries
from playground.checking.forgeries.writable import keep_writable
from playground.core import Corrupt, Envelope
from playground.core.crash_bounds import reliable_nodes
from playground.core.crash_bounds import require_members as nodes_of
from playground.protocol import Map, Pid
from playground.session.session import Session
from playground.text.errors import BadInput


def traitor_sets(
    session: Session, corrupt: int | Map[str, int] | tuple[Pid, ...]
) -> Iterator[tuple[Corrupt, ...]]:
    """Yield each possible set of Byzantine nodes. They are silent, so all their messages are
    forged.
    """
    world = session.world
    sets: Iterable[tuple[Pid, ...]]
    if isinstance(corrupt, int):
        reliable = reliable_nodes(world)
        processes = [pid for pid in world.rules.pids if pid not in reliable]
        sets = _corruption_sets(session, processes, corrupt)
    elif isinstance(corrupt, Map):
        each = [_corruption_sets(session, nodes_of(world, role), n) for role, n in corrupt.items()]
        sets = (tuple(chain(*parts)) for parts in product(*each))
    else:
        sets = [corrupt]
    for traitors in sets:
        yield tuple(Corrupt(pid, _silent_strategy(session, pid)) for pid in traitors)


def _corruption_sets(
    session: Session, pids: Sequence[Pid], number: int
) -> Iterator[tuple[Pid, ...]]:
    """Yield every set of at most `number` nodes to corrupt, largest first.

    Smaller sets are searched too, because forgeries can't imitate everything an honest node does.
    """
    if number > len(pids):
        raise BadInput(f"can't corrupt {number} nodes; there are only {len(pids)}")
    loyal = [p for p in pids if p not in session.world.corrupt]
    return chain.from_iterable(combinations(loyal, size) for size in range(number, -1, -1))


def _silent_strategy(session: Session, pid: Pid) -> type:
    node = session.world.nodes[session.resolver.node(pid)]
    return session.protocol.strategies(type(node))["silent"]


def has_listed_forgeries(session: Session) -> bool:
    """Check whether the protocol lists its own forgeries."""
    return hasattr(session.protocol.module, "forgeries")


def select_forgeries(session: Session, traitors: tuple[Corrupt, ...] = ()) -> tuple[Envelope, ...]:
    """Return the proposed forgeries, without derived ones that no command can send. A listed one
    stays, because its author counts on it being tried.
    """
    proposed = propose_forgeries(session, traitors)
    listed = set(list_forgeries(session))
    return proposed if listed.issuperset(proposed) else keep_writable(session.resolver, proposed)


def propose_forgeries(session: Session, traitors: tuple[Corrupt, ...] = ()) -> tuple[Envelope, ...]:
    """Return the protocol's listed forgeries, restricted to the Byzantine senders if there are any.
    If that leaves none, derive them from honest runs.
    """
    names = {traitor.pid for traitor in traitors} | session.world.corrupt
    listed = tuple(e for e in list_forgeries(session) if not names or e.src in names)
    return listed or tuple(derive_forgeries(session, names))


def unlisted_forgeries(
    session: Session, corrupt: Collection[Pid], listed: Iterable[Envelope]
) -> tuple[Envelope, ...]:
    """Return the forgeries derived from honest runs that the protocol does not list itself."""
    if not has_listed_forgeries(session):
        return ()
    known = set(listed)
    unlisted = (e for e in derive_forgeries(session, corrupt) if e not in known)
    return keep_writable(session.resolver, unlisted)
