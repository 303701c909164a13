"""The notation of timelines: what is read, and what is refused with which message."""

import re

import pytest

from playground.formats.timeline.initial import format_initial
from playground.formats.timeline.labels import format_call, parse_label
from playground.formats.timeline.reading import is_timeline
from playground.text.errors import BadInput
from tests.formats.timeline.helpers import read, summarise
from tests.helpers import ROOT

SPELLINGS = {
    "write(x,1)": "Wx1|wx1|W(x,1)|w(x)=1|W(x)1|W(x=1)|Wx=1|Put(x, 1)|write x 1|x.write(1)"
    "|set(x, 1) ⇒ ok|PUT(“x”, “1”)",
    "write(1)": "W1|W(1)|write 1|W(1) A",
    "write(x,-1)": "W(x,-1)|Wx=-1",
    "read(x)=1": "Rx1|R(x):1|R(x)1|R(x,1)|Get(x) -> 1|get(x) → 1|Get(x)-->1|Rx=1|Rx 1",
    "read()=ab": "Rab|R(ab)|R\"ab\"|R'ab'|Get() -> ab",
    "read()=d": "Rd",
    "read()=nothing": 'R()|R""|Rnil|R(none)|Read() -> null|R⊥',
    "read(x)=nothing": 'Rxnil|Rx""|R(x)=nil|Get(x) -> ""|Get(x) -> not found|x.read()',
    'read(x)="nil"': 'R(x)="nil"',
    'read(x)="a|b # c"': None,
    "read(x)=?": "Rx?|R(x)=?|R(x)?|R(x,?)|Get(x) -> ?",
    "append(a)": 'Aa|A(a)|Append("a")|append a',
    "append(x,a)": 'Append(x,"a")|A(x,a)|Ax"a"',
    "cas(x,0,1)=ok": "CAS(x,0,1) -> ok|compare_and_set(x, 0, 1):true",
    "cas(0,1)=fail": "cas(0,1) => error|CAS(0,1)=false",
    "enqueue(x)": "Enq(x)|E(x)|Ex|E(x) A|Enq(x)/Ok()",
    "dequeue()=y": "Deq() -> y|D(y)|Dy|D(y) B|Deq()/Ok(y)",
    "dequeue(q)=y": "q.deq(y)|Deq(q) -> y",
    "dequeue()=nothing": "D()|Deq() -> empty",
}


@pytest.mark.parametrize("meaning", SPELLINGS)
def test_all_spellings_of_an_operation_mean_the_same(meaning: str) -> None:
    labels = SPELLINGS[meaning]
    for label in [meaning, *(labels.split("|") if labels else [])]:
        for bar in f"|--{label}--|", f"[- {label} -]", f"<--{label}-->", f"|<-{label}->|":
            assert [format_call(each.call) for each in read(bar).bars] == [meaning], bar


def test_the_forms_on_the_page_are_the_operations_of_their_rows() -> None:
    page = (ROOT / "docs/timelines.md").read_text(encoding="utf-8")
    rows = re.findall(r"(?m)^\| (write|read|append|enqueue|dequeue) \|(.*)\|(.*)\|$", page)
    assert len(rows) == 5
    for f, keyed, plain in rows:
        for cell, keys in (keyed, ("x", "q")), (plain, (None,)):
            calls = map(parse_label, re.findall("`(.*?)`", cell))
            assert all(call.f == f and call.key in keys for call in calls)


@pytest.mark.parametrize(
    "row",
    [
        "C1: |-Wx1-|-Rx1-|",
        "C1: |-Wx1-||-Rx1-|",
        "C1:|Wx1|Rx1|  # a remark",
        "C1  [-Wx1-][-Rx1-]",
        "C1: ---[ Wx1 ]----[ Rx1 ]--->",
        "C1: <-Wx1-> <-Get(x) -> 1->",
        "> C1: ├─Wx1─┤ ├─Rx1─┤",
        "C1: |-Wx1-| |-R1-|",
        "C1: [  W1(x)1  ] [  R1(x)1  ]",
    ],
)
def test_all_styles_of_a_row_mean_the_same(row: str) -> None:
    assert is_timeline(row)
    assert summarise(read(row)) == summarise(read("C1: |--Wx1--|  |--Rx1--|"))


@pytest.mark.parametrize("bar", ["|--Wx1--", "|--Wx1-->", "|--Wx1--...", "|-Wx1-…", "[--Wx1-->"])
def test_a_bar_without_an_end_never_returns(bar: str) -> None:
    assert [(format_call(each.call), each.end) for each in read(bar).bars] == [("write(x,1)", None)]


