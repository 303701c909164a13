"""A newcomer's guess works, or its error says what to write."""

import pytest

from playground.catalog import catalog
from playground.catalog.settings import describe_sizes, parse_settings


@pytest.mark.parametrize(
    ("guess", "meant"),
    [
        ("run paxos", "paxos"),
        ("start bully --set n=4", "bully --set n=4"),
        ("show two phase commit", "two_phase_commit"),
        ("info bully", "explain bully"),
        ("verify --help", "search --help"),
        ("test -w echo --help", "fuzz --help"),
        ("test --bin=echo.py --help", "fuzz --help"),
    ],
)
def test_a_guessed_verb_stands_for_its_command(cli, guess, meant):
    ran = cli(*guess.split())
    assert (ran.status, ran.out) == (0, cli(*meant.split()).out)


@pytest.mark.parametrize(
    ("guess", "remedy"),
    [
        ("raft --nodes 5", "--set n=5"),
        ("raft 5", "write --set n=5"),
        ("raft with 5 nodes", "--set NAME=VALUE"),
        ("px_duel lecture", "then press L"),
        ("course chase --week 5", "only export takes --week"),
        ("play raft 7", "write playground raft --set n=7"),
        ("two phase commit 3", "set by participants"),
        ("lecture", "run playground NAME, then press L"),
        ("present px_duel", "run playground px_duel, then press L"),
        ("play px_duel --lecture", "run playground px_duel, then press L"),
        ("course chase --lecture", "run playground course chase, then press L"),
        ("raft -n 7", "write --set n=7"),
        ("search raft n=7", "write --set n=7"),
        ("play raft n=7", "write playground raft --set n=7"),
        ("fuzz raft --steps 100 --nodes 5", "--set n=5"),
        ("2pc --set nodes=5", "participants=5"),
        ("hotstuff -n 7", "set by f and clients"),
        ("two_generals --nodes 3", "playground explain"),
        ("raft --set n=5 spare=1", "write --set spare=1"),
        ("raft --set n 5", "each setting as --set NAME=VALUE"),
        ("compare raft paxos", "playground compare new_leader"),
        ("help raft", "playground explain replication/raft"),
        ("2pc partition", "playground list WORDS"),
    ],
)
def test_a_wrong_guess_names_its_remedy(cli, guess, remedy):
    ran = cli(*guess.split())
    assert ran.status == 2 and remedy in ran.err


@pytest.mark.parametrize("name", ["quiz 1", "raft figure 8", "paxos phase 1", "om 2"])
def test_a_number_in_a_name_is_no_size(cli, name):
    assert cli(*name.split()).status == 0


def test_the_example_of_a_size_adds_nodes_in_every_protocol():
    for protocol in map(catalog.load, catalog.names()):
        if example := describe_sizes(protocol).partition("as in ")[2]:
            assert len(protocol.setup(parse_settings([example]))) > len(protocol.setup())


@pytest.mark.parametrize(
    ("slip", "remedy"),
    [
        ('[[step]]\ndo = "crash a3"', 'write do = ["..."]'),
        ('[step]\ndo = ["crash a3"]', "write [[step]]"),
        ("[[setup]]\nacceptors = 5", "write [setup]"),
        ('step = "crash a3"', "write [[step]]"),
        ('aliases = "mine"', 'write aliases = ["..."]'),
        ('do = ["crash a3"]', "under [[step]]"),
        ("acceptors = 5", "under [setup]"),
        ('leson = "A"', "'leson'; did you mean lesson?"),
    ],
)
def test_a_slip_in_a_scenario_names_its_remedy(cli, tmp_path, slip, remedy):
    path = tmp_path / "slip.toml"
    path.write_text(f'title = "A"\nprotocol = "paxos"\n{slip}\n')
    assert remedy in cli("play", path).err
