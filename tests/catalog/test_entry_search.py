"""The menu's search finds the terms of the field, in any common spelling."""

import re

import pytest

from playground.catalog import entry_search, scenarios, slides
from playground.catalog.entries import Entry, describe_file, list_installed
from playground.cli.run import run
from tests.not_included import PAXOS_VARIANT


@pytest.fixture(scope="module")
def entries() -> list[Entry]:
    return list_installed()


def search(entries: list[Entry], query: str) -> list[Entry]:
    return [match.entry for match in entry_search.search(entries, query)]


def found(entries: list[Entry], query: str) -> list[str]:
    return [entry.name.rpartition("/")[2] for entry in search(entries, query)]


def lesson(title: str, about: str = "") -> Entry:
    return Entry("scenario", "family/x", "family", title, about)


@pytest.mark.parametrize(
    ("query", "title"),
    [
        ("equivocation", "An equivocating primary"),
        ("equivocating", "Equivocation"),
        ("split brain", "Split-brain"),
        ("split-brain", "A split brain"),
        ("hinted handoff", "Hinted hand-off"),
        ("hand off", "Handoff"),
        ("view changes", "Changing the view"),
        ("linearizability", "Not linearizable"),
        ("committed", "A commit"),
        ("commit", "Committing"),
        ("replies", "A lost reply"),
        ("partitions", "A partitioned leader"),
        ("consistent", "Consistency"),
    ],
)
def test_hyphens_and_word_endings_are_ignored(query: str, title: str) -> None:
    assert search([lesson(title)], query)


def test_british_and_american_spellings_find_each_other() -> None:
    assert search([lesson("Store", "It is serializable.")], "serialisable")
    assert search([lesson("Store", "It is serialisable.")], "serializable")


@pytest.mark.parametrize("query", ["leases", "least elect", "(", "*", "\\"])
def test_other_words_and_bare_symbols_do_not_match(query: str) -> None:
    assert not search([lesson("At least one vote")], query)


def test_titles_come_before_summaries_and_whole_words_before_parts() -> None:
    ordered = [lesson("CAP"), lesson("CAP again"), lesson("Captured"), lesson("x", "The CAP")]
    ordered.append(lesson("x", "An escape"))
    assert search(ordered[::-1], "cap") == ordered


def test_a_protocol_and_its_lessons_come_before_entries_that_mention_it(
    entries: list[Entry],
) -> None:
    names = found(entries, "paxos")
    assert names[0] == "paxos" and names.index("px_duel") < names.index("mp_holes")


def test_a_label_from_the_vocabulary_finds_the_protocols_that_use_it(
    entries: list[Entry],
) -> None:
    assert "ricart_agrawala" in found(entries, "starvation freedom")
    assert "paxos" not in found(entries, "starvation freedom")


@pytest.mark.parametrize(
    ("term", "name"),
    [
        ("equivocation", "pbft_equivocate"),
        ("split brain", "rowaa_split_brain"),
        ("hinted handoff", "dynamo"),
        ("view change", "viewstamped_replication"),
        ("linearizability", "abd_atomic"),
        ("leader completeness", "raft"),
        ("log matching", "raft"),
        ("pre-vote", "raft"),
        ("vector clocks", "logical_clocks"),
        ("happens before", "logical_clocks"),
        ("read repair", "dynamo"),
        ("sloppy quorum", "dynamo"),
        ("merkle tree", "dynamo"),
        ("anti-entropy", "bayou"),
        ("fencing tokens", "fencing"),
        ("2PC", "two_phase_commit"),
        ("atomic broadcast", "zab"),
        ("consistent cut", "chandy_lamport"),
        ("quorum intersection", "paxos"),
        ("clock drift", "lease_drift"),
        ("deadlocks", "ring_deadlock"),
        ("CRDTs", "crdt"),
        ("FLP", "flp_adversary"),
    ],
)
def test_a_term_of_the_field_finds_its_protocol_or_lesson(
    entries: list[Entry], term: str, name: str
) -> None:
    assert name in found(entries, term)


def test_a_phrase_on_a_page_comes_after_one_in_a_summary_and_before_scattered_words(
    entries: list[Entry],
) -> None:
    [raft] = (entry for entry in entries if entry.name == "replication/raft")
    ordered = [lesson("x", "Leader completeness"), raft, lesson("x", "Completeness needs a leader")]
    assert search(ordered[::-1], "leader completeness") == ordered


@pytest.mark.parametrize(
    ("query", "protocol", "normal"),
    [
        ("abd", "abd_regular", "abd_basic"),
        ("2pc", "two_phase_commit", "tpc_happy"),
        ("paxos", "paxos", "px_happy"),
        ("leases", "lease_service", "lease_basic"),
        ("two generals", "two_generals", "tg_happy"),
    ],
)
def test_a_protocol_and_its_normal_case_come_before_homework(
    entries: list[Entry], query: str, protocol: str, normal: str
) -> None:
    ranked = search(entries, query)
    first = [entry.short_name for entry in ranked if entry.kind != "course"][:2]
    assert first == [protocol, normal]
    assert any(entry.is_challenge for entry in ranked[2:])