def test_rows_are_named_by_the_file_or_numbered() -> None:
    text = "Title\n\n|--Wx1--|\nClient 1: |-Rx1-|\nC7:\n   |-Rx1-|\nTime: ------>"
    assert read(text).clients == ["row 1", "Client 1", "row 3"]


@pytest.mark.parametrize(
    "name", ["Reader #1", "Reader # 1", "Reader#A", "C# client", "R #1 (slow)"]
)
@pytest.mark.parametrize("operation", ["|--Rx1--|", "Rx1"])
def test_a_number_sign_in_a_name_starts_no_comment(name: str, operation: str) -> None:
    timeline = read(f"{name}: {operation}  # as in slide #4: a read")
    assert (timeline.clients, len(timeline.bars), timeline.notes) == ([name], 1, ())


def test_a_client_may_be_named_init() -> None:
    assert read("init: Wx0\nP1: Rx0").clients == ["init", "P1"]


def test_keys_that_differ_only_in_case_get_a_note() -> None:
    assert read("|-W(X)1-| |-R(x)1-|").notes == ("Case matters, so X and x are different keys.",)


@pytest.mark.parametrize(
    ("text", "place", "words"),
    [
        ("C1: |--Axa--|", "1:8", "'Axa' is ambiguous; write A(x,a) for a key and a value, A(xa)"),
        ("C1: |--Getx1--|", "1:8", "is ambiguous"),
        ("C1: |--Qx1--|", "1:8", "'Qx1' is not an operation; write Wx1, Rx1"),
        ("C1: |--Wx?--|", "1:8", "only a result can be asked for"),
        ("C1: |--Append(x,a) -> b--|", "1:8", "an update returns only ok"),
        ("C1: |--Wx1--| |--R(x)--|", "1:15", "this read has no result; write Rx1"),
        ("C1: |--Deq--|", "1:5", "this dequeue has no result"),
        ("C1: |--CAS(x,0,1)--|", "1:5", "this cas has no result"),
        ("C1: |--Wx1--| |--Wy1--| |--R?--|", "1:25", "names no key"),
        ("C1: |--A(x,a)--| |--Rxa--|", "1:18", "names no key"),
        ("C1: |--Wx1--| |--E(x,1)--|", "1:15", "no model has the operations write and enqueue"),
        ("C1: |--Rx1--", "1:5", "has a result, but its bar has no end"),
        ("C1: |--Wx1--  |--Rx1--|", "1:5", "no end before the next one starts"),
        ("C1: |__W(x)a__|", "1:6", "is underlined"),
        ("C1 Wx1 |--Rx1--|", "1:4", "expected a bar, not 'Wx1'"),
        ("C1: |--W2(x)a--|", "1:5", "operation of process 2 is in the row of C1"),
        ("C1: |--Wx1", "1:5", "this bar has no end"),
        ("C1: |------|", "1:5", "this bar has no operation"),
        ("C1: |--Wx1--| (failed)", "1:15", "expected a bar, not '(failed)'"),
        ("C1: |--Wx1--|\nC1: |--Rx1--|", "2:1", "C1 already has a row in line 1"),
        ("|--Wx1--|\nSecond history\n|--Rx1--|", "2:1", "this line is between rows"),
        ("C1: |--Wx1--|\nC2:\t\t|--Rx0--|", "2:4", "depends on the width of a tab"),
        ("C1: |--Wx1--|\n客户:         |--Rx0--|", "2:1", "a wide character"),
        ("initially all keys are 0\n|--Wx1--|", "1:1", "expected initial values such as"),
        ("initially x, y = 0\n|--Wx1--|", "1:1", "one value for all keys or a value for each"),
        ("initially X = 0\n|--Wx1--|", "1:1", "unknown key 'X'; did you mean x?"),
        ("initially 0\ninitially 1\n|--Wx1--|", "2:1", "line 1 already gives initial values"),
        ("initially 0\n|--E(a)--|", "1:1", "a queue starts with a list"),
        ("initially [a]\n|--Wx1--|", "1:1", "only a queue starts with a list"),
        ("|-Wx1-|\n" * 101, "101:1", "up to 100 operations"),
        ("|-Wx1-|" + "-" * 2_000, "1", "up to 1,000 lines of 2,000 characters"),
    ],
)
def test_what_is_uncertain_is_refused_with_its_place(text: str, place: str, words: str) -> None:
    assert is_timeline(text)
    with pytest.raises(BadInput) as refused:
        read(text)
    assert str(refused.value.place) == f"t.txt:{place}"
    assert words in refused.value.sentence


