"""Event handling in one node, which may be a stack of layers.

Requests go down, indications (a layer's outputs) go up, and messages and timers are routed by their
layer's path. All interaction between a node's layers is part of one atomic step.

A layer does not know that it is one, so the code is recursive. A role runs a call in its direct
sublayer, whose `place` is its field name and, for one of many instances, its key. It then *lifts*
the sublayer's effects into its own terms: a message or timer gains the place in its path, and an
output becomes an indication, which the role handles or else outputs itself.

Take a message with the path ("log", "slots", 3). The node runs it in the place ("log",), and that
layer in its place ("slots", 3). If the slot outputs Decided, `log` gets an `Indicate` from "slots"
with the key 3. If it sends a reply, the reply's path grows from () to ("slots", 3), and then to
("log", "slots", 3). Routing the effects runs the handlers for such indications and requests.

A role may declare that one layer sends through another, its *transport*, as in `app =
layer(over="tcp")`; `Role._over` maps "app" to "tcp". A `Send` of `app` then becomes a `Transmit`
request to `tcp`, and an `Arrived` output of `tcp` becomes a delivery to `app`.
"""

from collections.abc import Iterable, Iterator
from typing import Any, assert_never

from msgspec.structs import astuple

from playground.protocol import Instant, Message, Pid, Role, Signed, Tick, Timer
from playground.protocol.channels import Arrived, Parcel, Transmit
from playground.protocol.events import (
    CancelTimer,
    Choose,
    Effect,
    Emit,
    Event,
    Indicate,
    Path,
    Request,
    RestartTimer,
    Send,
    SetTimer,
    Within,
    Write,
    dotted,
)
from playground.protocol.execution import (
    below,
    can_handle,
    find_handling_layer,
    layer_at,
    part_of,
    place_of,
    run_handler,
    with_layer,
)
from playground.values import Record, replace


class LayerCall(Record):
    """A call to a handler of the layer at `path`. `start`, `recover` and TICK go to all layers."""

    handler: str
    args: tuple[Any, ...] = ()
    path: Path = ()
    original: Signed[Any] | None = None  # set for a signed message


TICK = "the end of a round"
"""A pseudo handler name that stands for the Tick handler of each layer."""

FOR_ALL_LAYERS = ("start", "recover", TICK)

MAX_LAYER_ANSWERS = 2_000
"""The longest chain of requests and outputs, each caused by the last, between a role and its layers
in one step. Beyond it, they are assumed to be in an infinite loop.
"""

START = LayerCall("start")
RECOVER = LayerCall("recover")


def call_for(node: Role, event: Event, *src: Pid, path: Path = ()) -> LayerCall | None:
    """Return the handler call for an event in the layer at `path`, or None if it is ignored. Only a
    message has a sender, `src`.
    """
    kind = type(event)
    if path and not node.layers:  # the event is for a layer, and this node has none
        return None
    if kind is Tick and node.layers:
        return LayerCall(TICK) if can_handle(node, Tick) else None
    part: Role | None = node
    if path:
        may_create = not issubclass(kind, Timer)  # a timer must not recreate a discarded layer
        part = layer_at(node, path, making=may_create, remote=bool(src))
    if part is None:
        return None
    name = part.handlers.get(kind)
    if name is None:
        if src and hasattr(part, "__receive__"):  # its messages are only known at run time
            return LayerCall("__receive__", (*src, event), path)
        return None
    # A handler gets the sender, if there is one, and then the event's fields.
    original = Signed(event, *src) if kind.signed and src else None
    return LayerCall(name, src + astuple(event), path, original)


def run_call(node: Role, call: LayerCall, clock: Instant | None) -> tuple[Role, list[Effect]]:
    """Run a call and return the new node and its effects in order. Exceptions propagate."""
    if not node.layers:
        return _run_own_handler(node, call, clock)
    if call.path:
        place, path = place_of(node, call.path)
        return _run_in_sublayer_and_route(node, place, replace(call, path=path), clock)
    done: list[Effect] = []
    if call.handler in FOR_ALL_LAYERS:  # bottom up: layers build on those below
        for place, _ in below(node):
            node, effects = _run_in_sublayer_and_route(node, place, call, clock)
            done += effects
    node, effects = _run_own_handler(node, call, clock)
    node, effects = route_effects(node, effects, clock)
    return node, done + effects


def _run_own_handler(
    node: Role, call: LayerCall, clock: Instant | None
) -> tuple[Role, list[Effect]]:
    """Run the role's own handler, and leave its requests to lower layers among the effects."""
    if call.handler is not TICK:
        return run_handler(node, call.handler, call.args, clock, call.original)
    tick = node.handlers.get(Tick)
    return (node, []) if tick is None else run_handler(node, tick, (), clock)


def _run_in_sublayer_and_route(
    node: Role, place: Path, call: LayerCall, clock: Instant | None
) -> tuple[Role, list[Effect]]:
    """Run a call in a sublayer, and then the handlers that its effects set off in this role."""
    node, effects = _run_in_sublayer(node, place, call, clock)
    return route_effects(node, effects, clock)


def _run_in_sublayer(
    node: Role, place: Path, call: LayerCall, clock: Instant | None
) -> tuple[Role, list[Effect]]:
    """Run a handler call in the sublayer at `place`, starting that layer first if it is new.

    Return the updated node, and the layer's effects, which are lifted but not yet routed.
    `route_effects` calls this, and routes them in its own loop, so that a long exchange between the
    layers needs no deep recursion.
    """
    layer = part_of(node, place)
    start_effects: list[Effect] = []
    # A place such as ("slots", 3) names an instance, which is created on first use.
    is_new_instance = len(place) > 1 and place[1] not in getattr(node, place[0])
    if is_new_instance:
        layer, start_effects = run_call(layer, START, clock)
    layer, effects = run_call(layer, call, clock)
    return with_layer(node, place, layer), list(_lift_effects(node, place, start_effects + effects))


