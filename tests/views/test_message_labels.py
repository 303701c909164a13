"""A shortened label keeps its value, and what sets its message apart."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from benchmarks.stage import fits
from playground.protocol import Message
from playground.protocol.display import label_as
from playground.text.styled_text import width
from playground.views.message_labels import Labels, Payload


class Prepare(Message):
    text: str
    hidden: object = 0


class PrepareRefused(Prepare):
    pass


for kind in Prepare, PrepareRefused:
    label_as(kind, lambda message: message.text)


def shorten(columns, *messages):
    payloads = [Payload(Prepare(each) if isinstance(each, str) else each) for each in messages]
    labels = Labels(payloads)
    return [" ".join(labels[payload].fit(columns)).strip() for payload in payloads]


@pytest.mark.parametrize(
    ("columns", "labels", "shown"),
    [
        (12, ["view 0 · #1 write A by c1", "view 0 · #2 write A by c1"], ["#1 A", "#2 A"]),
        (16, ["term 2 · commit 4", "term 2 · commit 5"], ["commit 4", "commit 5"]),
        (15, ["ATTACK · via c>l1", "RETREAT · via c>l1"], ["ATTACK", "RETREAT"]),
        (17, ["term 2 · rejected"], ["rejected"]),
        (24, ["prepared p1 p2 p3 · view 1"], ["view 1"]),
        (22, ["term 1 · #1 no-op₁ A₁ · commit 0"], ["#1 no-op₁ A₁"]),
    ],
)
def test_the_value_and_the_difference_stay_and_no_list_is_cut(columns, labels, shown):
    assert shorten(columns, *labels) == [f"Prepare {each}" for each in shown]


def test_a_value_in_lower_case_stays_even_inside_a_record():
    class Version(Message):
        value: str

    message = Prepare('x="ham and milk" [w1:3] · for n3', (Version("ham and milk"),))
    assert shorten(26, message) == ['Prepare x="ham and milk"']


def test_the_name_is_cut_before_the_value_but_not_to_look_like_another():
    assert shorten(13, "RETREAT · via c") == ["Prep… RETREAT"]
    assert shorten(11, PrepareRefused("A"), "A") == ["PrepareR… A", "Prepare A"]


@pytest.mark.parametrize(
    ("columns", "shown"),
    [
        (24, "Prepare RETREAT via c>l1"),
        (19, "Prep… RETREAT …c>l1"),
        (14, "Prep… RETREAT…"),
        (13, "Pre… RETREAT…"),
        (12, "Prep… RETRE…"),
    ],
)
def test_the_route_goes_before_the_value_and_an_ellipsis_says_so(columns, shown):
    assert shorten(columns, "RETREAT · via c>l1", "RETREAT · via c>l2")[0] == shown


@pytest.mark.parametrize(
    ("values", "shown"),
    [
        (["no-op₁ A₁", "no-op₁ B₁"], ["…A₁", "…B₁"]),
        (["ATTACK_AT_DAWN", "ATTACK_AT_NOON"], ["AT…DAWN", "AT…NOON"]),
    ],
)
def test_a_clipped_value_keeps_what_tells_it_from_another(values, shown):
    assert [each.split()[-1] for each in shorten(13, *values)] == shown


@pytest.mark.parametrize("refusal", ["rejected", "denied", "not ok"])
def test_a_refusal_stays_in_a_label_even_if_its_term_tells_it_apart(refusal):
    for columns in range(15, 30):
        assert refusal in shorten(columns, f"term 3 · {refusal}", "term 2 · ok")[0]


def test_a_long_name_in_a_ballot_is_clipped_before_the_ballot_is_left_out():
    assert shorten(17, "(4,Alice) A") == ["Prepare (4,Al…) A"]
    assert shorten(13, "(4,Alice)", "(5,Alice)") == ["Prep… (4,Al…)", "Prep… (5,Al…)"]


def test_different_messages_with_one_label_show_the_field_in_which_they_differ():
    assert shorten(40, Prepare("A", 1), Prepare("A", 2)) == [
        "Prepare A · hidden 1",
        "Prepare A · hidden 2",
    ]
    long = [Prepare("A", tuple(range(n, n + 9))) for n in (0, 1)]
    assert shorten(40, *long) == [f"Prepare A · hidden variant {n}" for n in (1, 2)]


def test_equal_messages_for_different_layers_differ():
    payloads = [Payload(Prepare("A"), f"slots {n}") for n in (1, 2)]
    assert Labels(payloads)[payloads[1]].fit(23) == ("Prepare", "A · for slots 2")


NUMBERS = st.integers(0, 2)
LABELS = st.builds(
    "view {} · #{} write {} · commit {}".format, NUMBERS, NUMBERS, st.sampled_from("AB"), NUMBERS
)


@given(st.lists(LABELS, min_size=1, max_size=5, unique=True), st.integers(8, 50))
def test_a_label_fits_its_room_and_no_sibling_unless_it_is_marked(labels, columns):
    for own, shown in zip(labels, shorten(columns, *labels), strict=True):
        assert width(shown) <= columns
        if "…" not in shown.partition(" ")[2]:
            assert [each for each in labels if fits(shown, f"Prepare {each}")] == [own]


def test_a_long_value_is_cut_after_a_word():
    class Put(Message):
        value: str

    assert shorten(22, Put("eggs, ham and milk")) == ['Put "eggs, ham and …']


def test_an_inner_field_with_the_name_of_an_outer_one_follows_its_record():
    class Config(Message):
        text: str

    messages = [Prepare("1", Config(text)) for text in "ab"]
    assert shorten(40, *messages) == ["Prepare 1 · hidden text a", "Prepare 1 · hidden text b"]
