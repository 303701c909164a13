"""Where a lesson has steps, the parts of its run are called events."""

import re

import pytest

from playground.catalog import scenarios
from playground.text.styled_text import plain_text
from tests.helpers import find_foreign_steps
from tests.slides.checks import make_deck, read_figure, read_prose
from tests.sweeps import slow_unless

# Between them: a known bug, many faults, lost state, a livelock, a block that ends, an event
# that is cut short, and rounds.
LESSONS = ("rf_figure8", "3pc_two_leaders", "of_forgotten_ballot", "pc_two_leaders", "tpc_block_b")


@pytest.mark.parametrize("name", [slow_unless(name != "rf_figure8", name) for name in LESSONS])
def test_commands_give_a_step_number_only_to_a_step_of_the_lesson(cli, name: str) -> None:
    steps = int(re.findall(r"Step \w+ of (\d+)", cli("play", name).out)[0])
    why = cli("why", name).out
    assert "event" in why and not find_foreign_steps(why, 0)
    for command in (
        ["play"],
        ["play", "--verbose"],
        ["why", "--json"],
        *(["export", "--to", form] for form in ("text", "mermaid", "svg")),
    ):
        ran = cli(command[0], name, *command[1:])
        assert ran.status == 0 and not find_foreign_steps(ran.out, steps), command


@pytest.mark.parametrize("name", [*LESSONS[:3], "px_duel", "omega_no_relay"])
def test_slides_cite_events_and_no_steps(name: str) -> None:
    deck = make_deck(scenarios.find(name))
    texts = [f"{read_figure(slide)}\n{read_prose(slide)}" for slide in deck.slides]
    texts += [plain_text(note) for page in deck.pages if page.place == "why" for note in page.notes]
    shown = "\n".join(texts)
    assert "event" in shown and not find_foreign_steps(shown, 0)


def test_a_comparison_numbers_only_its_own_steps_and_separates_titles_from_verdicts(cli) -> None:
    printed = cli("compare", "cap_tour").out
    assert "Step 8b of 8" in printed and not find_foreign_steps(printed, 8)
    assert "Linearizability is violated" in printed and "Blocked until the network" in printed


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("px_duel", 'Livelock while p1 and p2 keep sending Prepare: "Value chosen" (chosen) not'),
        ("px_amnesia", "agreement is violated at event 18:"),
        ("partial_broadcast", "Blocked: agreement not reached (not promised)."),
    ],
)
def test_a_verdict_is_a_sentence_for_any_title(cli, name: str, sentence: str) -> None:
    assert sentence in cli("why", name).out.splitlines()[0]
