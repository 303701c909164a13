"""Facts about voting: it takes independent failures."""

import pytest

from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import Output, upon
from playground.session.state import cost
from playground.text.errors import BadInput
from protocols.byzantine.bft_vote import Client, Compute, Result
from tests.helpers import played, session
from tests.protocols.planting import list_failures

NAME = "byzantine/bft_vote"
LINES = "ask c Compute x=3", "finish"


@pytest.mark.parametrize("f", [0, 1, 2, 3])
def test_it_costs_2n_messages_and_2_delays(f: int) -> None:
    run = played(NAME, *LINES, setup={"f": f})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (2 * (2 * f + 1), 2)


def test_no_lies_of_one_replica_fool_the_client() -> None:
    run = session(NAME)
    quarry = SearchOptions(asks=parse_inputs(run), corrupt=("p1",), forgeries=3, duplicates=2)
    result = find_violation(run, quarry).result
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.parametrize(("versions", "fooled"), [(0, False), (5, False), (3, False), (2, True)])
def test_a_bug_fools_the_client_if_too_many_replicas_have_it(versions: int, fooled: bool) -> None:
    """Five replicas bear two that are wrong; of two versions, three run the first one."""
    run = played(NAME, "corrupt version=A wrong", *LINES, setup={"f": 2, "versions": versions})
    assert (run.verdicts()["right"] == "violated") == fooled
    assert bool(run.outside()) == fooled


def test_who_runs_a_program_is_found_by_its_name() -> None:
    run = played(NAME, "corrupt version=B wrong", setup={"versions": 2})
    assert run.world.corrupt == {"p2"}
    with pytest.raises(BadInput, match="unknown version 'D'; choose from A, B"):
        run.execute("corrupt version=D wrong")


def test_there_is_no_negative_number_of_versions() -> None:
    with pytest.raises(BadInput, match="negative"):
        session(NAME, {"versions": -1})


def test_a_client_that_crashed_over_its_question_waits_for_nothing():
    run = played(NAME, "ask c Compute x=3", "crash c", "recover c", "finish")
    assert run.verdicts()["answered"] == "reached"


class AsksAboutZero(Client):
    @upon(Compute)
    def ask(self, x: int) -> None:
        super().ask(0)


class KeepsTheResult(Client):
    def output(self, output: Output) -> None:
        if not isinstance(output, Result):
            super().output(output)


def test_the_square_of_another_number_is_a_wrong_result() -> None:
    assert list_failures(NAME, AsksAboutZero, "; ".join(LINES)) == {"right"}


def test_a_client_that_outputs_nothing_has_not_answered() -> None:
    assert list_failures(NAME, KeepsTheResult, "; ".join(LINES)) == {"answered"}
