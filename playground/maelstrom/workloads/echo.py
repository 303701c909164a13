"""The workload echo."""

from typing import Any

from playground.maelstrom.clients import Request, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    first_clash,
    format_briefly,
    safety_property,
    successful_ops,
)
from playground.protocol import Verdict


class Echo(Request):
    """Ask for the payload back."""

    __type__ = "echo"
    __reply__ = ("echo",)
    echo: Any

    def result(self, reply: Body) -> Any:
        return read_field(reply, "echo")


@safety_property
def echoed(ops: History) -> Verdict:
    """Each reply carries the payload of its request."""
    # A node that never succeeds is left to `available`.
    served = {op.client for op in successful_ops(ops, Echo)}
    return first_clash(
        f"{op.client} sent {format_briefly(op.request.echo)} and got "
        f"{op.error or format_briefly(op.result)} back"
        for op in ops
        if (op.error and op.client in served)
        or (op.outcome == "ok" and encode(op.result) != encode(op.request.echo))
    )


ECHO = Workload(
    "echo",
    (Echo,),
    example=Echo("hello"),
    generate=lambda _random, number, _ops: Echo(f"Please echo {number}"),
    generator=lambda random: lambda *_: Echo(f"Please echo {random.randrange(128)}"),
    probe=Echo("ping"),
    properties=(echoed,),
)