def test_narration_is_searched_but_private_notes_are_not() -> None:
    source = '\n[[step]]\nsay = """\nThe quick\nfox."""\nnotes = "A lazy dog."\n'
    told = lesson("x")._replace(source=source)
    assert search([told], "quick fox") and not search([told], "lazy dog")


@pytest.mark.slow
def test_every_slide_title_finds_its_lessons(entries: list[Entry]) -> None:
    for slide in slides.find_all():
        assert slide.lesson in [entry.name for entry in search(entries, slide.title)], slide.title


@pytest.mark.parametrize(
    ("query", "first"),
    [
        ("2PC", ["two_phase_commit", "tpc_happy", "tpc_plain"]),
        ("Byzantine Fault Tolerance", ["pbft", "pbft_normal", "tpc_byz_tm"]),
    ],
)
def test_a_slides_lesson_follows_the_normal_case_of_a_protocol_of_that_name(
    entries: list[Entry], query: str, first: list[str]
) -> None:
    assert found(entries, query)[:3] == first


def test_a_key_in_the_first_line_of_a_file_counts(tmp_path) -> None:
    path = tmp_path / "mine.toml"
    path.write_text('protocol = "paxos"\ntitle = "Mine"\n', "utf-8")
    assert describe_file(str(path), "yours").parts == ["paxos"]
    path.write_text('recap = "A zebra voted."\nprotocol = "paxos"\ntitle = "Mine"\n', "utf-8")
    assert search([describe_file(str(path), "yours")], "zebra")


@pytest.mark.parametrize(
    ("source", "is_challenge"),
    [
        ('challenge = { goal = "reach chosen" }\ntitle = "Mine"\n', True),
        ('challenge.goal = "reach chosen"\ntitle = "Mine"\n', True),
        ('title = "Mine"\n  [ challenge ]\ngoal = "reach chosen"\n', True),
        ('title = "Mine"\n["challenge"]\ngoal = "reach chosen"\n', True),
        ('title = "Mine"\n# [challenge]\n', False),
        ('title = "Mine"\nlesson = """Now try the\nchallenge. It is hard."""\n', False),
        ('title = "Mine"\n[setup]\nchallenge = 7\n', False),
    ],
)
def test_a_challenge_is_noticed_however_its_table_is_written(
    source: str, is_challenge: bool
) -> None:
    assert lesson("Mine")._replace(source=source).is_challenge is is_challenge


@pytest.mark.parametrize("line", ['bug = "forgetful"', 'bug="forgetful"'])
def test_a_known_bug_is_noticed_with_or_without_spaces(line: str) -> None:
    assert lesson("Mine")._replace(source=f"[setup]\n{line}\n").has_bug


@pytest.mark.parametrize(
    ("query", "name"),
    [
        ("why 3f+1", "three_generals"),
        ("how does raft work?", "raft"),
        ("what happens if the coordinator crashes", "tpc_block"),
        ("why proof of work", "nakamoto"),
        ("2pc partition", "commit_in_partition"),
        ("lamport vs vector clocks", "happens_before"),
        ("R + W > N", "wv_majority"),
        ("stale read", "dy_sloppy_stale"),
        ("why paxos needs phase 1", "px_no_prepare"),
        ("what goes wrong if a proposer skips the prepare round", "px_no_prepare"),
        ("Why can't the Paxos leader just propose its own value?", "px_own_value"),
        ("what if raft didn't persist its vote?", "rf_two_votes"),
        ("is the commit phase of PBFT really necessary", "pbft_no_commit"),
        ("why two phase commit", "two_phase_commit"),
    ],
)
def test_a_students_words_find_the_lesson(entries, query, name):
    assert found(entries, query)[0] == name


def test_each_question_about_a_step_in_the_manual_finds_its_lesson(entries):
    page = (scenarios.ROOT.parent / "docs" / "questions.md").read_text(encoding="utf-8")
    rows = re.findall(r"\| (Why .*\?) .*`playground (\w+)`", page.split("\n## ")[1])
    assert rows and [(question, found(entries, question)[0]) for question, _ in rows] == rows


def test_list_prints_the_answer_to_a_question_before_its_protocol(capsys):
    assert run(["list", "why does paxos need a majority"]) == 0
    assert capsys.readouterr().out.startswith("consensus/px_small_quorum")


@pytest.mark.parametrize("query", [f"what is {PAXOS_VARIANT.lower()}", "why banana split"])
def test_a_question_about_something_else_finds_nothing(entries, query):
    assert found(entries, query) == []