def route_effects(
    node: Role, effects: Iterable[Effect], clock: Instant | None
) -> tuple[Role, list[Effect]]:
    """Process the effects that pass between a role and its direct sublayers: run the handlers for
    requests going down and for outputs coming up. Return the new node and all effects.

    A request or output of a deeper layer, such as "mid.low", has been processed further down.
    """
    done: list[Effect] = []
    # A stack with the remaining effects of each handler in the present chain. So all that one
    # effect sets off comes before the next effect of the same handler.
    todo = [iter(effects)]
    while todo:
        effect = next(todo[-1], None)
        if effect is None:
            todo.pop()
            continue
        done.append(effect)
        more: list[Effect] = []
        if type(effect) is Request and effect.layer in node.layers:
            node, more = _pass_down(node, effect, clock)
        elif type(effect) is Indicate and effect.layer in node.layers:
            if carried := _unwrap_arrival(node, effect):
                node, more = _deliver_carried(node, *carried, clock)
            elif call := _output_handler(node, effect):
                node, more = _run_own_handler(node, call, clock)
            else:  # without a handler, the role passes the output on as its own
                done[-1] = Emit(effect.output, (effect.layer, *effect.key))
        if more:
            todo.append(iter(more))
            if len(todo) > MAX_LAYER_ANSWERS:
                problem = f"it and its layers answered each other {MAX_LAYER_ANSWERS:,} times"
                raise RecursionError(f"{problem} in one event")
    return node, done


def _pass_down(node: Role, asked: Request, clock: Instant | None) -> tuple[Role, list[Effect]]:
    """Let a sublayer, or the highest layer below it that can, handle a request."""
    place = (asked.layer, *asked.key)
    layer = part_of(node, place)
    path = find_handling_layer(layer, type(asked.input))
    call = None if path is None else call_for(layer, asked.input, path=path)
    if call is None:
        raise TypeError(f"{type(layer).__name__} takes no {type(asked.input).__name__}")
    return _run_in_sublayer(node, place, call, clock)


def _output_handler(node: Role, indication: Indicate) -> LayerCall | None:
    """Return the role's handler call for a layer's output, or None if it has no handler."""
    kind = type(indication.output)
    if name := node._hears.get((indication.layer, kind)):  # declared with `@upon(..., of=layer)`
        return LayerCall(name, (*indication.key, *indication.output))
    name = node.handlers.get(kind)
    return LayerCall(name, tuple(indication.output)) if name else None


def _unwrap_arrival(node: Role, indication: Indicate) -> tuple[Pid, Message, Path] | None:
    """Unwrap the message in a transport layer's `Arrived` output.

    Return (sender, message, path of the receiving layer), or None if the output is not a message
    for a layer that uses this transport.
    """
    above = [name for name, transport in node._over.items() if transport == indication.layer]
    match indication.output:
        case Arrived(src, Parcel(path, message)) if above:
            return src, message, path
        case Arrived(src, Message() as message) if above:
            return src, message, (above[0],)  # no `Parcel` is needed for a transport's only user
    return None


def _deliver_carried(
    node: Role, src: Pid, message: Message, path: Path, clock: Instant | None
) -> tuple[Role, list[Effect]]:
    """Hand a message that has arrived through a transport to the layer at `path`."""
    call = call_for(node, message, src, path=path)
    if call is None:
        return node, []
    place, rest = place_of(node, path)
    return _run_in_sublayer(node, place, replace(call, path=rest), clock)


def _route_send(node: Role, place: Path, sent: Send) -> Effect:
    """Route a layer's message to the network or to its transport. Messages to the node itself
    bypass the transport.
    """
    transport = node._over.get(place[0])
    path = (*place, *sent.path)
    if transport is None or sent.to == node.pid:
        return Send(sent.to, sent.message, path)
    # The path can be left out if the receiving transport has only one layer to deliver to.
    is_only_user = list(node._over.values()).count(transport) == 1 and len(path) == 1
    body = sent.message if is_only_user else Parcel(path, sent.message)
    return Request(transport, Transmit(sent.to, body))


def _lift_effects(node: Role, place: Path, effects: Iterable[Effect]) -> Iterator[Effect]:
    """Translate a layer's effects into effects of the role above it."""
    layer, *key = place
    for effect in effects:
        match effect:
            case Send():
                yield _route_send(node, place, effect)
            case SetTimer(timer, after):
                yield SetTimer(Within(place, timer), after)
            case CancelTimer(timer):
                yield CancelTimer(Within(place, timer))
            case RestartTimer(timer):
                yield RestartTimer(Within(place, timer))
            case Choose(options):
                yield Choose(tuple(Within(place, option) for option in options))
            case Write(values, path):
                yield Write(values, (*place, *path))
            case Emit(output):
                yield Indicate(layer, output, tuple(key))
            # These two have been routed further down. A dotted name, such as "mid.low", is none of
            # this role's layers, so they are only recorded.
            case Request(sublayer, asked, instance):
                yield Request(dotted((*place, sublayer, *instance)), asked)
            case Indicate(sublayer, output, instance):
                yield Indicate(dotted((*place, sublayer, *instance)), output)
            case _:
                assert_never(effect)
