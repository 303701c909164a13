"""Playback as plain text reads well, line by line and aloud."""

from pathlib import Path

import pytest

from tests.cli.running import Cli
from tests.cli.samples import ACTS

LINES = [
    "p1 gets the request Propose with value A.",
    "The network makes a duplicate, m1', of the message from p1 to a1: Prepare with n (1, p1).",
    "Message m1 from p1 to a1 is held: Prepare with n (1, p1).",
    "Message m1' from p1 to a1 is lost: Prepare with n (1, p1).",
    "The message from p1 to a2 is edited and becomes m4: Prepare with n (9, p2). "
    "This is outside the model: edited Prepare.",
    "Message m5 from p1 to a2 is forged: Accept with n (9, p1) and value X.",
    "An earlier message is replayed as m6 from p1 to a3: Prepare with n (1, p1).",
    "The network is partitioned: a1 and a2 are cut off from p1.",
    "The network is healed.",
    "The network is partitioned: p1 no longer reaches a2.",
    "a3 crashes.",
    "a3 recovers.",
    "a2 will crash after 1 effect of its next event.",
    "p1's timer Retry fires. p1 ",
    "It sets promised to (1, p1), and sends m11 to p1: Promise (1,p1), accepted none.",
    "As expected, p1 is up.",
    "Expected: 6 messages in flight; found: ",
    "Expected: a2 is down; found: up.",
    "Step 1 of 1. First this,",
    "then that.",
    "Possible answers: one; two, or three.",
    "2 of 4 expectations are not met: see step 1.",
]


@pytest.fixture
def acts(tmp_path: Path) -> Path:
    path = tmp_path / "acts.toml"
    path.write_text(ACTS)
    return path


def test_every_action_is_narrated_in_a_sentence(cli: Cli, acts: Path) -> None:
    ran = cli("play", acts, "--verbose")
    assert ran.err == ""
    assert [line for line in LINES if line not in ran.out] == []
    assert ran.status == 1


def test_a_question_comes_after_the_events_that_it_is_about(cli: Cli, acts: Path) -> None:
    out = cli("play", acts, "--verbose").out
    assert out.index("As expected, p1 is up.") < out.index("Question: Which?")


def test_a_broken_property_is_reported_where_it_breaks(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "broken.toml"
    path.write_text(
        'title = "Forged"\nprotocol = "consensus/paxos"\n[[step]]\n'
        'do = ["forge Decide p1>a1 value=X", "forge Decide p1>a2 value=Y", "deliver Decide *>*"]\n'
    )
    out = cli("play", path, "--verbose").out
    assert "Property validity is violated: " in out
    assert "This is outside the model: forged Decide." in out
    assert "There were no expectations to check." in out


def test_a_protocol_without_a_script_is_reported_by_its_workload(cli: Cli) -> None:
    ran = cli("two_generals")  # the tests have no terminal
    assert ran.status == 0
    assert " request Start dawn\n" in ran.out


def test_one_scenario_follows_the_other(cli: Cli) -> None:
    out = cli("play", "px_happy", "px_duel").out
    assert out.index("Paxos: the normal case") < out.index("\n\nDueling leaders")


WRONG = """
title = "Nobody speaks of agreement"
protocol = "consensus/synod_ofcons"
setup = {{ bug = "skip_all" }}
[[step]]
do = ["ask p1 Propose value=v1", "deliver IMPOSE p1>p3", "ask p2 Propose value=v2"]
[end]
p1 = "up"
{more}
"""


@pytest.mark.parametrize(
    ("more", "status"), [("", 1), ('"OF.S5" = "violated"', 0), ('chosen_stays = "violated"', 0)]
)
@pytest.mark.parametrize("until", [[], ["--until", "1"]])
def test_a_bug_that_the_scenario_does_not_speak_of_fails_it(
    cli: Cli, tmp_path: Path, more: str, status: int, until: list[str]
) -> None:
    file = tmp_path / "wrong.toml"
    file.write_text(WRONG.format(more=more))
    ran = cli("play", file, *until)
    assert ran.status == status and "persists (chosen_stays), BUG" in ran.out
    assert cli("play", file, *until, "--json").json["verdict"] == ("fail" if status else "pass")


def test_verbose_ends_with_the_messages_in_flight_and_the_goal(cli: Cli) -> None:
    assert cli("play", "one_forged_yes", "--verbose").out.splitlines()[-7:-1] == [
        "  2 messages in flight.",
        "  m1 from p1 to p2: Request with time 1.",
        "  m2 from p2 to p1: Request with time 1.",
        "Goal: violate Mutual Exclusion.",
        "Allowed: deliveries, forgeries 1; no inputs.",
        "Par, the fewest moves known: 3.",
    ]
