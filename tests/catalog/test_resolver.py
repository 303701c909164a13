"""Names as people type them open the right thing, and exact names never change their meaning."""

import tomllib
from collections import Counter
from pathlib import Path

import pytest

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.catalog.entries import KINDS, Entry, describe_file, list_installed
from playground.catalog.resolver import AmbiguousName, find_candidates, find_exact_kind, resolve
from playground.catalog.spelling import make_keys, squeeze
from playground.text.errors import BadInput
from tests.advice import describe_missing_normal_case

LIKE_AN_ALIAS = ("happens_before", "replicated_log")
"""Lessons whose names, in any other spelling, are aliases of protocols."""


@pytest.fixture(scope="module")
def listed() -> list[Entry]:
    return list_installed()


def meanings(name: str, listed: list[Entry], *kinds: str) -> list[str]:
    return [entry.name for entry in find_candidates(name, listed, kinds or KINDS)]


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        ("2pc", "commit/two_phase_commit"),
        ("2-Phase Commit protocol", "commit/two_phase_commit"),
        ("twophasecommit", "commit/two_phase_commit"),
        ("RAFT", "replication/raft"),
        ("Consensus/Paxos", "consensus/paxos"),
        ("the Two Generals' Problem", "impossibility/two_generals"),
        ("abd", "registers/abd_regular"),
        ("paxos_practice", "courses/paxos_practice"),
        ("CAP theorem", "courses/cap"),
        ("duelling-leaders", "consensus/px_duel"),
        ("rumour mongering", "available/gossip_rumor"),
        ("synchroniser", "timing/round_synchronizer"),
        ("vector clocks", "coordination/logical_clocks"),
        ("happens before", "coordination/logical_clocks"),
        ("replicated log", "replication/multi_paxos"),
        ("Ω", "detectors/omega"),
        ("<>P", "detectors/eventually_perfect"),
        ("presumed commit", "commit/tpc_presumed_commit"),
        ("Choosing a Suitable Value", "consensus/px_usurp_minority_bound"),
        ("skeen", "broadcast/abcast_skeen"),
        ("The Byzantine generals problem", "synchronous/om"),  # an alias beats the course's title
    ],
)
def test_a_natural_name_means_one_entry(listed: list[Entry], typed: str, name: str) -> None:
    assert meanings(typed, listed) == [name]


@pytest.mark.parametrize(
    ("typed", "kind", "name"),
    [
        ("2pc", "scenario", "commit/tpc_happy"),
        ("paxos", "scenario", "consensus/px_happy"),
        ("multi-paxos", "scenario", "replication/mp_steady"),
        ("synod", "protocol", "consensus/synod_ofcons"),
        ("hinted handoff", "protocol", "available/dynamo"),
        ("PAXOS", "course", "courses/paxos"),
        ("2pc", "course", "courses/commit"),
    ],
)
def test_a_name_is_resolved_among_the_accepted_kinds(
    listed: list[Entry], typed: str, kind: str, name: str
) -> None:
    assert meanings(typed, listed, kind) == [name]


def test_every_protocol_has_a_lesson_to_play(listed: list[Entry]) -> None:
    for entry in (entry for entry in listed if entry.kind == "protocol"):
        assert len(meanings(entry.name, listed, "scenario")) == 1, describe_missing_normal_case(
            entry.name
        )


@pytest.mark.slow
def test_every_exact_name_keeps_its_meaning(listed: list[Entry]) -> None:
    for entry in listed:
        assert find_exact_kind(entry.name) == entry.kind
        if entry.kind != "course":
            assert resolve(entry.short_name) is None, entry.name
        if entry.kind != "course" and entry.short_name not in LIKE_AN_ALIAS:
            assert meanings(entry.short_name.upper(), listed) == [entry.name]
    assert all(resolve(name, ["course"]) is None for name in courses.files())


def test_no_name_in_another_case_means_something_else(listed: list[Entry]) -> None:
    named = [entry for entry in listed if entry.kind != "course"]
    keys = Counter(squeeze(entry.short_name) for entry in named)
    assert [key for key, count in keys.items() if count > 1] == []


def quote_aliases(listed: list[Entry], keys: set[str]) -> str:
    return ", ".join(f"{a!r} of {e.name}" for e in listed for a in e.aliases if make_keys(a) & keys)


def test_no_alias_is_shadowed_by_a_name_or_declared_twice(listed: list[Entry]) -> None:
    named = [e for e in listed if e.short_name not in LIKE_AN_ALIAS]
    names = {key for e in named for name in (e.name, e.short_name) for key in make_keys(name)}
    keys = Counter(key for entry in listed for alias in entry.aliases for key in make_keys(alias))
    assert keys
    shadowed = names & keys.keys()
    assert not shadowed, (
        f"these aliases match a name; remove them: {quote_aliases(listed, shadowed)}"
    )
    repeated = {key for key, count in keys.items() if count > 1}
    assert not repeated, (
        "these aliases match each other, because case, plurals and words such as 'algorithm' "
        f"are ignored; keep one: {quote_aliases(listed, repeated)}"
    )


@pytest.mark.slow
def test_every_alias_opens_the_entry_that_declares_it(listed: list[Entry]) -> None:
    for entry in listed:
        for alias in entry.aliases:
            assert meanings(alias, listed) == [entry.name], alias


def test_the_scan_reads_what_the_toml_parser_reads(listed: list[Entry]) -> None:
    for entry in (entry for entry in listed if entry.kind != "protocol"):
        parsed = tomllib.loads(entry.source.partition("\n[")[0])
        assert (entry.title, [*entry.aliases]) == (parsed["title"], parsed.get("aliases", []))


@pytest.mark.parametrize(
    ("typo", "near"),
    [("paxo", "paxos"), ("px_due", "px_duel"), ("zookeper", "ZooKeeper"), ("tombstones", "crdt")],
)
def test_a_typo_or_a_stray_word_is_only_answered_with_a_suggestion(typo: str, near: str) -> None:
    with pytest.raises(BadInput, match=f"did you mean {near}"):
        resolve(typo)


@pytest.mark.parametrize(
    "name", ["", " ", "the", "(", "zebra crossing", "phase queen", "x" * 5000, "\0"]
)
def test_what_is_not_in_the_catalog_opens_nothing(name: str) -> None:
    with pytest.raises(BadInput, match="unknown"):
        resolve(name)


def test_an_ambiguous_name_has_candidates() -> None:
    with pytest.raises(AmbiguousName) as raised:
        resolve("ring")
    assert {"ring_lcr", "token_mutex"} <= {entry.short_name for entry in raised.value.candidates}


def test_files_refer_to_exact_names_only() -> None:
    assert not protocol_index.is_known("2pc") and not scenarios.exists("dueling-leaders")
    assert not comparisons.exists("CAP_TOUR")


def test_own_files_declare_aliases_but_cannot_take_installed_ones(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("a.toml").write_text("title = 'A'\naliases = [\n  'week 1', # \"no\"\n  \"2pc\",\n]\n")
    Path("b.py").write_text('"""B.\n\nAliases  my ring,\n         lab [2].\n"""\nraise SystemExit')
    assert describe_file("a.toml", "").aliases == ("week 1", "2pc")
    opened = [resolve(name) for name in ("Week-1", "lab2", "2pc")]
    assert [each.name for each in opened if each] == ["a.toml", "b.py", "commit/two_phase_commit"]


def test_a_bundled_alias_does_not_hide_a_file_of_that_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("chubby.py").touch()
    with pytest.raises(BadInput, match=r"did you mean \./chubby\.py"):
        resolve("chubby", ["protocol"])
