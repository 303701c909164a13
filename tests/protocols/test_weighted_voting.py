"""Facts about weighted voting: who is served, and what it costs."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import upon
from playground.session.state import cost
from playground.testing import fuzz
from playground.text.errors import BadInput
from protocols.registers.weighted_voting import Again, Reader, Writer
from tests.helpers import played, session
from tests.protocols.planting import list_mechanisms, notice

NAME = "registers/weighted_voting"


@pytest.mark.parametrize("n", [1, 3, 6])
def test_a_read_costs_half_of_what_a_write_costs(n: int) -> None:
    run = played(NAME, "ask r1 Read", "finish", setup={"votes": (1,) * n})
    assert (cost(run.state)["total"], cost(run.state)["first_decision"]) == (2 * n, 2)
    run = played(NAME, "ask w1 Write value=A", "finish", setup={"votes": (1,) * n})
    assert (cost(run.state)["total"], cost(run.state)["first_decision"]) == (4 * n, 4)


def test_quorums_that_may_miss_each_other_are_refused() -> None:
    with pytest.raises(BadInput, match="so that quorums intersect"):
        session(NAME, {"votes": (1, 1, 1), "r": 1, "w": 2})


@settings(max_examples=13, deadline=None)
@given(st.data())
def test_who_has_the_votes_within_reach_is_served(data: st.DataObject) -> None:
    votes = tuple(data.draw(st.lists(st.integers(1, 3), min_size=2, max_size=4)))
    run = session(NAME, {"votes": votes})
    down = data.draw(st.sets(st.integers(1, len(votes))))
    for number in down:
        run.execute(f"crash S{number}")
    run.execute("ask w1 Write value=A")
    run.execute("finish")
    up = sum(share for number, share in enumerate(votes, 1) if number not in down)
    assert (run.verdicts()["answered"] == "reached") == (up > sum(votes) // 2)


@pytest.mark.parametrize(
    ("votes", "states"), [((2, 1), 1_791), pytest.param((1, 1, 1), 21_255, marks=pytest.mark.slow)]
)
def test_a_read_returns_the_last_write_or_one_that_is_under_way(
    votes: tuple[int, ...], states: int
) -> None:
    run = session(NAME, {"votes": votes})
    options = SearchOptions(asks=parse_inputs(run, ["w1 Write value=A", "r1 Read"]), timers=0)
    result = find_violation(run, options).result
    assert (result.complete, result.violation, result.states) == (True, None, states)


def test_a_writer_that_repeats_its_query_stores_nothing_yet() -> None:
    run = played(NAME, "ask w1 Write value=A", "fire w1 Again")
    assert cost(run.state)["messages"] == {"Query": 6}


def test_writes_to_disjoint_quorums_are_ordered_by_their_read_quorums() -> None:
    """w1 writes last, although its name loses a tie."""
    lines = []
    for writer, value, server in (("w2", "A", "S1"), ("w1", "B", "S3")):
        lines += [f"ask {writer} Write value={value}", "deliver R *", "deliver RVAL *"]
        lines += [f"deliver W {writer}>{server}", "drop W *", "deliver WACK *"]
    run = played(NAME, *lines, "ask r1 Read", "finish", setup={"r": 3, "w": 1, "writers": 2})
    assert [run.world.nodes[pid].v for pid in ("S1", "S2", "S3")] == ["A", None, "B"]
    assert run.state.last_outputs["r1"].output.value == "B"


def test_read_all_write_one_survives_random_faults() -> None:
    result = fuzz(load(NAME), 2_000, setup={"r": 3, "w": 1, "writers": 2}).check()
    assert "regular" in result.checked


class ReturnsTwice(Reader):
    def found(self, newest):
        super().found(newest)
        super().found(newest)


class NeverReturns(Reader):
    def output(self, output):
        pass


class NeedsAnotherVote(Reader):
    def knows_enough(self):
        return self.count_votes(self.answers) > self.r


class CountsTwice(Writer):
    def count_votes(self, servers):
        return 2 * super().count_votes(servers)


class ReusesItsNumber(Writer):
    def recover(self):
        super().recover()
        self.t = 0


class WaitsUntilTimeout(Reader):
    """A correct reader, which gives slow servers until its timeout."""

    def knows_enough(self):
        return len(self.answers) == len(self.votes)

    @upon(Again)
    def ask(self):
        if self.phase == "asking" and super().knows_enough():
            self.found(max(self.answers.values(), key=lambda pair: pair[0]))
        else:
            super().ask()


READ_WITHOUT_S3 = "crash S3; ask r1 Read; deliver R r1>S1,S2; deliver RVAL *; run fifo 1"
QUERY = "deliver R w1>S2,S3; deliver RVAL *; drop R *"


@pytest.mark.parametrize(
    ("role", "script", "failed"),
    [
        (ReturnsTwice, READ_WITHOUT_S3, {"answered_once"}),
        (NeverReturns, READ_WITHOUT_S3, {"answered"}),
        (NeedsAnotherVote, READ_WITHOUT_S3, {"quorum_suffices", "answered"}),
        (WaitsUntilTimeout, READ_WITHOUT_S3, set()),
        (CountsTwice, f"ask w1 Write value=A; {QUERY}; deliver W w1>S1; deliver WACK *",
         {"written_is_stored"}),
        (ReusesItsNumber, f"ask w1 Write value=A; {QUERY}; deliver W w1>S1; drop W *; crash w1; "
         f"recover w1; ask w1 Write value=B; {QUERY}; deliver W w1>S2", {"same_value"}),
    ],
    ids=lambda each: getattr(each, "__name__", ""),
)  # fmt: skip
def test_each_promise_fails_with_its_own_mistake(role, script, failed) -> None:
    assert notice(NAME, role, script) == failed


def test_the_checks_of_the_mechanism_spare_another_design():
    script = f"ask w1 Write value=A; {QUERY}; deliver W w1>S1; deliver WACK *"
    assert "written_is_stored" in list_mechanisms("weighted_voting", CountsTwice, script)
    assert "quorum_suffices" in list_mechanisms(
        "weighted_voting", NeedsAnotherVote, READ_WITHOUT_S3
    )