@pytest.mark.parametrize(
    "row",
    [
        "C2: --Rx1--|",
        "C2: l--Rx1--l",
        "C2: Rx1",
        "Bob Rx1",
        "   -Rx1-",
        "[Rx1",
        "!--Qx1--!",
    ],
)
def test_a_mistyped_row_is_never_skipped(row: str) -> None:
    for text in f"{row}\nC1: |--Wx1--|", f"C1: |--Wx1--|\n{row}":
        with pytest.raises(BadInput):
            read(text)


@pytest.mark.parametrize(
    "title",
    [
        "Question 3 — reads",
        "--- Example 2 ---",
        "Raft",
        "Round2",
        "Is Rx1 allowed?",
        "Read-only",
        "Quiz #3: what is read | why?",
        "Order: Wx1, Rx1",
    ],
)
def test_a_title_is_skipped_and_listed(title: str) -> None:
    timeline = read(f"{title}\nC1: |--Wx1--|")
    assert (len(timeline.bars), timeline.skipped, timeline.notes) == (1, (1,), ())


@pytest.mark.parametrize(
    ("line", "note"),
    [
        ("Assume that x is initially 5.", "Line 1 is not read. If it gives initial values"),
        ("# x = 5", "Line 1 is not read. If it gives initial values"),
        ("#2: |--Wx2--|", "The bars in the comment in line 1 are not read."),
    ],
)
def test_unread_text_that_may_matter_gets_a_note(line: str, note: str) -> None:
    (found,) = read(f"{line}\nC1: |--Wx1--|").notes
    assert found.startswith(note)


@pytest.mark.parametrize(
    ("text", "initial"),
    [
        ("|-Wx1-| |-Rx?-|", "x = nothing"),
        ("|-Rx0-| |-Ry?-|", "x = 0, y = 0"),
        ("|-Rx0-| |-Rynil-|", "x = nothing, y = nothing"),
        ("|-CAS(0,1)=ok-|", "0"),
        ("|-A0-| |-R0-|", "nothing"),
        ("initially nothing\n|-Rx0-|", "x = nothing"),
        ("Initially, x is 5.\n|-Rx0-| |-Ry0-|", "x = 5, y = nothing"),
        ("initial value: 7\n|-Rx0-| |-Ry0-|", "x = 7, y = 7"),
        ("init x = y = 1\n|-Rx0-| |-Ry0-|", "x = 1, y = 1"),
        ("initially x = 3\n|-R?-|", "3"),
        ("|-D?-|\ninitially [a, b]", "[a, b]"),
    ],
)
def test_initial_values_follow_the_file_or_the_rule(text: str, initial: str) -> None:
    assert format_initial(read(text)) == f"initially {initial}"


def test_the_option_overrides_the_initial_values_of_the_file() -> None:
    text = "initially 5\n|-Rx0-| |-Ry0-|"
    assert format_initial(read(text, init="{:x 1}")) == "initially x = 1, y = nothing"
    assert format_initial(read(text, init="2")) == "initially x = 2, y = 2"


@pytest.mark.parametrize(
    "text",
    [
        "; |--Wx1--|\n{:process 0, :type :invoke, :f :read}",
        '|--Wx1--|\n{"process": 0, "type": "invoke", "f": "read"}',
        "C1: started |--|\n0 :invoke :write 1",
        "no history at all",
    ],
)
def test_a_recorded_history_is_no_timeline_whatever_its_remarks(text: str) -> None:
    assert not is_timeline(text)


@pytest.mark.parametrize(
    ("dashed", "plain"),
    [
        ("A: ---|Wx1|---->", "A:    |Wx1|"),
        ("A --|Wx1|--|Wx2|--> time", "A   |Wx1|  |Wx2|"),
        ("A: |Wx1|----|--Wx2--|--Rx2--|---", "A: |Wx1|    |--Wx2--|--Rx2--|"),
        ("A: - - |Wx1| - |Wx2-->", "A:     |Wx1|   |Wx2-->"),
        ("A: ──┤Wx1├──▶", "A:   |Wx1|"),
        ("A: [Wx1]--<-Wx2->", "A: [Wx1]  <-Wx2->"),
    ],
)
def test_bars_on_a_dashed_line_are_read_like_bars_with_gaps(dashed, plain):
    other = "\nB:       |-Rx1-|"
    assert summarise(read(dashed + other)) == summarise(read(plain + other))


@pytest.mark.parametrize(
    "row", ["A: ---Wx1|--->", "A: --|-----|-->", "A: --|Wx1|---|Wx2", "C1: ---->"]
)
def test_a_mistyped_bar_on_a_dashed_line_is_refused(row):
    with pytest.raises(BadInput, match="bar"):
        read(f"B: |-Rx1-|\n{row}")
