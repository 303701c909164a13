"""Quotes what a program itself has said about a failure: its error replies, and its log."""

from collections.abc import Iterable, Iterator, Sequence

from playground.core import Action, Deliver, Envelope, World
from playground.maelstrom.clients import Client, error_name, history, pair_operations
from playground.maelstrom.errors import excerpt
from playground.maelstrom.exit_cause import describe_logged_error
from playground.maelstrom.logs import join_log
from playground.maelstrom.messages import Body, JsonMessage, body_of
from playground.maelstrom.node import Node
from playground.protocol.display import describe

CRASH = 13
"""The code with which node libraries answer an exception in a handler."""

LOG_LINES = 5
MAX_LENGTH = 200
"""How much of a log is quoted, and the characters of each line or error text."""


def quote_errors(
    world: World, actions: Sequence[Action], has_failed_request: bool
) -> tuple[str, ...]:
    """Return lines about a run that ends in this world, perhaps with a request that has failed."""
    delivered = [action.envelope for action in actions if isinstance(action, Deliver)]
    if not has_failed_request:
        return *_quote_crash(delivered), *_quote_logged_error(world)
    between_nodes = (each for each in delivered if isinstance(world.nodes[each.dst], Node))
    return *_quote_last_request(world), *_quote_crash(between_nodes), *_quote_logged_error(world)


def _quote_last_request(world: World) -> Iterator[str]:
    """Quote the answer to the last request of a run, and the end of its node's log."""
    op = pair_operations(world.told(history))[-1]
    client = world.nodes[op.client]
    assert isinstance(client, Client)
    node = world.nodes[client.node]
    assert isinstance(node, Node)
    request = f"{op.client}'s {excerpt(describe(op.request))}"
    if op.error and node.answer:
        yield f"{node.pid} answered {request} with {op.error}{_quote_text(body_of(node.answer))}."
    else:
        yield f"{node.pid} did not answer {request}."
    log = join_log(node.past).strip() if node.past else ""
    if log and not describe_logged_error(log):  # which says more than the end of a stack trace
        yield f"The last lines of {node.pid} on stderr:"
        yield from (f"| {excerpt(line, MAX_LENGTH)}" for line in log.splitlines()[-LOG_LINES:])


def _quote_logged_error(world: World) -> Iterator[str]:
    """Quote an exception that a node has survived. One that stopped it is a violation."""
    for node in world.up(Node):
        if node.past and not node.stopped and (error := describe_logged_error(join_log(node.past))):
            yield f"{node.pid} logged {error}."
            return


def _quote_crash(delivered: Iterable[Envelope]) -> Iterator[str]:
    for each in delivered:
        body = body_of(each.message) if isinstance(each.message, JsonMessage) else {}
        if body.get("type") == "error" and body.get("code") == CRASH:
            yield f"{each.src} answered {each.dst} with {error_name(CRASH)}{_quote_text(body)}."
            return


def _quote_text(error: Body) -> str:
    text = error.get("text")
    return f": `{excerpt(str(text), MAX_LENGTH)}`" if text else ""
