"""What every bundled protocol must do: reach its goals, refuse impossible sizes, and keep its
promises under every fault that its model allows."""

from contextlib import suppress
from fractions import Fraction
from random import Random

import pytest

from playground.protocol import Decision
from playground.protocol.events import Send, Write
from playground.protocol.logs import Committed
from playground.session import simulate
from playground.session.schedule import FairSchedule, RandomSchedule
from playground.session.session import Session
from playground.session.state import OutputRecord
from playground.session.transitions import MessageAction
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from tests.advice import describe_failing_run
from tests.helpers import allowed_faults, with_workload
from tests.protocols.sweeps import MODELS, PROTOCOLS, protocols_where

STEPS = 150

each_protocol = pytest.mark.parametrize("name", PROTOCOLS)

each_seed = pytest.mark.parametrize(
    "seeds", [range(1), pytest.param(range(1, 12), marks=pytest.mark.slow)], ids=["one", "many"]
)


def goal_verdicts(session: Session) -> set[str]:
    verdicts = session.verdicts()
    return {verdicts[p.name] for p in session.properties if p.kind == "eventually"}


# ---- without faults


@each_protocol
def test_the_workload_reaches_every_goal_under_the_fair_and_the_live_schedule(name: str) -> None:
    protocol = PROTOCOLS[name]
    verdicts = simulate.run(simulate.Plan(protocol)).verdicts
    awaited = [p for p in protocol.properties if not p.background]
    assert {verdicts[p.name] for p in awaited if p.kind == "eventually"} == {"reached"}, (
        f"{name} has no goal, or misses one without faults; declare one with `@eventually()` "
        f"that workload() reaches, and check it with `playground simulate {name}`"
    )
    promised = [p.name for p in awaited if p.name not in MODELS[name].gives_up]
    assert {verdicts[each] for each in promised} <= {"holds", "reached"}

    session = with_workload(protocol)
    session.settle()
    assert session.reached(session.state)
    assert not session.outside() and not bugs(session.state, session.properties)
    between_layers = {event for role in protocol.roles for _, event in role._hears}
    outputs = set(protocol.events.values()) - between_layers
    decides = any(issubclass(event, Decision) for event in outputs)
    assert session.state.decisions or not decides  # a detector never decides


SIGNED_PARAMETERS = {"behind"}
"""The parameters that may be negative, such as a clock's offset."""


def numeric_parameters(name: str) -> dict[str, type]:
    kinds = {key: type(parameter.default) for key, parameter in PROTOCOLS[name].parameters.items()}
    return {key: kind for key, kind in kinds.items() if kind in (int, Fraction, type(None))}


@pytest.mark.parametrize("name", filter(numeric_parameters, PROTOCOLS))
def test_a_negative_size_is_refused_and_a_tiny_one_runs_or_is_refused_at_once(name: str) -> None:
    protocol = PROTOCOLS[name]
    for key, kind in numeric_parameters(name).items():
        if key not in SIGNED_PARAMETERS:
            with suppress(BadInput):
                protocol.setup({key: -1})
                pytest.fail(
                    f"setup() of {name} accepts {key}=-1; raise a ValueError there that states "
                    "the allowed range. Only if it may be negative, list it in SIGNED_PARAMETERS"
                )
        for size in (0, 1) if kind is int else ():
            try:
                session = Session(protocol, {key: size})
            except BadInput:
                continue
            for line in [*simulate.workload(session), "run fifo 10"]:
                session.execute(line)


# ---- random runs


