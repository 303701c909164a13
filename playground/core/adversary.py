"""Forgery and corruption. The adversary holds only the keys of corrupted nodes."""

from collections.abc import Iterable

from playground.core.errors import MissingKey
from playground.core.network import Envelope
from playground.core.world import World
from playground.protocol import Pid, Role, Signed
from playground.protocol.crypto import Tagged, needed, seal
from playground.protocol.execution import find_handling_layer, find_unsilenced_base, with_strategy
from playground.protocol.labels import describe
from playground.protocol.role import kinds
from playground.values import replace


def as_forged(world: World, envelope: Envelope) -> Envelope:
    """Return the envelope as the adversary is able to forge it.

    With MACs or signatures, an envelope in the name of an uncorrupted node gets an invalid tag,
    unless that node has already signed this very message. The adversary can copy signatures that
    were sent and create those of corrupted nodes; any other signature raises NotEnabled.
    """
    auth = world.rules.model.auth
    # `world.spoken` holds all signatures and MACs that were ever sent, and so can be copied.
    if missing := needed(envelope.message, auth, world.corrupt) - world.spoken:
        raise _explain_missing_key(min(missing, key=repr))
    signature = seal(envelope.message, envelope.src, auth)  # empty unless the message is signed
    is_forwarded = signature and signature <= world.spoken
    # An exposed forgery is still sent, but its receiver will reject it.
    is_exposed = auth in ("mac", "sig") and envelope.src not in world.corrupt and not is_forwarded
    receiver = world.nodes[envelope.dst]
    path = envelope.path or find_handling_layer(receiver, type(envelope.message)) or ()
    return replace(envelope, genuine=not is_exposed, path=path)


def _explain_missing_key(proof: Signed) -> MissingKey:
    if isinstance(proof, Tagged):
        [reader] = proof.good  # `needed` lists each MAC separately
        act = f"tagged {describe(proof.body)} for {reader}"
    else:
        act = f"signed {describe(proof.body)}"
    return MissingKey(f"{proof.by} never {act}, and you do not hold its key")


def forge_envelope(world: World, wanted: Envelope) -> tuple[World, Envelope]:
    """Return the world and the forgery. The world is marked as tampered, unless the forgery fails
    authentication.
    """
    forgery = as_forged(world, wanted)
    return replace(world, tampered=world.tampered or forgery.genuine), forgery


def find_traitors(nodes: Iterable[Role]) -> frozenset[Pid]:
    """Return the nodes with a role or layer that is declared with `@breaks(byzantine=True)`."""
    return frozenset(
        node.pid for node in nodes if any(hasattr(role, "__byzantine__") for role in kinds(node))
    )


def corrupt_node(world: World, pid: Pid, strategy: type[Role] | None) -> World:
    """Corrupt a node. With a strategy, it keeps its fields but runs the strategy's handlers."""
    node = world.nodes[pid]
    if strategy is not None:
        node = with_strategy(node, strategy)
    nodes = world.nodes | {pid: node}
    tampered = world.tampered or is_byzantine(world.nodes[pid], strategy)
    return replace(world, nodes=nodes, corrupt=world.corrupt | {pid}, tampered=tampered)


def is_byzantine(node: Role, strategy: type[Role] | None) -> bool:
    """Return whether the strategy does more than omit messages to some or all nodes."""
    if strategy is None or find_unsilenced_base(strategy) is find_unsilenced_base(type(node)):
        return False
    return bool(strategy.handlers or strategy.layers)
