"""Checks the claims about a blocked goal by carrying them out."""

from contextlib import suppress
from itertools import combinations, product

from playground.core import Deliver, Heal
from playground.core.client_programs import is_answered, required_inputs
from playground.protocol.events import Emit
from playground.protocol.replies import reply_rule
from playground.session.live import SettlingSchedule
from playground.session.session import Session
from playground.session.transitions import MessageAction, ReplayMessage, is_fault
from playground.session.verdicts import FairRun, run_to_end
from playground.values import replace
from playground.why.faults import undo_others
from playground.why.replay import Replayer
from playground.why.run import route_of


def repeat(session, actions):
    fresh = Session(session.protocol, session.setup)
    for action in actions:
        fresh.history.do(action)
    return fresh


def list_steps(session, first=1):
    return [result for _, result in session.history.walk(first, session.state.step)]


def list_arrivals(results):
    return [result.action.envelope for result in results if isinstance(result.action, Deliver)]


def list_outputs(results, pid):
    handled = (h for result in results for h in result.step.node_steps if h.pid == pid)
    return [e.output for h in handled for e in h.effects if type(e) is Emit]


def react(session, pid, envelopes):
    """Deliver messages to a node. Return what it outputs and sends, its timers, and its state."""
    history, mark = session.history, session.history.mark()
    if session.world.cuts:
        history.do(Heal())
    for envelope in envelopes:
        if pid in session.world.choosing:  # it handles nothing else before its choice
            break
        history.do(ReplayMessage(1, envelope))
        history.do(MessageAction("deliver", session.state.keys - 1))
    results = [result for result in list_steps(session, mark.step + 1) if result.step.node_steps]
    world = session.world
    history.roll_back(mark)
    sent = [envelope for result in results for envelope in result.step.sent]
    return list_outputs(results, pid), sent, world.timers, world.nodes[pid]


def watch(session, steps=300):
    """Return the transitions of a further fair run, which is then taken back."""
    mark = session.history.mark()
    session.run(FairRun(), steps)
    results = list_steps(session, mark.step + 1)
    session.history.roll_back(mark)
    return results


def reaches(session, goal):
    """Check whether fair or live runs, with the inputs that users owe, reach the goal."""

    def is_reached(state):
        return goal in state.goals

    for _ in range(20):
        mark, fair = session.history.mark(), FairRun(is_reached)
        session.run(fair, 5_000)
        if fair.storm or (session.state.clock.uses_restart_timer and (fair.period or 0) > 1):
            session.history.roll_back(mark)
            session.run(SettlingSchedule(session.properties, is_reached, by_rank=True), 1_000)
        if is_reached(session.state) or not (owed := required_inputs(session.world)):
            break
        for ask in owed:
            session.history.do(ask)
    return is_reached(session.state)


def is_noticed_by_goal(stalled, goal, pid):
    """Check whether the goal could object to a node: it fails for some group that has the node,
    and holds for the rest of that group, or it holds for no group at all.
    """
    rules = stalled.world.rules

    def holds(pids):
        with suppress(Exception):  # a goal may rely on a node being there
            return bool(goal(replace(stalled.world, rules=replace(rules, pids=pids))))
        return False

    others = [other for other in rules.pids if other != pid]
    groups = [each for size in range(len(rules.pids)) for each in combinations(others, size)]
    holding = [group for group in groups if holds(group)]
    return not any(holding) or any(not holds((*group, pid)) for group in holding)


def goes_on(stalled, goal, pid, envelopes):
    """Check whether a node does more with some messages than to note them or reply to them."""
    _, _, old_timers, old_node = react(stalled, pid, [])
    outputs, sent, timers, node = react(stalled, pid, envelopes)
    if outputs or timers != old_timers:
        return True
    is_client = pid in list_waiting_clients(stalled.state)
    if any(is_client or {e.src for e in envelopes} != {each.dst} for each in sent):
        return True
    return node != old_node and is_noticed_by_goal(stalled, goal, pid)


