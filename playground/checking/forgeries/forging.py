"""Derives forgeries for a protocol that does not list its own.

The space of all forgeries is too large, so they are derived from honest runs. The first few
messages of each kind seen there are forged from every Byzantine node, unchanged and with one part
replaced: by another observed value, by a new value, or by something that a Byzantine node has
signed. From Vote(1, "A") come Vote(2, "A") and Vote(1, "Z"), for example.

The list is finite and the same in every run, but it may miss an attack. So a verdict says that the
forgeries came from a fixed list, and names the fields that got no new value (see `unvaried`).

If a layer exists many times in the receiver, such as once per log slot, its messages go to one
instance. Other messages are sent plainly, without naming one. Dicts with the values None serve as
ordered sets.
"""

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from functools import lru_cache
from itertools import filterfalse, product
from typing import Any

from playground.checking.forgeries.candidates import Candidates
from playground.core import Envelope, World
from playground.notation.commands import AskCommand, Command, FinishCommand, RunCommand
from playground.notation.grammar import parse
from playground.notation.value_types import types_in
from playground.protocol import Message, Model, Pid, Role
from playground.protocol.execution import one_of_many, stack
from playground.protocol.typed_values import choices_of
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from playground.values import naturally, replace

MAX_HONEST_STEPS = 100
"""The length of the random run in which every node receives the workload's inputs."""


def derive_forgeries(session: Session, corrupt: Collection[Pid]) -> Iterator[Envelope]:
    """Yield forgeries from these Byzantine nodes or, without any, from an external attacker."""
    world = session.world
    honest = list_honest_messages(session, world.rules.model)
    messages = [e.message for e in honest]
    candidates = Candidates(messages, world.nodes, sorted(corrupt), _literal_types(session))
    # A layer may have many instances, such as one per log slot. A forgery has to name one.
    to_instances = dict.fromkeys(e for e in honest if one_of_many(world.nodes[e.dst], e.path))
    for kind in _list_plain_kinds(world, honest, to_instances):
        usual_senders = {e.src for e in honest if type(e.message) is kind}
        # An external attacker poses as a node that sends this kind, or as any if none does.
        senders = corrupt or usual_senders or world.nodes
        yield from _forge_kind(world, kind, candidates.messages(kind), senders, corrupt)
    forged = dict.fromkeys(_forge_in_instances(to_instances, corrupt, candidates))
    yield from filterfalse(world.rules.accesses, forged)


def _list_plain_kinds(
    world: World, honest: Iterable[Envelope], to_instances: Collection[Envelope]
) -> list[type[Message]]:
    """Return the kinds that some node handles, except those that were sent only to instances."""
    sent_plainly = {type(e.message) for e in honest if e not in to_instances}
    only_to_instances = {type(e.message) for e in to_instances} - sent_plainly
    handled = dict.fromkeys(kind for node in world.nodes.values() for kind in _handled_kinds(node))
    return [kind for kind in handled if kind not in only_to_instances]


def _forge_kind(
    world: World,
    kind: type[Message],
    messages: list[Message],
    senders: Iterable[Pid],
    corrupt: Collection[Pid],
) -> Iterator[Envelope]:
    """Yield each message from each sender to every other correct node that handles its kind.
    Accesses to shared memory can't be forged.
    """
    handlers = [pid for pid, node in world.nodes.items() if kind in _handled_kinds(node)]
    for src, dst in product(naturally(senders), handlers):
        if dst != src and dst not in corrupt:
            forged = (Envelope(src, dst, message) for message in messages)
            yield from filterfalse(world.rules.accesses, forged)


def _forge_in_instances(
    seen: Collection[Envelope], corrupt: Collection[Pid], candidates: Candidates
) -> Iterator[Envelope]:
    """Yield forgeries for layers with many instances, such as one per log slot.

    They are variants of the messages that the Byzantine node sent to each instance in honest runs.
    For a message kind that it did not send there, other nodes' messages are used.
    """
    usual = {(e.src, e.dst, e.path, type(e.message)) for e in seen}
    for e in seen:
        if e.dst in corrupt:
            continue
        for src in naturally(corrupt or [e.src]):  # an external attacker poses as the real sender
            has_own_message = (src, e.dst, e.path, type(e.message)) in usual
            if src == e.src or not has_own_message:
                for message in candidates.variants(e.message):
                    yield Envelope(src, e.dst, message, path=e.path)


def _literal_types(session: Session) -> list[tuple[Any, ...]]:
    """Return the protocol's Literal types, such as ("ATTACK", "RETREAT")."""
    kinds = types_in(*session.protocol.classes.values())
    return list(filter(None, map(choices_of, kinds)))


def _handled_kinds(node: Role) -> list[type[Message]]:
    return [e for _, part in stack(node) for e in part.handlers if issubclass(e, Message)]


@lru_cache(maxsize=1)  # they are the same for every choice of traitors
def list_honest_messages(session: Session, model: Model) -> list[Envelope]:
    """Return the messages of honest nodes, in a failure-free run and in a run with contention."""
    seen: list[Envelope] = []
    for is_contended in (False, True):
        run = Session(session.protocol, session.setup, model)
        for line in workload(run):
            ask = parse(line)
            assert isinstance(ask, AskCommand)
            receivers = list(session.world.nodes) if is_contended else [ask.pid]
            _try_commands(run, *(replace(ask, pid=pid) for pid in receivers))
        random_steps = RunCommand("random", MAX_HONEST_STEPS, seed=1)
        _try_commands(run, random_steps if is_contended else FinishCommand())
        seen += [flight.envelope for record in run.past() for flight in record.sent]
    return seen


def _try_commands(run: Session, *commands: Command) -> None:
    """Execute commands, skipping those that are refused."""
    for command in commands:
        with suppress(BadInput):
            run.do(command)
