"""An explanation examines a run only up to its violation, and claims nothing of what follows."""

from playground.protocol import upon
from playground.protocol.exclusion import Enter, Entered
from playground.why import explain
from protocols.coordination.central_mutex import Client
from tests.protocols.planting import play_planted


class EntersAtOnce(Client):
    @upon(Enter)
    def want(self):
        super().want()
        self.output(Entered())


def test_a_run_with_a_fault_after_its_violation_is_not_said_to_have_none():
    run = play_planted("central_mutex", EntersAtOnce, "ask c1 Enter; ask c2 Enter")
    run.bug = None  # the planted role would be named as the cause instead
    assert "This run has no faults." in explain(run).lines
    run.execute("crash s")
    assert "Up to the violation, this run has no faults." in explain(run).lines
