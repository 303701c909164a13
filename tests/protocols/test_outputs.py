"""What nodes report to their users, where the properties look only at their fields."""

import pytest

from playground.catalog.catalog import load
from playground.protocol.detector import Trust
from playground.protocol.events import Emit
from playground.protocol.exclusion import Entered, Left
from playground.session.schedule import FairSchedule
from tests.helpers import with_workload


def reports(name, kind):
    """Who outputs what, in a run of the workload without failures."""
    run = with_workload(load(name))
    run.run(FairSchedule(), 150)
    steps = [s for _, result in run.history.walk(1, run.state.step) for s in result.step.node_steps]
    outputs = [(s.pid, e.output) for s in steps for e in s.effects if isinstance(e, Emit)]
    return [(pid, output) for pid, output in outputs if isinstance(output, kind)]


@pytest.mark.parametrize(
    "name", ["lamport_mutex", "ricart_agrawala", "token_mutex", "central_mutex", "maekawa_mutex"]
)
def test_whoever_enters_the_critical_section_reports_that_it_has_left(name):
    entered, left = (reports(f"coordination/{name}", kind) for kind in (Entered, Left))
    assert entered and [pid for pid, _ in entered] == [pid for pid, _ in left]


@pytest.mark.parametrize("name", ["ping_ack", "heartbeat", "fixed_timeout", "eventually_perfect"])
def test_a_detector_takes_back_no_suspicion_that_it_never_had(name):
    assert reports(f"detectors/{name}", Trust) == []
