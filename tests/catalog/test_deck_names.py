"""The names on the two decks' slides lead to their subject, and a lacking protocol to nothing."""

import pytest

from playground.catalog import entry_search, not_included, protocol_index, resolver
from playground.catalog.entries import Entry, list_installed
from playground.text.errors import BadInput
from tests.not_included import PAXOS_VARIANT

NAMES = {
    "spanner_style": "Google Spanner",
    "megastore": "Google Megastore",
    "azure_stream": "Microsoft Azure",
    "transactional_memory": "transactional memory",
    "zab_three_phases": "Yahoo Zookeeper",
    "dynamo": "Amazon's Dynamo",
    "lock_service": "Google Chubby",
    "lk_frangipani": "Frangipani",
    "rowaa": "Coda | read-one-write-all-available",
    "bayou": "Bayou",
    "active_replication_ca": "CATOCS",
    "reliable_transport": "TCP",
    "viewstamped_replication": "Viewstamped Replication",
    "chan_log": "Theorem 1",
    "flp_adversary": "Corollary 1 | FLP | Fischer-Lynch-Patterson",
    "abd_basic": "Theorem 2",
    "abd_regular": "ABD | 1W1R register",
    "of_abort": "OF-Consensus",
    "synod_ofcons": "OFCons | obstruction-free consensus",
    "2pl_happy": "fine-grained locking",
    "cap_tour": "Brewer 2000 | Fox&Brewer | partition-resilience",
    "paxos": "The Part-Time Parliament | Paxos Made Simple",
    "master_lease": "Paxos Made Live",
    "px_happy": "Lampson | Leslie Lamport | How to Build a... System Using Consensus | ballot ID",
    "px_agent_restart": "hard state",
    "paxos_commit": "Gray and Lamport | Paxos Commit Algorithm",
    "om": "Lamport/Pease | command consensus | attacking armies",
    "three_generals": "Lamport82",
    "cs_lost_ring": "Lamport 78",
    "pbft": "Castro&Liskov | Practical BFT",
    "sluggish": "Ken Birman",
    "standard_assumptions": "Burrows | distributed memory",
    "flood_clean_round": "Coulouris and Dollimore",
    "pc_skew": "GPS satellites",
    "fd_adaptive": "eventually synchronous",
    "mp_read": "sequential specification",
    "mp_steady": "ReqNum",
    "cap_paxos_trick": "1-resilient consensus",
    "tpc_happy": "Resource Managers | Transaction Manager",
}


@pytest.fixture(scope="module")
def listed() -> list[Entry]:
    return list_installed()


@pytest.mark.parametrize(("entry", "names"), NAMES.items())
def test_a_name_on_a_slide_opens_its_subject(listed: list[Entry], entry: str, names: str) -> None:
    for name in names.split(" | "):
        assert [e.short_name for e in resolver.find_candidates(name, listed)] == [entry], name
        assert entry_search.search(listed, name)[0].entry.short_name == entry, name


@pytest.mark.parametrize(
    ("query", "lesson"),
    [
        ("paxos unique ballot", "px_ballot_reuse"),
        ("acceptor stable storage", "px_agent_restart"),
        ("paxos safety proof", "px_unknown_success"),
        ("why is paxos expensive?", "sluggish"),
        ("2pc unanimous vote", "tpc_veto"),
        ("byzantine lower bound", "three_generals"),
        ("pbft quorum size", "pbft_normal"),
        ("cap tradeoff", "cap_tour"),
        ("solo termination", "of_alone"),
        ("ring circular wait", "ring_deadlock"),  # one word of its title, and two of a term
    ],
)
def test_a_students_words_find_a_main_lesson_at_its_beginning(
    listed: list[Entry], query: str, lesson: str
) -> None:
    best = entry_search.search(listed, query)[0]
    assert best.entry.short_name == lesson
    assert best.slide is None or best.slide.place.part.start == 0


def test_a_lacking_protocol_opens_nothing_or_is_told_apart(listed: list[Entry]) -> None:
    for lacking in not_included.list_all():
        assert not lacking.nearest or lacking.nearest in protocol_index.files(), lacking
        found = resolver.find_candidates(lacking.name, listed)
        if not found:
            assert not entry_search.search(listed, lacking.name), lacking
        for entry in found:
            fix = (
                f"{lacking.name!r} opens {entry.name}; remove it from scenarios/not_included.txt "
                "if it is included now, or else change that entry's title or aliases"
            )
            assert lacking.name in entry.aliases, fix
            assert lacking.difference in resolver.describe_choice(lacking.name, entry), fix
            assert lacking.difference in resolver.describe_opened(lacking.name, entry.name)


@pytest.mark.parametrize(
    "name",
    [
        PAXOS_VARIANT,
        PAXOS_VARIANT.lower(),
        PAXOS_VARIANT.replace(" ", "-"),
        f"{PAXOS_VARIANT} failure detector",
        f"the {PAXOS_VARIANT} algorithm",
    ],
)
def test_a_lacking_protocol_is_refused_with_the_difference(name: str) -> None:
    with pytest.raises(BadInput, match=r"is not included\. It.*The nearest protocol is \w+/"):
        resolver.resolve(name)


@pytest.mark.parametrize("name", ["Speculative Paxos", "Aurora", "Marzullo's algorithm"])
def test_an_unknown_protocol_is_not_taken_for_a_typo(listed: list[Entry], name: str) -> None:
    assert not resolver.find_candidates(name, listed), (
        f"{name} is included now; replace it in this test with a protocol that is not"
    )
    with pytest.raises(BadInput, match="playground list shows the names"):
        resolver.resolve(name)


def test_words_that_only_occur_together_are_not_called_a_name() -> None:
    told = {n: resolver.describe_choice(n, resolver.resolve(n)) for n in ("paxos disk", "2pc")}
    assert told["paxos disk"].endswith("although nothing has that name")
    assert told["2pc"].endswith("commit/two_phase_commit")


def test_a_file_of_ones_own_may_take_the_name_of_a_lacking_protocol(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "mine.py").write_text(f'"""Mine.\n\nAliases  {PAXOS_VARIANT}\n"""\n')
    choice = resolver.describe_choice(PAXOS_VARIANT, resolver.resolve(PAXOS_VARIANT))
    assert choice == f"taking {PAXOS_VARIANT!r} as the protocol mine.py"
