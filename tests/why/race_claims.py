"""Carries out what `why` says about a race, in sessions of its own."""

from playground.core import Ask, Crash, Cut, Deliver, Fire, Recover
from playground.protocol.events import Emit, Send
from playground.protocol.role import variables
from playground.session.session import Session
from playground.session.transitions import CrashInStep, MessageAction
from playground.values import text
from playground.why import explain


def race_lines(session, name=None):
    found = explain(session, name)
    assert_race_is_true(session, found)
    is_lost = found.race.late[0].is_lost
    title = "What the lost message would change:" if is_lost else "A race that this schedule needs:"
    heading = found.lines.index(title)
    return [" ".join(line.split()) for line in found.lines[heading + 1 : heading + 4]]


def assert_race_is_true(session, found):
    race = found.to_json()["race"]
    if race is None:
        return
    history, first = session.history, race["other_order"]["after"]
    other = Session(session.protocol, session.setup, session.world.rules.model)
    for step in range(1, first + 1):
        other.history.do(history.action(step))
    for command in race["other_order"]["commands"]:
        other.execute(command)
    assert first < race["before"] <= found.step
    for late in race["late"]:
        assert_late(history, late, race["before"], found.step)
    fork = assert_same_schedule_up_to_the_race(history, other.history, race)
    assert_difference(history, other.history, race, fork, found.step)
    assert_failure_is_avoided(session, other, found)
    if found.verdict == "violated":
        assert_skipped_work_is_the_harm(history, race, found.facts)


def names(late, envelope):
    mine = text(envelope.message), envelope.src, envelope.dst
    return mine == (late["message"], late["from"], late["to"])


def assert_late(history, late, before, last):
    if late["sent"] is None:
        assert late["arrives"] is None and late["lost"] is None
        return
    earlier = history.at(late["sent"] - 1).keys if late["sent"] else 0
    flights = history.at(late["sent"]).flights.values()
    keys = {f.key for f in flights if f.key >= earlier and names(late, f.envelope)}
    actions = {history.action(step): step for step in range(late["sent"] + 1, last + 1)}
    fates = [
        tuple(actions.get(MessageAction(verb, key)) for verb in ("deliver", "drop")) for key in keys
    ]
    assert (late["arrives"], late["lost"]) in fates
    assert late["arrives"] is None or late["arrives"] > before


def list_steps(history, first, last):
    """Return the results of some steps, without those that a crash has taken back."""
    return [
        result
        for step, result in (history.walk(first, last) if first <= last else ())
        if step == history.step or not isinstance(history.action(step + 1), CrashInStep)
    ]


def assert_same_schedule_up_to_the_race(history, other, race):
    """Check that the messages arrive before the rival, and no input or fault comes sooner.

    Return the last step of the other order before the orders differ in more than a loss.
    """
    drops = [late["lost"] for late in race["late"] if late["lost"]]
    fork = race["before"] - 1 - sum(step < race["before"] for step in drops)
    if not drops:
        assert other.at(fork).world == history.at(fork).world
    [rival] = [result.action for _, result in history.walk(race["before"], race["before"])]
    missing = [*race["late"]]
    for result in list_steps(other, fork + 1, other.step):
        action = result.action
        late = [m for m in missing if isinstance(action, Deliver) and names(m, action.envelope)]
        if late:
            missing.remove(late[0])
        if not missing:
            return fork
        assert action != rival and not isinstance(action, Ask | Crash | Recover | Cut)
    raise AssertionError(f"{missing} never arrive")


def list_effects(results, pid):
    handled = (each for result in results for each in result.step.node_steps if each.pid == pid)
    return [
        {"output": text(e.output)} if type(e) is Emit else {"message": text(e.message), "to": e.to}
        for each in handled
        for e in each.effects
        if isinstance(e, Emit | Send)
    ]


def assert_difference(history, other, race, fork, last):
    pid = race["node"]
    actual = list_effects(list_steps(history, race["before"], last), pid)
    would = list_effects(list_steps(other, fork + 1, other.step), pid)
    assert race["would"] or race["would_not"] or race["fields"] or race["would_in_order"]
    if race["would_in_order"]:
        first, second = race["would_in_order"]
        assert would.index(first) < would.index(second)
        assert first not in actual[: actual.index(second)]
    assert all(effect in would and effect not in actual for effect in race["would"])
    assert all(effect in actual and effect not in would for effect in race["would_not"])

    def read(state):
        return {(name, text(value)) for name, value, _ in variables(state.world.nodes[pid])}

    seen = set().union(*(read(other.at(step)) for step in range(fork + 1, other.step + 1)))
    for field in race["fields"]:
        assert (field["field"], field["is"]) in read(history.at(field["step"]))
        assert (field["field"], field["would_be"]) in seen


def assert_skipped_work_is_the_harm(history, race, facts):
    """Check that a missing message does more than keep a node from work that harms nobody."""
    is_timeout = isinstance(history.action(race["before"]), Fire)
    if race["late"][0]["arrives"] or is_timeout or race["would"] or not race["would_not"]:
        return
    results = [result for fact in facts for _, result in history.walk(fact.step or 1, fact.step)]
    received = [result.action.envelope for result in results if isinstance(result.action, Deliver)]
    harm = list_effects(results, race["node"])
    harm += [{"message": text(each.message), "to": each.dst} for each in received]
    assert any(effect in harm for effect in race["would_not"])


def assert_failure_is_avoided(session, other, found):
    def list_breached(state):
        return {each.breach.assumption for each in state.outside}

    failing = session.history.at(found.step)
    assert list_breached(other.state) <= list_breached(failing)
    if found.verdict == "violated":
        others = {broken.property for broken in failing.broken} - {found.failed.name}
        assert {broken.property for broken in other.state.broken if broken.bug} <= others
        assert found.failed.name not in {broken.property for broken in other.state.broken}
    else:
        assert found.failed.name in other.state.goals
