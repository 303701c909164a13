"""Offers: requests for the fuzzer that it would not derive from the workload.

The fuzzer gives each request a new payload, and keeps the workload's other values. So it never
tries two equal payloads, or another amount or duration, unless the protocol offers them.
"""

from collections.abc import Callable, Sequence

from playground.protocol.events import Input
from playground.protocol.nodes import Ask, Nodes
from playground.protocol.role import Role
from playground.values import Record

Workload = Callable[[Nodes], Sequence[Ask]]


class Offer(Record):
    """A named function that lists requests for the fuzzer."""

    name: str
    list_requests: Workload
    beside: Workload | None = None  # by default, the workload in the file of `list_requests`

    def extends(self, workload: Workload) -> bool:
        """Return whether the offer applies beside this workload. A file that imports a protocol but
        has a workload of its own may expect other values, such as only numbers.
        """
        home = getattr(self.list_requests, "__globals__", {})
        return (self.beside or home.get("workload", workload)) is workload


def offer(list_requests: Workload) -> Offer:
    """Declare a function that returns requests as `workload` does. A random run may make each of
    them any number of times, with exactly these values, and must still reach its goals.
    """
    return Offer(list_requests.__name__, list_requests)


def keeps_handlers(node: Role, role: type[Role], *kinds: type[Input]) -> bool:
    """Check that a node is a `role` that handles these inputs with the role's own methods.

    Only such a node is offered a request that is not due, since another may lack the guards.
    """
    return isinstance(node, role) and all(
        getattr(type(node), node.handlers[kind]) is getattr(role, role.handlers[kind])
        for kind in role.handlers.keys() & kinds
    )
