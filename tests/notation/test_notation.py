"""The text form of values and commands: everything that is printed can be parsed back."""

from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from typing import Annotated, Any, Literal, NamedTuple, get_args

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.notation import commands
from playground.notation import commands as c
from playground.notation.command_help import NOTATION_HELP
from playground.notation.grammar import parse
from playground.notation.node_names import ANY_NODE
from playground.notation.syntax_trees import (
    BareWord,
    BracketedItems,
    QuotedString,
    Tree,
    read,
    split_at_word,
)
from playground.notation.value_parser import TypeMismatch, parse_value
from playground.protocol import Map, Message, Pid, Record
from playground.text.errors import BadInput
from playground.values import text

Number = tuple[int, Pid]


class Note(Message):
    n: Number
    said: str | None


class Kind(Enum):
    SET = 1
    DELETE = 2


class Place(NamedTuple):
    shelf: int
    row: int | None


@dataclass(frozen=True)
class Slot:
    place: Place
    kind: Kind


class Entry(Record):
    term: int
    slot: Slot | None


NUMBERS = st.tuples(st.integers(), st.text())
NOTES = st.builds(Note, NUMBERS, st.none() | st.text())
PLACES = st.builds(Place, st.integers(), st.none() | st.integers())
SLOTS = st.builds(Slot, PLACES, st.sampled_from(Kind))
ENTRIES = st.builds(Entry, st.integers(), st.none() | SLOTS)
ANYTHING = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(),
    lambda inner: st.lists(inner).map(tuple) | st.frozensets(st.text(), min_size=1),
)
SAMPLES: list[tuple[Any, st.SearchStrategy[Any]]] = [
    (int, st.integers()),
    (str, st.text()),
    (bool, st.booleans()),
    (float, st.floats(allow_nan=False, allow_infinity=False)),
    (int | None, st.none() | st.integers()),
    (str | None, st.none() | st.text()),
    (str | int, st.text() | st.integers()),
    (Literal["commit", "abort"], st.sampled_from(["commit", "abort"])),
    (Number, NUMBERS),
    (tuple[str, ...], st.lists(st.text()).map(tuple)),
    (frozenset[str], st.frozensets(st.text())),
    (Map[str, Number | None], st.dictionaries(st.text(), st.none() | NUMBERS).map(Map)),
    (Annotated[int, "ranked"], st.integers()),
    (Note, NOTES),
    (tuple[Note, ...], st.lists(NOTES).map(tuple)),
    (Entry, ENTRIES),
    (tuple[Entry, ...] | None, st.none() | st.lists(ENTRIES).map(tuple)),
    (Map[str, Place], st.dictionaries(st.text(), PLACES).map(Map)),
    (Kind, st.sampled_from(Kind)),
    (Any, ANYTHING),
]


@given(st.data())
def test_every_printed_value_reads_back_as_itself(data: st.DataObject) -> None:
    kind, values = data.draw(st.sampled_from(SAMPLES))
    sample = data.draw(values)
    assert parse_value(text(sample), kind, Map({"Note": Note})) == sample


@given(st.text())
def test_a_printed_text_holds_no_control_character(sample: str) -> None:
    hidden = {c for c in text(sample) if not (c.isprintable() or c >= "\U0001f000")}
    assert hidden <= set("\xad\u200c\u200d")  # these are ordinary text within a word or an emoji


@pytest.mark.parametrize(
    ("line", "kind", "sentence"),
    [
        ("7", Number, "7 is not (an integer, a node)"),
        ("(1, p1, 2)", Number, "(1, p1, 2) has 3 parts, not 2"),
        ("(a, p1)", Number, "a is not an integer"),
        ("comit", Literal["commit", "abort"], "did you mean commit?"),
        ("maybe", bool, "maybe is not true or false"),
        ("(1, p1", Number, "ends too early"),
        ("1 2", int, "unexpected '2' after 1"),
        ("", int, "ends too early"),
        ("Nte((1, p1), -)", Note, "did you mean Note?"),
        ("{a, b}", Map[str, int], "a in {a, b} is not a pair"),
    ],
)
def test_a_value_of_the_wrong_form_is_reported_in_a_sentence(
    line: str, kind: Any, sentence: str
) -> None:
    with pytest.raises(BadInput) as error:
        parse_value(line, kind, Map({"Note": Note}))
    assert sentence in str(error.value)


def test_a_name_needs_no_quotes_even_if_it_looks_like_a_number() -> None:
    assert parse_value("1", str) == "1"
    assert parse_value('"1"', int | str) == "1"
    assert parse_value("1", int | str) == 1


