"""Client programs: sequences of inputs, each issued once the previous one is answered."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from playground.core.actions import Ask
from playground.core.world import ClientProgram, World
from playground.protocol import Decision, Input, Output, Pid, Role
from playground.protocol.detector import Oracle
from playground.protocol.events import Emit
from playground.protocol.observations import NodeStep
from playground.protocol.replies import (
    declared_reply,
    expects_reply,
    is_answered_remotely,
    is_one_at_a_time,
    reply_rule,
)
from playground.values import Map, replace


def start_client(pid: Pid, first: Input, *then: Input) -> Ask:
    """Build the action that starts a client's program."""
    return Ask(pid, first, then)


def record_ask(world: World, ask: Ask, ignored: bool = False) -> World:
    """Return the world with the client's program updated for `ask`. The input's handler is not run.

    ignored  the handler changes nothing, so that only a final decision can still answer the input
    """
    if not (ask.then or ask.pid in world.programs):
        return world
    asked = ask.input
    program = ClientProgram(ask.then) if ask.then else world.programs[ask.pid]
    if not ask.then and not program.busy and program.inputs[0] == asked:
        program = replace(program, inputs=program.inputs[1:])
    if not program.inputs:
        return replace(world, programs=world.programs.without(ask.pid))
    decided = program.final is not None and _is_reply(asked, program.final)
    waits = is_answered(asked) and not decided and (not ignored or declared_reply(asked) == "final")
    old = program.awaited
    if waits and (old is None or (is_one_at_a_time(old) and is_one_at_a_time(asked))):
        program = replace(program, awaited=asked)
    return replace(world, programs=world.programs | {ask.pid: program})


def is_answered(asked: Input) -> bool:
    """Return whether a client waits for a reply to this input. An oracle's report has none."""
    return expects_reply(asked) and not (isinstance(asked, Oracle) or is_answered_remotely(asked))


def owed_input(node: Role) -> Input | None:
    """Return the input that a node's user must eventually give, such as leaving a critical section.
    A role declares it with `__owes__`.
    """
    return node.__owes__() if hasattr(node, "__owes__") else None


def required_inputs(world: World) -> list[Ask]:
    """Return the inputs that the users of running, correct nodes owe."""
    return [
        Ask(pid, due)
        for pid, node in world.nodes.items()
        if pid not in world.down and pid not in world.corrupt
        if (due := owed_input(node)) is not None
    ]


def sequence_inputs(asks: Sequence[Ask]) -> list[Ask]:
    """Arrange inputs that are all given at once so that none disturbs a client's program.

    A second program would replace the first, so they are joined. The program would wait for an
    answer to a later single input, which may never come, so that input goes first.
    """
    found: list[Ask] = []
    for ask in asks:
        at = next((i for i, a in enumerate(found) if a.pid == ask.pid and a.then), None)
        if at is None or not (ask.then or is_answered(ask.input)):
            found.append(ask)
        elif ask.then:
            found[at] = replace(found[at], then=(*found[at].then, ask.input, *ask.then))
        else:
            found.insert(at, ask)
    return found


def record_answer(world: World, pid: Pid, steps: Iterable[NodeStep]) -> Map[Pid, ClientProgram]:
    """Return the clients' programs, with that of `pid` no longer waiting if one of `steps` answered
    its pending input.
    """
    program = old = world.programs.get(pid)
    if program is None:
        return world.programs
    for output in (e.output for step in steps for e in step.effects if type(e) is Emit):
        if program.awaited is not None and _is_reply(program.awaited, output):
            program = replace(program, awaited=None)
        rule = reply_rule(output)
        if rule and rule.final and any(rule.fits(later, output) for later in program.inputs):
            program = replace(program, final=output)
    return world.programs if program is old else world.programs | {pid: program}


def _is_reply(asked: Input, output: Output) -> bool:
    """Return whether an output answers an input. Unless both are declared, any Decision does."""
    rule = reply_rule(output)
    if rule and declared_reply(asked):
        return rule.fits(asked, output)
    return isinstance(output, Decision)


def abandon_input(world: World, pid: Pid) -> Map[Pid, ClientProgram]:
    """Return the programs after a crash, which abandons the node's pending input."""
    program = world.programs.get(pid)
    if program is None or not program.busy:
        return world.programs
    return world.programs | {pid: replace(program, awaited=None)}
