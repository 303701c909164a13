"""The problem of a channel: what a node is asked to bring to another one arrives there.

A protocol that solves it can carry others: `app: Role = layer(over="tcp")` sends all messages of
`app` by the layer `tcp`, which takes `Transmit` and outputs `Arrived`.
"""

from __future__ import annotations

from typing import Any

from playground.protocol.display import label_as
from playground.protocol.events import Effect, Input, Message, Output, Path, Pid, Request, Send
from playground.protocol.records import Record
from playground.protocol.replies import answers


class Transmit(Input):
    """Bring this to a node."""

    to: Pid
    body: Any


@answers(Transmit, text="arrived", same="body", anywhere=True)
class Arrived(Output):
    """This was sent by a node."""

    src: Pid
    body: Any


class Parcel(Record):
    """A message for one of several layers that a channel serves, or for a layer further down."""

    path: Path
    message: Message


label_as(Transmit, "{body} · to {to}")
label_as(Arrived, "{body} · from {src}")
label_as(Parcel, "{message}")


def said(effect: Effect) -> Any:
    """What an effect sends, be it by a layer that carries it; None if it is nothing."""
    if type(effect) is Send:
        return effect.message
    if type(effect) is Request and type(effect.input) is Transmit:
        return opened(effect.input.body)
    return None


def opened(body: Any) -> Any:
    """What is in a parcel; a body without one is as it is."""
    return body.message if isinstance(body, Parcel) else body