def test_none_is_typed_as_a_dash_or_by_its_name() -> None:
    assert parse_value("-", int | None) is None
    assert parse_value("None", int | None) is None
    with pytest.raises(TypeMismatch):
        parse_value("-", int)


# ---- commands

NAMES = st.from_regex(r"[a-z][a-z0-9]{0,3}", fullmatch=True)
IDS = st.from_regex(r"m[1-9][0-9]{0,3}'{0,2}", fullmatch=True)
KINDS = st.from_regex(r"[A-Z][a-zA-Z]{0,6}|1a|2bN", fullmatch=True)
WORDS: st.SearchStrategy[Tree] = st.one_of(
    st.from_regex(r"[A-Za-z0-9_.-]+", fullmatch=True).map(BareWord), st.text().map(QuotedString)
)
TREES: st.SearchStrategy[Tree] = st.recursive(
    WORDS,
    lambda inner: st.one_of(
        st.builds(BracketedItems, st.just("("), st.lists(inner, max_size=3).map(tuple)),
        st.builds(BracketedItems, st.just("("), st.lists(inner, max_size=3).map(tuple), KINDS),
        st.builds(BracketedItems, st.just("{"), st.lists(inner, max_size=3).map(tuple)),
        st.builds(
            BracketedItems,
            st.just("{"),
            st.lists(
                st.builds(BracketedItems, st.just(":"), st.tuples(inner, inner)),
                min_size=1,
                max_size=3,
            ).map(tuple),
        ),
    ),
    max_leaves=6,
)
FIELDS = st.lists(st.tuples(NAMES, TREES), unique_by=lambda f: f[0], max_size=3).map(tuple)
DSTS = st.lists(NAMES, min_size=1, max_size=3, unique=True).map(tuple)
STAR = st.just("*")  # any kind; and a name like others
ANY = st.just(ANY_NODE)
SELECTORS = st.one_of(
    st.builds(c.Selector, IDS),
    st.builds(
        c.Selector,
        st.just(""),
        KINDS | STAR,
        NAMES | ANY,
        DSTS | ANY.map(lambda name: (name,)),
        FIELDS,
    ),
    st.builds(c.Selector, kind=KINDS, src=NAMES, dsts=DSTS, more_srcs=DSTS),
)
LINKS = st.tuples(DSTS, DSTS)
COMMANDS: st.SearchStrategy[c.Command] = st.one_of(
    st.builds(
        c.MessageCommand,
        st.sampled_from(["deliver", "drop", "duplicate", "hold", "release"]),
        SELECTORS,
    ),
    st.builds(c.EditCommand, SELECTORS, FIELDS.filter(bool)),
    st.builds(c.ForgeCommand, KINDS, NAMES, DSTS, FIELDS),
    st.builds(c.ForgeCommand, KINDS, NAMES, DSTS, FIELDS, more_srcs=DSTS),
    st.builds(c.ReplayCommand, SELECTORS, NAMES),
    st.builds(c.ReplayCommand, st.builds(c.Selector, IDS)),
    st.builds(c.FireCommand, NAMES | STAR | ANY, KINDS.filter(str.isalpha), FIELDS),
    st.builds(c.AskCommand, NAMES, KINDS.filter(str.isalpha), FIELDS),
    st.builds(c.CrashCommand, NAMES | STAR, st.none() | st.integers(0, 9)),
    st.builds(c.RecoverCommand, NAMES, st.booleans()),
    st.builds(c.CutCommand, st.lists(DSTS, min_size=2, max_size=3).map(tuple)),
    st.builds(c.CutCommand, st.just(()), LINKS),
    st.builds(c.HealCommand, st.none() | LINKS),
    st.builds(c.StepCommand),
    st.builds(c.FinishCommand),
    st.builds(c.RunCommand, st.just("fifo"), st.integers(0, 99)),
    st.builds(c.RunCommand, st.just("random"), st.integers(0, 99), st.integers(0, 99)),
    st.builds(c.UndoCommand, st.integers(1, 99)),
    st.builds(c.RedoCommand, st.integers(1, 99)),
    st.builds(c.GoToCommand, NAMES),
    st.builds(c.BookmarkCommand, NAMES),
)


@given(COMMANDS)
def test_every_printed_command_reads_back_as_itself(command: c.Command) -> None:
    assert parse(str(command)) == command


@given(TREES)
def test_every_printed_tree_reads_back_as_itself(tree: Tree) -> None:
    assert read(str(tree)) == tree


@given(st.text())
def test_any_line_is_a_command_or_bad_input(line: str) -> None:
    command = None
    with suppress(BadInput):
        command = parse(line)
    assert command is None or parse(str(command)) == command


