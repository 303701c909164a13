"""Looks for a refusal that a protocol has not declared.

An output without `@answers` may mean "done" or "busy, ask again". The judge cannot tell, and lets
no client repeat its request for it. If a repetition would end a dead end, that is in doubt.
"""

from collections.abc import Sequence

from playground.checking.model_checker.liveness.judge import ROUND_STEPS, judge_run
from playground.core import Action, Ask, Deliver, World, enabled_actions, perform
from playground.core.past import Past
from playground.core.requests import ClientRequest
from playground.protocol import Pid, Property
from playground.protocol.events import Emit
from playground.protocol.replies import expects_reply, reply_rule
from playground.values import replace


def may_be_refused(start: World, trace: Sequence[Action], goal: Property, past: Past) -> bool:
    """Check whether a dead end would be no proven one if undeclared outputs were refusals."""
    run, speakers = _await_outputs(start, trace)
    end, past = past.follow(start, run)

    def read_as_refused(request: ClientRequest) -> ClientRequest:
        if request.reply is not None:
            is_unclear = reply_rule(request.reply) is None
        else:
            has_output = request.sequel is not None or request.pid in speakers
            is_unclear = has_output and expects_reply(request.input)
        return replace(request, reply=None, ignored=end) if is_unclear else request

    doubted = replace(past, requests=tuple(map(read_as_refused, past.requests)))
    if doubted == past:
        return False
    ruling = judge_run(end, (), goal, doubted, is_stuck=True)
    return ruling.is_excused or ruling.outcome == "unproved"


def _await_outputs(world: World, trace: Sequence[Action]) -> tuple[list[Action], set[Pid]]:
    """Continue a run with its deliveries. Return it, and the nodes that have given an undeclared
    output since their last input.
    """
    run = list(trace)
    speakers: set[Pid] = set()
    for index in range(len(trace) + ROUND_STEPS):
        if index == len(run):
            deliveries = [each for each in enabled_actions(world) if isinstance(each, Deliver)]
            if not deliveries:
                break
            run.append(deliveries[0])
        action = run[index]
        done = perform(world, action)
        if isinstance(action, Ask) and done.has_effect(world, action.pid):
            speakers.discard(action.pid)
        for each in done.node_steps:
            if any(type(e) is Emit and reply_rule(e.output) is None for e in each.effects):
                speakers.add(each.pid)
        world = done.world
    return run, speakers