def assert_waits_are_true(stalled, found):
    world, later = stalled.world, watch(stalled)
    routes = {*map(route_of, list_arrivals(later))}
    for wait in found.waits:
        assert not {*wait.pids} & (world.down | world.corrupt)
        assert routes.isdisjoint(map(route_of, wait.messages))
        for pid, senders in product(wait.pids, wait.enough or [wait.senders]):
            own = [e for e in wait.messages if e.dst == pid and e.src in senders]
            assert goes_on(stalled, found.failed, pid, own), (pid, senders)
            known = {*list_outputs([*list_steps(stalled), *later], pid)}
            for absent in senders if wait.enough else ():  # each sender of a set is needed
                assert {*react(stalled, pid, [e for e in own if e.src != absent])[0]} <= known


def list_waiting_clients(state):
    requests = (r for r in state.requests if r.pending and not r.crashed)
    return {r.pid for r in requests if is_answered(r.input)} - state.world.down


def assert_senders_owe_something(stalled, found):
    """A sender is away, or has sent such a message, or the waiting node has written to it."""
    world = stalled.world
    sent = [*stalled.first_world.network]
    sent += [e for result in (*list_steps(stalled), *watch(stalled)) for e in result.step.sent]
    routes = {*map(route_of, sent)}
    links = {route.link for route in routes}
    for e in (envelope for wait in found.waits for envelope in wait.messages):
        is_cut = not world.cuts.isdisjoint({(e.src, e.dst), (e.dst, e.src)})
        is_away = is_cut or e.src in world.down | world.corrupt
        assert is_away or route_of(e) in routes or (e.dst, e.src) in links, e


def assert_no_finished_node_is_named(stalled, found):
    """A node that has made its final decision, and owes nobody anything, waits for nothing."""
    state = stalled.state
    rules = {pid: reply_rule(record.output) for pid, record in state.decisions.items()}
    finished = {pid for pid, rule in rules.items() if rule and rule.final}
    finished -= {request.pid for request in state.requests if request.pending}
    finished -= {pid for wait in found.waits for pid in wait.senders}
    finished -= {fault.step.action.pid for fault in found.faults if fault.kind == "crash"}
    assert finished.isdisjoint(pid for wait in found.waits for pid in wait.pids)


def assert_standstill_is_as_described(stalled, found):
    kinds = {type(e.message).__name__ for result in watch(stalled) for e in result.step.sent}
    for line in found.lines:
        if "fall silent" in line:
            assert not kinds
        if "continuation, the nodes keep sending" in line:
            assert kinds and all(kind in line for kind in kinds)
    if found.blocking_nodes:
        rules = stalled.world.rules
        rest = replace(
            rules, pids=tuple(pid for pid in rules.pids if pid not in found.blocking_nodes)
        )
        assert found.failed(replace(stalled.world, rules=rest))


def assert_blocked_without_faults(session, found, actions):
    """The replay only proposes a schedule. A session shows that it has no fault and is stuck."""
    replayer = Replayer(found.run, found.failed, blocked=True)
    steps = run_to_end(replayer.replay(undo_others(found.faults, []))).steps
    shared = steps[0].before.step if steps else found.faults[0].step.number - 1
    fresh = repeat(session, actions[:shared] + [taken.action for taken in steps])
    assert not any(map(is_fault, fresh.history.actions()))
    assert not reaches(fresh, found.failed.name)


def assert_claims_are_true(session, found):
    goal, actions = found.failed.name, [*session.history.actions()][: found.step]
    if found.escapes is not None:
        fresh = repeat(session, actions)
        assert reaches(fresh, goal) and fresh.state.goals[goal] == found.step + found.escapes
        return
    assert not reaches(repeat(session, actions), goal)
    if found.faults and found.needed == []:
        assert_blocked_without_faults(session, found, actions)
    if found.standstill is None:  # a replay was given up before anything else was claimed
        assert found.limit and not (found.waits or found.deadlock or found.missing_inputs)
        return
    stalled = repeat(session, actions + [taken.action for taken in found.stalled.steps])
    assert_waits_are_true(stalled, found)
    assert found.standstill.clients == list_waiting_clients(stalled.state)
    assert_senders_owe_something(stalled, found)
    assert_no_finished_node_is_named(stalled, found)
    assert_standstill_is_as_described(stalled, found)
    for ask in found.missing_inputs:
        stalled.history.do(ask)
    assert not found.missing_inputs or reaches(stalled, goal)