def assert_safe_in_a_random_run(session: Session, seed: int) -> None:
    schedule = RandomSchedule(seed, allowed_faults(session))
    for _ in range(STEPS // 10):
        before = session.world
        session.run(schedule, 10)
        if session.world == before:  # in rounds, ticks would go on when all is over
            break
    assert session.outside() == [], seed
    assert bugs(session.state, session.properties) == [], describe_failing_run(session)


def assert_writes_precede_sends(session: Session) -> None:
    """A crash between a send and a later write would reveal what the node has forgotten.

    Each layer is checked alone, because its messages say nothing about another layer's disk.
    """
    for step, result in session.history.walk(1, session.state.step):
        for node_step in result.step.node_steps:
            effects = [e for e in node_step.effects if isinstance(e, Write | Send)]
            for layer in {effect.path for effect in effects}:
                kinds = [type(effect) for effect in effects if effect.path == layer]
                assert kinds == sorted(kinds, key=lambda k: k is Send), (
                    f"in step {step}, the handler of {node_step.event} sends before it writes to "
                    "disk; assign the stable fields first"
                )


@each_protocol
@each_seed
def test_no_random_run_breaks_a_property_or_sends_before_it_writes(name: str, seeds: range) -> None:
    for seed in seeds:
        session = with_workload(PROTOCOLS[name])
        assert_safe_in_a_random_run(session, seed)
        assert_writes_precede_sends(session)


@pytest.mark.parametrize("name", protocols_where(lambda model: model.byzantine))
@each_seed
def test_byzantine_nodes_within_the_bound_break_no_property(name: str, seeds: range) -> None:
    for seed in seeds:
        random, session = Random(seed), with_workload(PROTOCOLS[name])
        for pid in random.sample(session.world.rules.pids, MODELS[name].byzantine):
            known = session.protocol.strategies(type(session.world.nodes[pid]))
            session.execute(f"corrupt {pid} {random.choice(['', *known])}")
        assert_safe_in_a_random_run(session, seed)


# ---- lost and replayed messages

WITHOUT_RETRIES = {"consensus/synod_ofcons", "coordination/logical_clocks"}
"""These protocols leave it to the user to ask again."""


@pytest.mark.parametrize(
    "name", [n for n in protocols_where(lambda m: "lossy" in m.links) if n not in WITHOUT_RETRIES]
)
def test_lost_messages_are_sent_again(name: str) -> None:
    for steps in range(0, 8, 2):
        session = with_workload(PROTOCOLS[name])
        session.run(FairSchedule(), steps)
        if session.state.flights:
            session.execute("drop * *>*")
        session.execute("finish")
        assert goal_verdicts(session) == {"reached"}, (
            f"{name} misses a goal after messages are lost; resend them on a timer, or remove "
            "'lossy' from model(). Only if the user must ask again, list it in WITHOUT_RETRIES"
        )


WITHOUT_MESSAGES = {"detectors/recovery_notice", "detectors/scripted"}
"""These protocols send nothing in a run without failures."""


@pytest.mark.parametrize(
    "name",  # links with a capacity have no room for the replayed messages
    [n for n in protocols_where(lambda m: m.capacity is None) if n not in WITHOUT_MESSAGES],
)
def test_replaying_every_message_of_a_happy_run_breaks_nothing(name: str) -> None:
    session = with_workload(PROTOCOLS[name])
    session.run(FairSchedule(), STEPS)
    assert session.state.numbers, "no message was sent"
    before = session.state.broken  # some broadcasts promise no total order
    decisions = last_decisions(session)
    for number in range(1, session.state.numbers + 1):
        session.execute(f"replay m{number}")
    while session.state.flights:
        session.history.do(MessageAction("deliver", min(session.state.flights)))
        assert session.state.step < 100 * STEPS, "the replayed messages never die out"
    of_links = {p.name for p in session.properties if "no duplication" in p.needs}
    broken = {b.property for b in session.state.broken[len(before) :]} - of_links
    assert not broken, (
        f"duplicate messages violate {', '.join(sorted(broken))}; make the handlers ignore "
        "duplicates, or add 'no duplication' to the property's `needs=` if the model excludes them"
    )
    again = last_decisions(session).items() - decisions.items()
    assert not again or name == "coordination/bully", (  # which elects the same leader once more
        "a duplicate message makes a node output a decision again; make its handler ignore it"
    )


def last_decisions(session: Session) -> dict[str, OutputRecord]:
    """Return each node's last decision, except commits: a log may take a command twice."""
    decided = [
        (p, t) for p, t in session.state.last_outputs.items() if isinstance(t.output, Decision)
    ]
    return {pid: told for pid, told in decided if not isinstance(told.output, Committed)}
