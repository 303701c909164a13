"""A line counts for a tracer if it ran in that tracer's `trace`, whoever else is watching."""

import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress

import pytest

from playground.catalog.catalog import names
from playground.checking.model_checker.exhaustive.coverage import LineTracer
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.result import Bounds
from playground.protocol import Role
from playground.protocol.accidents.calls import call_traced
from playground.protocol.containment import bounded
from playground.protocol.execution import run_handler
from playground.search import Faults, search
from tests.helpers import session
from tests.sweeps import sweep

WORDS = {"small", "medium", "large"}


class Scale(Role):
    def weigh(self, size):
        if size == 0:
            return "small"
        if size == 1:
            return "medium"
        return "large"


NODE = Scale("s")


def list_unreturned(tracer):
    texts = [line.text for line in tracer.list_unrun_lines(tracer.unrun)]
    return {word for word in WORDS if f'return "{word}"' in texts}


def test_the_declaration_of_a_field_is_no_line_that_could_run():
    class Counter(Role):
        count: int = 0

    assert LineTracer([Counter("c")]).unrun == frozenset()


def test_a_later_tracer_sees_the_lines_that_an_earlier_one_saw():
    for _ in range(3):
        tracer = LineTracer([NODE])
        for size in (0, 0, 1):
            with tracer.monitor():
                tracer.trace(NODE.weigh, size)
        assert list_unreturned(tracer) == {"large"}


def test_more_tracers_than_ids_count_only_their_own_lines():
    tracers = [LineTracer([NODE]) for _ in range(3)]
    with ExitStack() as stack:
        for tracer in tracers:
            stack.enter_context(tracer.monitor())
        for size, tracer in enumerate(tracers):
            tracer.trace(NODE.weigh, size)
            tracer.trace(NODE.weigh, 0)
    expected = [{"medium", "large"}, {"large"}, {"medium"}]
    assert list(map(list_unreturned, tracers)) == expected


def test_lines_run_elsewhere_neither_count_nor_hide():
    tracer = LineTracer([NODE])
    with tracer.monitor(), ThreadPoolExecutor(1) as other:
        for size in (1, 2):
            NODE.weigh(size)
            tracer.trace(lambda size: other.submit(NODE.weigh, size).result(), size)
        tracer.trace(NODE.weigh, 1)
    assert list_unreturned(tracer) == {"small", "large"}


def test_a_limit_on_lines_hides_none():
    tracer = LineTracer([NODE])
    with tracer.monitor():
        tracer.trace(bounded, lambda: NODE.weigh(0))
        tracer.trace(NODE.weigh, 1)
    assert list_unreturned(tracer) == {"large"}


def test_a_debugger_keeps_its_lines():
    tracer, seen, before = LineTracer([NODE]), [], sys.gettrace()

    def follow(frame, event, value):
        seen.append(event)
        return follow

    sys.settrace(lambda frame, *_: follow if frame.f_code is Scale.weigh.__code__ else None)
    try:
        with tracer.monitor():
            tracer.trace(NODE.weigh, 0)
            seen.clear()
            NODE.weigh(0)
    finally:
        sys.settrace(before)
    assert seen == ["line", "line", "return"]
    assert list_unreturned(tracer) == {"medium", "large"}


def test_an_interrupt_leaves_no_monitor_behind():
    tools = [sys.monitoring.get_tool(tool) for tool in range(6)]
    with suppress(KeyboardInterrupt), LineTracer([NODE]).monitor():
        [tool] = [tool for tool, name in enumerate(tools) if sys.monitoring.get_tool(tool) != name]
        raise KeyboardInterrupt
    assert sys.monitoring.get_tool(tool) is None
    assert sys.monitoring.get_local_events(tool, Scale.weigh.__code__) == 0


def test_generated_methods_are_not_traced():
    tracer = LineTracer([NODE])
    assert {index for index, _ in tracer.unrun} == {0}


@pytest.mark.parametrize(
    "name",
    sweep(names(), also="ben_or buffers flood_set primary_backup shared_registers sm token_mutex"),
)
def test_rerunning_only_handlers_covers_what_whole_steps_do(name, monkeypatch):
    start = session(name)
    faults, bounds = Faults(crashes=1, recoveries=1, timers=2), Bounds(states=100)
    behaviour = search(start.protocol, (), faults, bounds).behaviour
    fast, plain = (LineTracer(start.world.nodes.values()) for _ in range(2))
    everything = fast.unrun
    with fast.monitor():
        behaviour.rerun(fast.run_call, fast.trace)
    monkeypatch.setattr(Behaviour, "_find_call", lambda *_: None)
    behaviour.rerun(plain.run_call, plain.trace)
    assert fast.unrun == plain.unrun != everything


def test_only_the_protocols_code_is_traced_amid_other_work():
    def plan():
        run_handler(NODE, "weigh", [0])
        bounded(lambda: run_handler(NODE, "weigh", [1]))  # as after a forgery
        return sys.gettrace()

    tracer = LineTracer([NODE])
    assert call_traced(None, tracer.trace_protocol, plan) is None  # also under `make coverage`
    run_handler(NODE, "weigh", [2])
    assert list_unreturned(tracer) == {"large"}
