"""Tests of the EDN parser and its errors."""

import json
from collections.abc import Hashable
from decimal import Decimal
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.formats.jepsen.edn import MAX_DEPTH, Keyword, Symbol, TaggedValue, format_edn, read
from playground.formats.jepsen.places import SourceText
from playground.text.errors import BadInput
from playground.values import Map


def values(string: str) -> list[Hashable]:
    return [form.value for form in read(SourceText(string, "h.edn"))]


@pytest.mark.parametrize(
    ("string", "value"),
    [
        ("nil", None),
        ("true", Symbol("true")),
        ("-12", -12),
        ("+3", 3),
        ("12N", 12),
        ("0x1F", 31),
        ("-2.5e3", -2500.0),
        ("1.50M", Decimal("1.50")),
        ("2/4", Fraction(1, 2)),
        ("##NaN", Symbol("##NaN")),
        ("##-Inf", Symbol("##-Inf")),
        (":type", Keyword("type")),
        (":a/b", Keyword("a/b")),
        ("a.b/c-d?", Symbol("a.b/c-d?")),
        (r'"a\n\"\\\u0041"', 'a\n"\\A'),
        ('"two\nlines"', "two\nlines"),
        (r"\a", "a"),
        (r"\newline", "\n"),
        (r"\u00e9", "é"),
        ("[1 (2 [])]", (1, (2, ()))),
        ("{:a 1, :b [2]}", Map({Keyword("a"): 1, Keyword("b"): (2,)})),
        ("#{1 2}", frozenset({1, 2})),
        ('#inst "1985"', TaggedValue("inst", "1985")),
        ("#a.Op{:f :read}", TaggedValue("a.Op", Map({Keyword("f"): Keyword("read")}))),
        ("#:op{:f 1 :x/y 2}", Map({Keyword("op/f"): 1, Keyword("x/y"): 2})),
        ("#object[java.Foo 0x12 \"a\"]", TaggedValue("object", (Symbol("java.Foo"), 18, "a"))),
        ("; a comment\n 1 ; another", 1),
        ("#_ gone #_ #_ (a) b ,,, 1", 1),
    ],
)  # fmt: skip
def test_each_form_is_read(string: str, value: Hashable) -> None:
    assert values(string) == [value]


def test_true_is_not_one_and_a_keyword_is_not_a_string() -> None:
    for one, other in (("true", "1"), (":a", '"a"'), ("a", '"a"'), (":a", "a")):
        assert values(one) != values(other)


@pytest.mark.parametrize(
    ("string", "place", "words"),
    [
        ("{:a 1", "1:1", "the map that begins here is never closed"),
        ("[1\n (2}", "2:4", "found }, but the list of line 2 ends with )"),
        ("1 ]", "1:3", "this ] has no opening bracket"),
        ("{:a}", "1:2", "this map has a key without a value"),
        ("{:a 1 :a 2}", "1:7", ":a occurs twice in this map"),
        ("#{1 1}", "1:5", "1 occurs twice in this set"),
        ('\n"abc', "2:1", "the string that begins here is never closed"),
        (r'"a\qb"', "1:3", r"\q is not a valid escape in a string"),
        (r"\nowhere", "1:1", r"\nowhere is not a valid character"),
        ("007", "1:1", "007 is not a number"),
        ("12monkeys", "1:1", "12monkeys is not a number"),
        ("1/0", "1:1", "1/0 is not a number"),
        ("9" * 5000, "1:1", "is not a number"),
        ("##Nan", "1:1", "##Nan is not a number"),
        ("[1 #_ ]", "1:4", "#_ needs a form after it, not ]"),
        ("#inst", "1:1", "the form #inst that begins here is never closed"),
        ("#:a [1]", "1:1", "#:a needs a map after it"),
        (" @a", "1:2", '"@a" is not valid EDN'),
        ("::a", "1:1", '"::a" is not valid EDN'),
        ("\x00", "1:1", r'"\u0000" is not valid EDN'),
        ("[" * 3000, f"1:{MAX_DEPTH + 1}", "forms are nested more than 200 deep"),
    ],
)
def test_each_error_has_a_position(string: str, place: str, words: str) -> None:
    with pytest.raises(BadInput) as caught:
        values(string)
    assert str(caught.value).startswith(f"h.edn:{place}: ")
    assert words in str(caught.value)


# ---- round trips


def written(value: Hashable) -> str:
    match value:
        case None:
            return "nil"
        case Keyword() | Symbol() | int() | float():
            return repr(value)
        case str():
            return json.dumps(value, ensure_ascii=False).replace("\\u007f", "\x7f")
        case tuple():
            return f"[{' '.join(map(written, value))}]"
        case frozenset():
            return f"#{{{' '.join(map(written, value))}}}"
        case Map():
            return f"{{{', '.join(f'{written(k)} {written(v)}' for k, v in value.items())}}}"
        case TaggedValue(tag, inner):
            return f"#{tag} {written(inner)}"
    raise AssertionError(value)


NAMES = st.from_regex(r"[a-z][a-z0-9.*+!?_-]{0,8}(/[a-z]{1,3})?", fullmatch=True)
ATOMS = (
    st.none()
    | st.integers()
    | st.floats(allow_nan=False, allow_infinity=False)
    | st.text()
    | NAMES.map(Keyword)
    | NAMES.filter(lambda n: n != "nil").map(Symbol)
)
VALUES: st.SearchStrategy[Hashable] = st.recursive(
    ATOMS,
    lambda inner: (
        st.lists(inner, max_size=4).map(tuple)
        | st.frozensets(inner, max_size=4)
        | st.dictionaries(inner, inner, max_size=4).map(Map)
        | st.builds(TaggedValue, NAMES, inner)
    ),
    max_leaves=12,
)


@given(st.lists(VALUES, max_size=4))
def test_written_values_are_read_back_unchanged(given: list[Hashable]) -> None:
    assert values("\n, ".join(map(written, given))) == given


@given(st.text(alphabet=st.sampled_from("[](){}#_:;\"\\ \n,a1/-.^@~`'\t%&é𝄞")))
def test_any_text_is_read_or_refused_in_a_sentence_with_its_place(string: str) -> None:
    try:
        forms = read(SourceText(string, "h.edn"))
    except BadInput as bad:
        said, forms = str(bad), []
    else:
        said = "h.edn:"
    assert said.startswith("h.edn:")
    assert all(0 <= form.at < len(string) for form in forms)


@pytest.mark.parametrize("string", ["\\u007f", "\x7f", "\\\x7f", '"\n\x00é'])
def test_a_formatted_string_reads_back(string: str) -> None:
    assert values(format_edn(string)) == [string]
