"""Taking values apart by their declared types, as ranks and forgeries do."""

from typing import Annotated, Never

import pytest

from playground.protocol import Map, Record, ranked
from playground.protocol.typed_values import list_parts, read_type, replace_part, strip_type

Round = Annotated[int, ranked]


class Vote(Record):
    n: Round
    value: str


@pytest.mark.parametrize(
    ("kind", "value", "part", "changed"),
    [
        (tuple[Round, str], (1, "A"), (0, 1, Round), (2, "A")),
        (tuple[Round, ...] | None, (1, 1), (0, 1, Round), (2, 1)),
        (Annotated[frozenset[Round] | None, ""], frozenset({1}), (1, 1, Round), frozenset({2})),
        (Map[str, Round], Map({"a": 1}), ("a", 1, Round), Map({"a": 2})),
        (Vote, Vote(1, "A"), ("n", 1, Round), Vote(2, "A")),
    ],
)
def test_a_part_has_its_declared_type_and_is_replaced_at_its_place(kind, value, part, changed):
    assert next(list_parts(value, read_type(kind))) == part
    assert replace_part(value, part[0], 2) == changed


def test_scalars_and_containers_without_an_item_type_have_no_parts():
    for value in (1, None, "ab", (1,), frozenset({1}), Map({1: 2})):
        assert [*list_parts(value, type(value))] == []


def test_the_length_of_a_tuple_selects_the_member_of_a_union():
    kind = tuple[int, int] | tuple[str]
    assert (strip_type(("a",), kind), strip_type((), kind)) == (tuple[str], Never)
