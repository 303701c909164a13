"""Messages that the model allows at any time: a duplicate long after the original, and a traitor's
message before its round."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress

import pytest

from playground.catalog.catalog import load
from playground.core import Ask, Envelope, Forge, NotEnabled
from playground.protocol import Input, Pid
from playground.protocol.logs import Committed
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.transitions import MessageAction
from playground.session.verdicts import bugs
from playground.values import replace
from tests.helpers import with_workload
from tests.protocols.sweeps import protocols_where
from tests.sweeps import slow_unless

MAX_DELIVERIES = 300
SAMPLES = 4
"""How many messages of each kind are forged, spread over the senders and rounds of a run."""


def sent_so_far(run: Session) -> list[Envelope]:
    """Return each different message of the run, in the order of sending."""
    steps = run.history.walk(1, run.state.step)
    return list(dict.fromkeys(e for _, result in steps for e in result.step.sent))


def drain(run: Session) -> None:
    """Deliver messages without firing a timer."""
    fair = FairSchedule()
    for _ in range(MAX_DELIVERIES):
        if (action := fair.pending(run.state)) is None:
            return
        run.history.do(action)


# ---- late duplicates


def later_inputs(run: Session) -> Iterator[Ask]:
    """Yield, for the last node, two rounds of its inputs without arguments, such as Join and Leave,
    so that each is undone and repeated.
    """
    node = run.nodes[-1]
    kinds = [k for k in node.handlers if issubclass(k, Input) and not (k.names() or k.leaves)]
    for kind in kinds * 2:
        yield Ask(node.pid, kind())


def decisions(run: Session) -> dict[Pid, object]:
    """Return each node's last decision, except commits: a log may take a command twice."""
    latest = {pid: told.output for pid, told in run.state.latest.items()}
    return {pid: output for pid, output in latest.items() if not isinstance(output, Committed)}


def assert_duplicates_change_nothing(run: Session) -> None:
    drain(run)
    mark, before = run.history.mark(), decisions(run)
    numbers = {}
    for _, result in run.history.walk(1, run.state.step):
        numbers |= {f.envelope: f.name for f in result.state.in_flight()}
    for envelope, name in numbers.items():
        run.execute(f"replay {name}")
        drain(run)
        assert run.outside() == [] and bugs(run.state, run.properties) == [], envelope
        assert decisions(run) == before, envelope
        run.history.roll_back(mark)


@pytest.mark.parametrize(
    "name", protocols_where(lambda m: "duplicating" in m.links and m.capacity is None)
)
def test_a_late_duplicate_of_any_message_changes_no_decision(name: str) -> None:
    run = with_workload(load(name))
    run.settle()
    assert_duplicates_change_nothing(run)
    for ask in later_inputs(run):
        run.history.do(ask)
        drain(run)
        run.settle()
        assert_duplicates_change_nothing(run)


# ---- early messages of a traitor


def with_other_instances(envelope: Envelope) -> Iterator[Envelope]:
    """Yield the message, and copies for numbered layer instances that no loyal node uses."""
    yield envelope
    for at, key in enumerate(envelope.path):
        if isinstance(key, int):
            yield replace(envelope, path=(*envelope.path[:at], key + 1, *envelope.path[at + 1 :]))


@pytest.mark.parametrize(
    "name",
    [slow_unless("_from_" not in name, name) for name in protocols_where(lambda m: m.byzantine)],
)
def test_a_traitors_message_of_any_kind_may_arrive_first(name: str) -> None:
    """The reductions, such as ic_from_c, are slow: they have many instances of a layer."""
    honest = with_workload(load(name))
    honest.settle()
    roles = {node.pid: type(node) for node in honest.nodes}
    kinds = defaultdict(list)
    for e in sent_so_far(honest):
        kinds[roles[e.src], type(e.message), len(e.path)].append(e)
    samples = [e for alike in kinds.values() for e in alike[:: len(alike) // SAMPLES + 1]]
    assert samples
    run = with_workload(load(name))
    mark = run.history.mark()
    for early in (each for envelope in samples for each in with_other_instances(envelope)):
        run.execute(f"corrupt {early.src} silent")
        with suppress(NotEnabled):  # it holds a signature that the traitor does not have yet
            run.history.do(Forge(early))
            run.history.do(MessageAction("deliver", run.state.keys - 1))
        run.settle()
        assert bugs(run.state, run.properties) == [], early
        run.history.roll_back(mark)
