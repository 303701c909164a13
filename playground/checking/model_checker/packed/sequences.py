"""Records where the clients' sequences of inputs wait, so that a verdict counts none that is stuck.

In `ask c Put then Get`, the Get waits for the answer to the Put. A crash also ends that wait, but a
Get that only ever follows a crash is hardly tested. So only an answer counts.
"""

from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from playground.core import Action, Ask
from playground.core.world import ClientProgram
from playground.protocol import Input, Pid


class InputWait(NamedTuple):
    """A sequence has waited for the answer to an input, or has got it."""

    pid: Pid
    awaited: Input
    is_answered: bool


def list_waits(
    pid: Pid, action: Action, before: ClientProgram | None, after: ClientProgram, has_output: bool
) -> Iterator[InputWait]:
    """Yield what a step of a node, which it has survived, shows about its sequence."""
    if after.awaited is not None:
        yield InputWait(pid, after.awaited, is_answered=False)
    elif has_output and before and before.awaited is not None:
        yield InputWait(pid, before.awaited, is_answered=True)
    elif has_output and isinstance(action, Ask):
        yield InputWait(pid, action.input, is_answered=True)


def list_given(asks: Iterable[Ask], found: Collection[object]) -> Iterator[Input]:
    """Yield the inputs of each sequence, up to one whose answer was only ever awaited."""
    for ask in asks:
        for each in (ask.input, *ask.then):
            yield each
            wait = InputWait(ask.pid, each, is_answered=False)
            if wait in found and wait._replace(is_answered=True) not in found:
                break
