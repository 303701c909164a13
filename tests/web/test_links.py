"""What a link can hold, and what is refused."""

import zlib
from base64 import urlsafe_b64encode
from collections.abc import Callable
from contextlib import suppress
from html import escape
from urllib.parse import quote

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.text.errors import BadInput
from playground.web.links import MAX_COMMANDS, Link, describe_typo, names_target, parse

LONG = Link("raft", until=0, do=tuple(f"deliver m{n}" for n in range(500)))


@settings(max_examples=40)
@given(
    st.lists(st.text("a &#+=%?'é\n.),", min_size=1), max_size=30), st.none() | st.integers(0, 99)
)
def test_a_link_reads_back(lines: list[str], until: int | None) -> None:
    link = Link("labs/my task.toml", until=until, set=("n=5",), do=tuple(lines))
    assert parse(link.suffix()) == link


def test_a_short_link_is_readable_and_a_long_one_is_compressed_into_the_fragment() -> None:
    assert Link("px_duel", until=4, do=("drop m7",)).suffix() == "?open=px_duel&until=4&do=drop+m7"
    query, _, fragment = LONG.suffix().partition("#")
    assert query == "?open=raft&until=0" and len(fragment) < 2000
    assert parse(LONG.suffix()) == LONG


def test_parameters_that_others_add_are_ignored() -> None:
    assert parse("?utm_source=mail&open=raft&fbclid=1&fontsize=20#top") == Link("raft")


FOREIGN = "token=abc&course=17&section=2&unit=4&mode=embed&id=3&lang=en&partner=x&doc=1&port=80"

MANGLINGS: dict[str, Callable[[str], str]] = {
    "parameters in front": lambda s: f"?{FOREIGN}&{s[1:]}",
    "parameters behind": lambda s: f"{s}&{FOREIGN}",
    "a second query": lambda s: f"{s}?utm_source=mail",
    "a fragment": lambda s: f"{s}#main",
    "escaped for HTML": escape,
    "escaped twice": lambda s: escape(escape(s)),
    "escaped and encoded": lambda s: s.replace("&", "&amp%3B"),
    "a numeric entity": lambda s: s.replace("&", "&#038;"),
    "encoded as a whole": lambda s: f"?{quote(s[1:], safe='')}",
    "encoded separators": lambda s: f"?{quote(s[1:], safe='=')}",
    "encoded values": lambda s: f"?{quote(s[1:], safe='=&#')}",
    "an encoded fragment": lambda s: s.replace("#", "%23"),
    "repeated by a redirect": lambda s: f"{s}&{s[1:]}",
    "a full stop": lambda s: f"{s}.",
    "in brackets": lambda s: f"{s}),",
    "in angle brackets": lambda s: f"{s}%3E",
    "a trailing space": lambda s: f"{s}%20",
}


@pytest.mark.parametrize("how", MANGLINGS)
def test_a_link_survives_mail_and_learning_platforms(how: str) -> None:
    run = ("drop m7", 'forge Accept p1>a2 value="a & b?" n=(9, p1)')
    for link in (
        Link("px_duel"),
        Link("labs/task.toml", until=1),
        Link("raft", set=("n=5",), model=("crashes=2",)),
        Link("px_duel", until=4, do=run),
        LONG,
    ):
        mangled = MANGLINGS[how](link.suffix())
        assert parse(mangled) == link and names_target(mangled) and not describe_typo(mangled)


def test_a_compressed_run_survives_wrapping_and_the_loss_of_final_punctuation() -> None:
    runs = (Link("raft", do=LONG.do[:n]) for n in range(40, 500))
    link = next(link for link in runs if link.suffix().endswith(("-", "_")))
    suffix = link.suffix()
    assert parse(suffix[:-1]) == parse(f"{suffix[:60]}%0D%0A%20{suffix[60:]}") == link


def test_a_link_typed_by_hand_keeps_its_own_brackets() -> None:
    assert parse("?open=paxos&do=forge+Prepare+p1>a1+n=(9,p1))").do[0].endswith("n=(9,p1)")


def test_a_misspelt_parameter_gets_a_warning() -> None:
    assert parse("?open=px_duel&untill=4") == Link("px_duel")
    assert "did you mean until" in describe_typo("?open=px_duel&untill=4")
    assert "did you mean open" in describe_typo("?opn=px_duel")


@pytest.mark.parametrize(
    ("suffix", "why"),
    [
        ("?open=px_duel&until=four", "whole number"),
        ("?open=px_duel&until=-1", "whole number"),
        ("?open=a&open=b", "twice"),
        ("?until=4", "what to open"),
        ("?open=a" + "&do=step" * (MAX_COMMANDS + 1), "at most"),
        (LONG.suffix()[:-40], "missing|damaged"),
        ("?open=a#run=!!é", "damaged"),
        ("?open=a#run=" + urlsafe_b64encode(zlib.compress(b"do=x" * 10**6)).decode(), "too long"),
    ],
    ids=lambda value: value[:30],
)
def test_a_bad_link_says_what_is_wrong(suffix: str, why: str) -> None:
    with pytest.raises(BadInput, match=why):
        parse(suffix)


@settings(max_examples=40)
@given(st.text("?#&=%openrudt0é\ud800"))
def test_no_address_raises_anything_else(suffix: str) -> None:
    with suppress(BadInput):
        assert isinstance(parse(suffix), Link)
