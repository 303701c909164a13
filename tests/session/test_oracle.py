"""`finish` corrects the failure detector outputs that the user has set."""

import pytest

from playground.session.oracle import DetectorChecker
from tests.helpers import played


def leaders(*lines: str) -> list[str | None]:
    run = played("detectors/scripted", *lines, "finish")
    return [vars(run.world.nodes[pid])["leader"] for pid in ("p1", "p2", "p3")]


def test_a_client_without_a_detector_does_not_rule_out_omega() -> None:
    run = played("replication/state_machine", "leader * p1", setup={"clients": 1})
    assert "Omega" in DetectorChecker(run.history).collect_opinions().classes()
    run.execute("leader p2 p2")
    assert "Omega" not in DetectorChecker(run.history).collect_opinions().classes()


def test_a_leader_that_all_follow_stays_if_it_is_up() -> None:
    assert leaders("leader * p3") == ["p3", "p3", "p3"]


@pytest.mark.parametrize("lines", [[], ["leader p1 p2"], ["leader * p2", "leader p3 p3"]])
def test_else_the_first_who_is_up_leads(lines: list[str]) -> None:
    assert leaders(*lines) == ["p1", "p1", "p1"]


def test_a_crashed_node_is_never_the_leader() -> None:
    assert leaders("leader * p1", "crash p1") == [None, "p2", "p2"]


def test_no_report_is_sent_when_all_nodes_are_down() -> None:
    assert leaders("leader * p1", "crash p1", "crash p2", "crash p3") == [None, None, None]


def test_who_is_down_is_suspected_and_who_is_up_is_not() -> None:
    run = played("detectors/scripted", "suspect p2 p3", "crash p1", "finish")
    assert vars(run.world.nodes["p2"])["suspected"] == {"p1"}


def test_the_layers_of_a_stack_get_reports_too() -> None:
    run = played("consensus/omega_consensus", "ask p2 Propose value=B", "crash p1", "finish")
    assert run.verdicts()["leadership"] == "reached"
    assert vars(run.world.nodes["p2"])["decided"] == "B"


def test_a_node_that_crashes_on_a_report_is_suspected_too() -> None:
    """The crashed node receives no further reports."""
    doomed = ["crash p5", "crash p2", "crash p1 after=1"]
    run = played("groups/group_membership", *doomed, "finish", setup={"n": 5, "first": 5})
    assert vars(run.world.nodes["p3"])["suspected"] == {"p1", "p2", "p5"}
