"""A silent traitor can be given another strategy, although its layers vanish and return."""

import pytest

from playground.catalog.catalog import load, names
from tests.helpers import with_workload


@pytest.mark.parametrize("name", names())
def test_a_silent_node_can_speak_again_without_breaking_a_property(name):
    session = with_workload(load(name))
    session.execute("run live 10")
    traitor, other = session.world.rules.pids[0], session.world.rules.pids[-1]
    session.execute(f"corrupt {traitor} silent")
    before = session.state
    session.execute(f"corrupt {traitor} silent to={other}")
    assert session.state.step == before.step + 1
    assert session.state.broken == before.broken
