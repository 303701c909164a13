"""The default values of the request form."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain, count
from string import ascii_lowercase, ascii_uppercase

from playground import core
from playground.core.client_programs import required_inputs
from playground.notation.commands import AskCommand
from playground.notation.grammar import parse
from playground.protocol import Ask, Event, Input, Pid
from playground.protocol.detector import Oracle
from playground.protocol.replies import payload_field, reply_rule
from playground.session.demo import demo_of
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui.forms.form import FormField
from playground.values import text
from playground.views.effect import try_at_node
from playground.views.hues import PAYLOAD_FIELDS
from playground.views.node_view import node_view
from playground.views.partitions import partition_of


def default_node(session: Session, able: Sequence[Pid]) -> Pid:
    """Return the node that the request form proposes, among those `able` to take a request.

    In order of preference: one that is waiting for an input, that of the demo's next request, the
    leader for a command to be replicated, or the next in turn that is not cut off and would act
    on its request. Failing those, it is the first that is not cut off, or the first of all.
    """
    due = (ask.pid for ask in required_inputs(session.world))
    planned = (pid for pid, *_ in _unused_demo_requests(session))
    cut_off = partition_of(session.world).cut_off
    connected = [pid for pid in able if pid not in cut_off]
    leaders = (pid for pid in connected if _leads_replication(session, pid))
    willing = (pid for pid in _order_by_turn(session, connected) if _would_act(session, pid))
    candidates = chain(due, planned, leaders, willing, connected, able)
    return next(pid for pid in candidates if pid in able)


def _order_by_turn(session: Session, pids: Sequence[Pid]) -> list[Pid]:
    """Sort nodes by their last request, oldest first, so that the defaults make nodes compete."""
    requests = (each for each in session.state.requests if not isinstance(each.input, Oracle))
    last = {request.pid: index for index, request in enumerate(requests)}
    return sorted(pids, key=lambda pid: last.get(pid, -1))


def _would_act(session: Session, pid: Pid) -> bool:
    """Check whether a node's default request makes sense there, and is not ignored or refused."""
    request = default_request(session, pid)
    if request is None or _names_node(request, pid):
        return False
    trial = try_at_node(session, session.state, core.Ask(pid, request))
    if trial.record is None:
        return session.protocol.hosts_program(session.world, pid)  # which cannot be tried
    tried = trial.after.requests[-1]
    rule = reply_rule(tried.reply) if tried.reply else None
    return tried.ignored is None and not (rule and rule.refusal)


def _names_node(request: Input, pid: Pid) -> bool:
    """Check whether a request refers to a node, as another node's message to it does."""
    return any(value == pid for value in request)


def _leads_replication(session: Session, pid: Pid) -> bool:
    """Check whether a node is the leader, and its default request carries a value."""
    if not node_view(pid, None, session.state).leads:
        return False
    request = default_request(session, pid)
    return request is not None and bool(payload_field(request))


def _unused_demo_requests(session: Session) -> list[Ask]:
    """Return the demo's requests that the run has not had. They suit only the default set-up."""
    if session.setup:
        return []
    used = {(request.pid, request.input) for request in session.state.requests}
    proposed = demo_of(session.protocol).requests
    unused = [ask for ask in proposed if ask[:2] not in used]  # by node and input
    return [*list_experiment_requests(session), *unused]


def list_experiment_requests(session: Session) -> list[Ask]:
    """Return the requests among the experiment's moves that the user has not made yet. They
    follow the workload of the default set-up.
    """
    workload = session.protocol.workload(session.nodes)
    if session.setup or session.state.asks < len(workload):
        return []
    made = Counter((request.pid, request.input) for request in session.state.requests)
    for pid, *inputs in workload:
        made -= Counter((pid, each) for each in inputs)  # an experiment may repeat one of these
    left: list[Ask] = []
    for request in _read_requests(session, demo_of(session.protocol).moves):
        if made[request]:
            made[request] -= 1
        else:
            left.append(request)
    return left


def _read_requests(session: Session, moves: Sequence[str | int]) -> Iterator[tuple[Pid, Input]]:
    for move in moves:
        with suppress(BadInput):  # playing the experiment reports a wrong move
            if isinstance(move, str) and isinstance(command := parse(move), AskCommand):
                ask = session.resolver.ask(command)
                yield from ((ask.pid, each) for each in (ask.input, *ask.then))


def default_request(session: Session, pid: Pid) -> Input | None:
    """Return the default input for a node in the request form, or None.

    In order of preference: its next in the experiment, an input that it is waiting for, the next
    in its client program or in the demo, its first in the workload, or another node's from there.
    """
    world = session.world
    program = world.programs.get(pid)
    # The node's own requests come first.
    workload = sorted(session.protocol.workload(session.nodes), key=lambda ask: ask[0] != pid)
    candidates = chain(
        (first for to, first, *_ in list_experiment_requests(session) if to == pid),
        (ask.input for ask in required_inputs(world) if ask.pid == pid),
        program.inputs if program else (),
        (first for to, first, *_ in _unused_demo_requests(session) if to == pid),
        (first for _, first, *_ in workload if not isinstance(first, Oracle)),
    )
    return next((each for each in candidates if type(each) in world.nodes[pid].handlers), None)


def with_default_value(
    session: Session, pid: Pid, kind: type[Event], field: FormField
) -> FormField:
    """Return the field with a value that no recent request has used, such as B after A.

    Where only one value is decided, a node's second request is a retry and repeats its value.
    """
    if field.name not in PAYLOAD_FIELDS or field.choices:
        return field
    requests = session.state.requests
    own = [each.input for each in requests if each.pid == pid and type(each.input) is kind]
    if own and _is_single_decision(session, kind):
        return replace(field, value=text(getattr(own[-1], field.name)))
    if not re.fullmatch(r"[A-Za-z]\d*", field.value):  # a series needs a value like A or v1
        return field
    used = {text(value) for request in requests for value in request.input}
    values = _continue_series(session, field.value)
    return replace(field, value=next(value for value in values if value not in used))


def _continue_series(session: Session, first: str) -> Iterator[str]:
    """Yield `first` and endless values like it, of which the caller skips the used ones.

    After C come A to Z, and then C1, C2 and so on. After v7 come v1, v2 and so on. In a long run,
    only numbered values above the count of requests are yielded.
    """
    letter = first[0]
    submitted = session.state.asks
    if submitted > len(session.state.requests):
        # The state has forgotten its oldest requests, which may have used any early value.
        first_number = submitted + 1
    else:
        first_number = 1
        yield first
        if first == letter:
            yield from ascii_lowercase if letter.islower() else ascii_uppercase
    yield from (f"{letter}{n}" for n in count(first_number))


def _is_single_decision(session: Session, kind: type[Event]) -> bool:
    """Check whether such requests are decided only once, so that a repeated one is a retry."""
    rules = map(reply_rule, session.protocol.events.values())
    return any(rule and rule.final and issubclass(kind, rule.requests) for rule in rules)
