"""Facts about every protocol: whatever its model allows, nothing that it promises breaks."""

from __future__ import annotations

from contextlib import suppress
from random import Random

import pytest

from playground.catalog.catalog import load, names
from playground.core.client_programs import client
from playground.protocol import Decision
from playground.protocol.events import Send, Write
from playground.protocol.logs import Committed
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import OutputRecord
from playground.session.transitions import MessageAction
from playground.session.verdicts import bugs
from playground.text.errors import BadInput

each_protocol = pytest.mark.parametrize("name", names())

each_seed = pytest.mark.parametrize(
    "seeds", [range(2), pytest.param(range(2, 30), marks=pytest.mark.slow)], ids=["few", "many"]
)

STEPS = 150


def asked(name: str) -> Session:
    """A session in which the default workload has been asked for."""
    session = Session(load(name))
    for ask in session.protocol.workload(session.nodes):
        session.history.do(client(*ask))
    return session


def odds(session: Session) -> Odds:
    """All that the model allows."""
    model = session.world.rules.model
    return Odds(
        loss=0.1 if "lossy" in model.links else 0,
        duplicate=0.1 if "duplicating" in model.links else 0,
        crashes=model.crashes,
        recover=0.5 if model.recovery else 0,
    )


def bound(name: str) -> int:
    """How many traitors its model allows."""
    protocol = load(name)
    return protocol.model(protocol.setup()).byzantine


def links(name: str) -> tuple[str, ...]:
    protocol = load(name)
    return protocol.model(protocol.setup()).links


def walk(session: Session, seed: int) -> None:
    """Nothing breaks in a random run.  In rounds, ticks would go on when all is over."""
    schedule = RandomSchedule(seed, odds(session))
    for _ in range(STEPS // 10):
        before = session.world
        session.run(schedule, 10)
        if session.world == before:
            break
    assert session.outside() == [], seed
    assert bugs(session.state, session.properties) == [], seed


def writes_before_it_sends(session: Session) -> None:
    """Else a crash in between would let the world know what the node has forgotten.  What one layer
    sends says nothing of what another one writes."""
    for step, result in session.history.walk(1, session.state.step):
        for node_step in result.step.node_steps:
            told = [e for e in node_step.effects if isinstance(e, Write | Send)]
            for layer in {effect.path for effect in told}:
                kinds = [type(effect) for effect in told if effect.path == layer]
                assert kinds == sorted(kinds, key=lambda k: k is Send), (step, node_step.event)


@each_protocol
@each_seed
@pytest.mark.sampled
def test_no_random_run_breaks_a_property_or_sends_before_it_writes(name: str, seeds: range) -> None:
    for seed in seeds:
        session = asked(name)
        walk(session, seed)
        writes_before_it_sends(session)


@pytest.mark.parametrize("name", [n for n in names() if bound(n)])
@each_seed
@pytest.mark.sampled
def test_no_traitors_that_the_model_bears_break_a_property(name: str, seeds: range) -> None:
    for seed in seeds:
        random, session = Random(seed), asked(name)
        for pid in random.sample(session.world.rules.pids, bound(name)):
            known = session.protocol.strategies(type(session.world.nodes[pid]))
            session.say(f"corrupt {pid} {random.choice(['', *known])}")
        walk(session, seed)


@each_protocol
def test_the_workload_reaches_every_goal_when_nothing_fails(name: str) -> None:
    session = asked(name)
    session.say("finish")
    goals = {p.name for p in session.properties if p.kind == "eventually"}
    assert goals and {session.verdicts()[g] for g in goals} == {"reached"}
    passed_on = {event for role in session.protocol.roles for _, event in role._hears}
    told = set(session.protocol.events.values()) - passed_on  # the others are between its layers
    decides = any(issubclass(event, Decision) for event in told)
    assert session.state.decisions or not decides  # a detector goes on for ever


@each_protocol
def test_the_workload_fits_the_smallest_systems(name: str) -> None:
    protocol = load(name)
    for size in (n for n, p in protocol.parameters.items() if type(p.default) is int):
        with suppress(BadInput):  # so few may be too few
            nodes = protocol.setup({size: 1})
            assert {ask[0] for ask in protocol.workload(nodes)} <= {node.pid for node in nodes}


ONE_TRY = {"consensus/synod_ofcons", "coordination/logical_clocks"}
"""They leave it to the user to ask again."""


@pytest.mark.parametrize("name", [n for n in names() if "lossy" in links(n) and n not in ONE_TRY])
@pytest.mark.sampled
def test_what_is_lost_once_is_sent_again(name: str) -> None:
    for steps in range(0, 8, 2):
        session = asked(name)
        session.run(FairSchedule(), steps)
        if session.state.flights:
            session.say("drop * *>*")
        session.say("finish")
        goals = [p.name for p in session.properties if p.kind == "eventually"]
        assert {session.verdicts()[goal] for goal in goals} == {"reached"}


@each_protocol
@pytest.mark.sampled
def test_replaying_every_message_of_a_happy_run_breaks_nothing(name: str) -> None:
    session = asked(name)
    if session.world.rules.model.capacity is not None:
        return  # there is no room for them
    session.run(FairSchedule(), STEPS)
    before = session.state.broken  # some broadcasts promise no total order
    answers = answered(session)
    for number in range(1, session.state.numbers + 1):
        session.say(f"replay m{number}")
    while session.state.flights:
        session.history.do(MessageAction("deliver", min(session.state.flights)))
        assert session.state.step < 100 * STEPS, "the replayed messages never die out"
    of_links = {p.name for p in session.properties if "no duplication" in p.needs}
    assert {b.property for b in session.state.broken[len(before) :]} <= of_links
    again = answered(session).items() - answers.items()
    assert not again or name == "coordination/bully"  # which elects the same one once more


def answered(session: Session) -> dict[str, OutputRecord]:
    """The last decision of each node, and when it was told.  Logs may take a command twice."""
    decided = [(p, t) for p, t in session.state.told.items() if isinstance(t.output, Decision)]
    return {pid: told for pid, told in decided if not isinstance(told.output, Committed)}