def test_every_kind_of_command_has_a_parser_and_an_example() -> None:
    assert {type(parse(example)) for example, _ in NOTATION_HELP} >= {*get_args(commands.Command)}


CONTRACT = """\
deliver Prepare p1>a1
deliver *  p1>*
deliver m12
step
run fifo 20
drop Promise a2>p1
duplicate m12
hold m12
release m12
edit m12 n=(9,p2)
forge Accept p1>a2 n=(9,p1) value=X
replay m3
fire p1 Retry
crash a1 after=1
crash a1
recover a1 amnesia
recover a1
cut {p1,a1} | {a2,a3}
cut p1>a2
heal
ask p1 Propose value=A
seed 7 random 100
finish"""


@pytest.mark.parametrize("line", CONTRACT.splitlines())
def test_the_lines_of_the_contract_are_understood(line: str) -> None:
    assert parse(str(parse(line))) == parse(line)


@pytest.mark.parametrize(
    ("line", "sentence"),
    [
        ("", "a command is missing"),
        ("ask p1 Propose value=(,)", "a value is missing before ','"),
        ("delivr m1", "did you mean deliver?"),
        ("kill p1", "did you mean crash?"),
        ("isolate p1", "did you mean cut, as in cut {p1} | {p2,p3}?"),
        ("elect p1", "did you mean fire, for a timer that starts an election"),
        ("forge Accept", "sender and receiver, as in forge Accept p1>a2"),
        ("deliver", "expected a message"),
        ("deliver Request", "write Request SENDER>RECEIVER, or Request * for all"),
        ("drop Request c1 s", "write Request SENDER>RECEIVER"),
        ("edit Request value=X", "write Request SENDER>RECEIVER"),
        ("replay Request to=s", "write Request SENDER>RECEIVER"),
        ("deliver c1>s", "expected a message"),
        ("deliver all", "expected a message"),
        ("ask p1 Put value=A; finish", "one command, and no comment"),
        ("ask p1 Put value=A # first", "one command, and no comment"),
        ("replay m1 to=a,b", "to= takes one node"),
        ("until p1 decided", "in a script, write finish, or run fifo N"),
        ("why agreement", "only on the screen, as in :why agreement; remove it"),
        ("deliver m1 m2", "unexpected 'm2' after m1"),
        ("edit m1", "expected new values"),
        ("edit m1 value=X where n=1", "only edit with a kind and link takes where"),
        ("drop Accept p1>a1 where n=1", "only edit with a kind and link takes where"),
        ("ask p1 Put value=order #1", "text needs quotes"),
        ("edit News p1>p2 event.time=9", "give all of event"),
        ("forge News p1>p2 event.time=9", "give all of event"),
        ("ask p1 Get then Put entry.key=x", "give all of entry"),
        ("forge Accept *>a1", "* is not allowed"),
        ("forge Accept p1>a1 n=1 n=2", "the field n is given twice"),
        ("crash a1 after=-1", "crash a1 after=1"),
        ("cut {p1}", "a partition needs two groups"),
        ("cut p1<>a1", "one direction at a time"),
        ("heal p1<>a1,a2", "one direction at a time"),
        ("cut p1", "expected groups or a link"),
        ("run backwards 3", "run fifo 20"),
        ("undo 0", "'0' is not a number of events"),
        ("set n=5", ":setup n=5"),
        ("tick 30", "advance 10"),
        ("finish now", "unexpected argument 'now'"),
        ("run fifo " + "9" * 5000, "a number in the command is too long"),
        ("replay m" + "9" * 5000, "expected a message"),
    ],
)
def test_a_line_that_is_no_command_is_reported_in_a_sentence(line: str, sentence: str) -> None:
    with pytest.raises(BadInput) as error:
        parse(line)
    assert sentence in str(error.value)


@pytest.mark.parametrize(
    "start",
    ["ask c1 Put", "ask c1 Get then Put", "forge Put c>s", "drop Put c>s", "edit m1", "fire c T"],
)
@pytest.mark.parametrize("value", ["hello world", "hello, world", "it's late", "http://a"])
def test_the_advised_quotes_make_one_value_of_a_text(start: str, value: str) -> None:
    with pytest.raises(BadInput) as error:
        parse(f"{start} value={value} key=x")
    advised = error.value.sentence.partition("as in ")[2].partition(", and")[0]
    assert parse(f"{start} {advised} key=x") == parse(f'{start} value="{value}" key=x')


def test_a_word_joins_only_where_it_stands_in_no_quotes() -> None:
    said = r"""Put v="a \" then \" b" then Put v='now then' then Get"""
    assert split_at_word(said, "then") == [r'Put v="a \" then \" b"', "Put v='now then'", "Get"]
