"""Operations drawn as intervals."""

from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol.consistency.history import History
from playground.views.intervals import COLUMNS, draw_operations, select_operations
from tests.protocol.consistency.histories import REGISTER, history, small


def position(at: int) -> int:
    return at


def test_each_line_says_in_words_what_it_shows() -> None:
    ops = history(
        "0: [write 1]",
        "1:    [write 2",
        "2:           [read =1]",
    )
    assert draw_operations(ops, position, clash=ops[2]) == [
        "0 wrote 1           [--------]             lines 3 to 11",
        "1 tried to write 2      [--------------->  line 6, no answer",
        "2 read 1                          [----]   lines 13 to 21, the conflict",
    ]


def test_operations_that_overlap_the_conflict_come_first_then_the_latest() -> None:
    ops = history(
        "a: [write 1] [write 2] [write 3]",
        "b:                          [write 4]",
        "c:  [write 5",
        "d:                                 [read =1]",
    )
    clash = ops[-1]
    near = select_operations(ops, 4)
    assert [op.value for op in near] == [5, 3, 4, None]
    assert near[-1] is clash
    assert select_operations(ops, 100) == list(ops)


@settings(max_examples=50)
@given(small(REGISTER, most=10), st.integers(2, 8))
def test_any_history_fits_and_every_bar_has_its_place(ops: History, most: int) -> None:
    near = select_operations(ops, most)
    assert len(near) == min(most, len(ops))
    lines = draw_operations(near, position)
    begins = [line.index("[") for line in lines]
    order = sorted(range(len(near)), key=lambda i: near[i].invoked)
    assert [begins[i] for i in order] == sorted(begins)
    assert all(len(line) < COLUMNS + 100 for line in lines)
