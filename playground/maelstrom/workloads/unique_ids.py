"""The workload unique-ids."""

from typing import Any

from playground.maelstrom.clients import Operation, Request, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    format_briefly,
    safety_property,
    successful_ops,
)
from playground.protocol import Clash, Verdict


class Generate(Request):
    """Ask for a new id."""

    __type__ = "generate"
    __reply__ = ("id",)

    def result(self, reply: Body) -> Any:
        return read_field(reply, "id")


@safety_property
def unique(ops: History) -> Verdict:
    """No id is generated twice."""
    first: dict[str, Operation] = {}
    for op in successful_ops(ops, Generate):
        other = first.setdefault(encode(op.result), op)
        if other is not op:
            shown = format_briefly(op.result)
            if other.client == op.client:
                return Clash(f"{op.client} got the id {shown} twice")
            return Clash(f"{other.client} and {op.client} both got the id {shown}")
    return True


UNIQUE_IDS = Workload(
    "unique-ids",
    (Generate,),
    example=Generate(),
    generate=lambda *_: Generate(),
    generator=lambda _: lambda *_: Generate(),  # creates the generator of a long run
    probe=Generate(),
    properties=(unique,),
)
