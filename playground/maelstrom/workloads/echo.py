"""The workload echo."""

from __future__ import annotations

from typing import Any

from playground.maelstrom.clients import Request, field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    checker,
    first_clash,
    shown,
    succeeded,
)
from playground.protocol import Verdict


class Echo(Request):
    """Ask for the payload back."""

    __type__ = "echo"
    echo: Any

    def result(self, reply: Body) -> Any:
        return field(reply, "echo")


@checker
def echoed(ops: History) -> Verdict:
    """Each reply carries the payload of its request."""
    return first_clash(
        f"{op.client} sent {shown(op.request.echo)} and got {shown(op.result)} back"
        for op in succeeded(ops, Echo)
        if encode(op.result) != encode(op.request.echo)
    )


ECHO = Workload(
    "echo",
    (Echo,),
    example=Echo("hello"),
    generate=lambda _random, number, _ops: Echo(f"Please echo {number}"),
    probe=Echo("ping"),
    properties=(echoed,),
)
