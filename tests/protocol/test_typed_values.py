"""Reading declared types, and taking values apart by them, as ranks and forgeries do."""

from collections import abc
from typing import (
    TYPE_CHECKING,
    Annotated,
    Any,
    Final,
    Generic,
    Literal,
    NamedTuple,
    Never,
    NewType,
    Protocol,
    Self,
    TypeAliasType,
    TypeVar,
)

import pytest

from playground.core.marks import survey
from playground.notation.value_parser import parse_value
from playground.protocol import Map, Pid, Record, Signed, ranked
from playground.protocol.typed_values import (
    fields_of,
    has_mark,
    list_parts,
    parameters_of,
    read_type,
    replace_part,
    strip_type,
)

if TYPE_CHECKING:
    from collections.abc import Sequence

    from not_installed import Missing

Round = Annotated[int, ranked]
T = TypeVar("T")
Chain = TypeAliasType("Chain", "tuple[Round, Chain] | None")
Pair = TypeAliasType("Pair", tuple[T, T], type_params=(T,))


class Vote(Record):
    n: Round
    value: str


class Stamp(NamedTuple):
    n: Round
    by: Pid


class Box(Record, Generic[T]):
    items: tuple[T, ...]


class Rounds(Box[Round]):
    before: Self | None


class Sized(Protocol):
    size: int


@pytest.mark.parametrize(
    ("kind", "value", "part", "changed"),
    [
        (tuple[Round, str], (1, "A"), (0, 1, Round), (2, "A")),
        (tuple[Round, ...] | None, (1, 1), (0, 1, Round), (2, 1)),
        (Annotated[frozenset[Round] | None, ""], frozenset({1}), (1, 1, Round), frozenset({2})),
        (Map[str, Round], Map({"a": 1}), ("a", 1, Round), Map({"a": 2})),
        (Vote, Vote(1, "A"), ("n", 1, Round), Vote(2, "A")),
        (Stamp, Stamp(1, "a"), (0, 1, Round), Stamp(2, "a")),
        (Signed[Round], Signed(1, "a"), ("body", 1, Round), Signed(2, "a")),
    ],
)
def test_a_part_has_its_declared_type_and_is_replaced_at_its_place(kind, value, part, changed):
    assert next(list_parts(value, read_type(kind))) == part
    assert repr(replace_part(value, part[0], 2)) == repr(changed)


def test_scalars_and_containers_without_an_item_type_have_no_parts():
    for value in (1, None, "ab", (1,), frozenset({1}), Map({1: 2})):
        assert [*list_parts(value, type(value))] == []


def test_a_tuple_that_is_longer_than_declared_loses_no_part():
    assert [kind for *_, kind in list_parts((1, 2), tuple[Round])] == [Round, Round]
    assert [kind for *_, kind in list_parts((1, "a", 2), tuple[int, Pid])] == [int, Pid, Any]


def test_the_length_of_a_tuple_selects_the_member_of_a_union():
    kind = tuple[int, int] | tuple[str]
    assert (strip_type(("a",), kind), strip_type((), kind)) == (tuple[str], Never)


@pytest.mark.parametrize(
    ("annotation", "kind"),
    [
        (tuple, tuple[Any, ...]),
        (tuple[()], tuple[()]),
        (tuple[Pid, *tuple[int, ...]], tuple[Any, ...]),
        (list[Pid], tuple[Pid, ...]),
        (abc.Collection[int], tuple[int, ...] | frozenset[int]),
        (Map, Map[Any, Any]),
        (Signed[Any], Signed),
        (Annotated[Pid, "the sender"], Pid),
        (Literal["a"] | Literal["b", None], Literal["a", "b"] | None),
        (Pair[Pair[Round]], tuple[tuple[Round, Round], tuple[Round, Round]]),
        (Pair, tuple[Any, Any]),
        (Chain, tuple[Round, Any] | None),
        (TypeVar("Either", int, str), int | str),
        (object, Any),
        (Sized, Any),
        (Final, Any),
        ("the number of votes", Any),
        (3, Any),
    ],
)
def test_an_annotation_has_one_normal_form(annotation, kind):
    assert read_type(annotation) == kind
    assert read_type(kind) == kind


@pytest.mark.parametrize(
    "annotation",
    [
        Round | None,
        Annotated[int | None, ranked],
        Final[Round],
        NewType("Term", Round),
        Annotated[NewType("Term", int), "a note", ranked],
        TypeAliasType("Term", Round),
    ],
)
def test_a_mark_is_found_under_any_wrapper(annotation):
    assert has_mark(read_type(annotation), ranked)
    assert not has_mark(read_type(tuple[annotation, ...]), ranked)


def test_a_generic_record_takes_its_arguments_from_a_field_or_a_subclass():
    assert fields_of(Box) == {"items": tuple[Any, ...]}
    assert fields_of(Rounds) == {"items": tuple[Round, ...], "before": Rounds | None}
    assert parse_value("Box((1,))", Box[str]) == Box(("1",))
    assert survey(Rounds((1, 2), None)).numbers == {1, 2}


def test_a_name_that_cannot_be_resolved_spoils_no_other_type():
    class Report(Record):
        rounds: "Sequence[Round]"
        foreign: "tuple[Missing, Pid]"
        misspelt: "itn"  # noqa: F821

    kinds = {"rounds": tuple[Round, ...], "foreign": tuple[Any, Pid], "misspelt": Any}
    assert fields_of(Report) == kinds


def test_a_parameter_may_name_a_guarded_import_but_not_an_undefined_type():
    def guarded(sizes: "Sequence[int]", foreign: "Missing"): ...
    def misspelt(n: "itn"): ...  # noqa: F821

    assert parameters_of(guarded) == {"sizes": tuple[int, ...], "foreign": Any}
    with pytest.raises(NameError, match="itn"):
        parameters_of(misspelt)


def test_type_statements_may_be_generic_recursive_or_faulty():
    names = dict(globals())
    source = """
type Twice[V] = tuple[V, V]
type Tree[V] = V | tuple[Tree[V], ...]
type Faulty = itn
class Held[V: Round](Record):
    pair: Twice[Twice[V]]
    tree: "tuple[V]"
    nested: Tree[Pid]
    faulty: Faulty
"""
    exec(source, names)
    assert fields_of(names["Held"]) == {
        "pair": tuple[tuple[Round, Round], tuple[Round, Round]],
        "tree": tuple[Round],
        "nested": Pid | tuple[Any, ...],
        "faulty": Any,
    }
