"""What a link can hold, and what is refused."""

from __future__ import annotations

import zlib
from base64 import urlsafe_b64encode
from contextlib import suppress

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.text.errors import BadInput
from playground.web.links import MAX_COMMANDS, Link, parse

LONG = Link("raft", until=0, do=tuple(f"deliver m{n}" for n in range(500)))


@settings(max_examples=40)
@given(st.lists(st.text("a &#+=%?'é\n", min_size=1), max_size=30), st.none() | st.integers(0, 99))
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


@pytest.mark.parametrize(
    ("suffix", "why"),
    [
        ("?open=px_duel&untill=4", "did you mean until"),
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
