"""Client programs: sequences of inputs, each issued once the previous one is answered.

An `Ask` whose `then` holds further inputs starts a program, which the world keeps for that node
until its last input has been given. A program is busy while it awaits an answer. `record_ask` makes
it wait, and `record_answer` or a crash ends the wait. A final decision, like that of consensus,
also answers the inputs that come after it.
"""

from collections.abc import Iterable, Sequence

from playground.core.actions import Ask
from playground.core.world import ClientProgram, World
from playground.protocol import Decision, Input, Output, Pid, Role
from playground.protocol.detector import Oracle
from playground.protocol.events import Emit
from playground.protocol.execution import can_handle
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
    if ask.then:
        program = ClientProgram(ask.then)
    else:
        program = world.programs[ask.pid]
        if not program.busy and program.inputs[0] == ask.input:  # it is the program's next input
            program = replace(program, inputs=program.inputs[1:])
    if not program.inputs:
        return replace(world, programs=world.programs.without(ask.pid))
    if _must_await(program, ask.input, ignored):
        program = replace(program, awaited=ask.input)
    return replace(world, programs=world.programs | {ask.pid: program})


def _must_await(program: ClientProgram, asked: Input, ignored: bool) -> bool:
    """Return whether the program must now wait for the answer to this input."""
    is_decided = program.final is not None and _is_reply(asked, program.final)
    if is_decided or not is_answered(asked):
        return False
    if ignored and declared_reply(asked) != "final":
        return False  # nothing would ever answer it
    if program.awaited is None:
        return True
    # It keeps waiting for the earlier input, unless the new one makes the client abandon that.
    return is_one_at_a_time(program.awaited) and is_one_at_a_time(asked)


def is_answered(asked: Input) -> bool:
    """Return whether a client waits for a reply to this input. An oracle's report has none."""
    return expects_reply(asked) and not (isinstance(asked, Oracle) or is_answered_remotely(asked))


def owed_input(node: Role) -> Input | None:
    """Return the input that a node's user must eventually give, such as leaving a critical section.
    A role declares it with `__owes__`.
    """
    return node.__owes__() if hasattr(node, "__owes__") else None


def takes_input(world: World, ask: Ask) -> bool:
    """Return whether a node is up and, if it is a traitor, still runs code for this input."""
    has_code = ask.pid not in world.corrupt or can_handle(world.nodes[ask.pid], type(ask.input))
    return has_code and ask.pid not in world.down


def required_inputs(world: World) -> list[Ask]:
    """Return the inputs that the users of running, correct nodes owe."""
    asks = []
    for pid, node in world.nodes.items():
        if pid in world.down or pid in world.corrupt:
            continue
        if (owed := owed_input(node)) is not None:
            asks.append(Ask(pid, owed))
    return asks


def sequence_inputs(asks: Sequence[Ask]) -> list[Ask]:
    """Arrange inputs that are all given at once so that none disturbs a client's program.

    A second program would replace the first, so they are joined. The program would wait for an
    answer to a later single input, which may never come, so that input goes first.
    """
    arranged: list[Ask] = []
    for ask in asks:
        at = _find_program(arranged, ask.pid)
        if at is None or not (ask.then or is_answered(ask.input)):
            arranged.append(ask)  # the node has no program, or this input cannot hold it up
        elif ask.then:  # a second program
            program = arranged[at]
            arranged[at] = replace(program, then=(*program.then, ask.input, *ask.then))
        else:
            arranged.insert(at, ask)
    return arranged


def _find_program(asks: Sequence[Ask], pid: Pid) -> int | None:
    """Return the index of the action that starts this client's program, if there is one."""
    return next((i for i, ask in enumerate(asks) if ask.pid == pid and ask.then), None)


def record_answer(world: World, pid: Pid, steps: Iterable[NodeStep]) -> Map[Pid, ClientProgram]:
    """Return the clients' programs, with that of `pid` no longer waiting if one of `steps` answered
    its pending input.
    """
    program = old = world.programs.get(pid)
    if program is None:
        return world.programs
    outputs = (effect.output for step in steps for effect in step.effects if type(effect) is Emit)
    for output in outputs:
        if program.awaited is not None and _is_reply(program.awaited, output):
            program = replace(program, awaited=None)
        rule = reply_rule(output)
        # A final decision is output only once, so it is kept for the inputs that are still to come.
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
