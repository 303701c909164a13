"""The interface of a point-to-point channel.

A protocol that implements it can carry other protocols: `app: Role = layer(over="tcp")` sends all
messages of `app` through the layer `tcp`, which accepts `Transmit` and outputs `Arrived`.
"""

from typing import Any

from playground.protocol.display import label_as
from playground.protocol.events import Effect, Input, Message, Output, Path, Pid, Request, Send
from playground.protocol.records import Record
from playground.protocol.replies import answered_remotely, answers


@answered_remotely
class Transmit(Input):
    """Send a payload to a node."""

    to: Pid
    body: Any


@answers(Transmit, text="arrived", same="body", anywhere=True)
class Arrived(Output):
    """A payload from another node has arrived."""

    src: Pid
    body: Any


class Parcel(Record):
    """A message with the path of its layer, for a channel that serves several or nested layers."""

    path: Path
    message: Message


label_as(Transmit, "{body} · to {to}")
label_as(Arrived, "{body} · from {src}")
label_as(Parcel, "{message}")


def said(effect: Effect) -> Any:
    """Return the message that an effect sends, directly or through a transport, or None."""
    if type(effect) is Send:
        return effect.message
    if type(effect) is Request and type(effect.input) is Transmit:
        return opened(effect.input.body)
    return None


def opened(body: Any) -> Any:
    """Return the message inside a parcel, or the body itself if it is not a parcel."""
    return body.message if isinstance(body, Parcel) else body
