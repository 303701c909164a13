"""Following a protocol's line "Try: ..." answers its question on the screen.

The moves are those of the protocol's demo. `experiments/` has a table for each family, which gives
each protocol a pattern for the evidence on a screen of 80x24.
"""

import re
from pathlib import Path

import pytest
import tomli

from playground.catalog import catalog, scenarios
from playground.catalog.experiments import find_lesson, quote_rules
from playground.notation.commands import EditCommand, MessageCommand
from playground.notation.grammar import parse
from playground.session.demo import demo_of, start_free_play
from playground.session.simulate import workload
from playground.tui.forms.message_forms import ask_form
from playground.tui.gestures.experiment import spell_experiment
from playground.views.explain.page import build_page
from playground.views.explain.page_text import render_markdown
from tests.tui.driver import on_screen, playing

TABLES = sorted(Path(__file__).with_name("experiments").glob("*.toml"))
EVIDENCE = tomli.loads("\n".join(path.read_text("utf-8") for path in TABLES))
SIZE = 80, 24
MAX_KEYS = 30


async def make_move(d, move):
    if isinstance(move, int):
        await d.press(*["enter"] * move)
        return
    command = parse(move)
    if isinstance(command, MessageCommand | EditCommand):
        # A user selects the message first, and `enter` later continues from there.
        flights = d.session.resolver.flights(d.session.state, command)
        d.play.selection.select(flights[-1].key)
    before = d.step
    if move.startswith("deliver "):  # `enter` must allow it, even out of turn
        await d.press("enter")
    else:
        await d.command(move)
    assert d.step > before, d.text()


@pytest.mark.parametrize("name", EVIDENCE)
@on_screen
async def test_the_moves_lead_to_the_evidence(name):
    async with playing(name, SIZE) as d:
        protocol = d.session.protocol
        demo = demo_of(protocol)
        assert f"Try: {demo.experiment.replace('`', '')}" in d.text()
        assert "the run is over" not in d.text()
        for move in demo.moves:
            await make_move(d, move)
        await d.pass_time(1)  # a verdict waits for a pause
        assert re.search(EVIDENCE[name], d.text()), (
            "the last frame lacks the evidence; correct the demo's `moves`, or the pattern in "
            f"tests/tui/experiments/\n{d.text()}"
        )
        rehearsal = start_free_play(protocol, {})
        for command in [*workload(rehearsal), *spell_experiment(protocol)]:
            rehearsal.execute(command)
        assert rehearsal.world == d.session.world, "the answer's page would play another run"


@pytest.mark.parametrize(
    "name",
    ["active_replication_ca", "consensus_from_abcast", "reliable_broadcast", "virtual_synchrony"],
)
def test_an_experiment_on_a_crashed_sender_stays_inside_the_model(name):
    protocol = catalog.load(name)
    session = start_free_play(protocol, {})
    for command in [*workload(session), *spell_experiment(protocol)]:
        session.execute(command)
    assert session.world.down and not session.state.outside


@pytest.mark.slow
@pytest.mark.parametrize("name", EVIDENCE)
@on_screen
async def test_enter_alone_does_not_answer(name):
    async with playing(name, SIZE) as d:
        for _ in range(40):
            await d.press("enter")
            assert not re.search(EVIDENCE[name], d.text()), (
                "`enter` alone shows the evidence; choose an experiment that needs a move, or a "
                f"narrower pattern in tests/tui/experiments/\n{d.text()}"
            )


@pytest.mark.parametrize("name", catalog.names())
def test_every_protocol_has_a_tested_experiment_with_its_answer(name):
    family, _, short = name.partition("/")
    protocol = catalog.load(name)
    demo = demo_of(protocol)
    for field in ("experiment", "answer", "moves", "lesson"):
        assert getattr(demo, field), f"add `demo = Demo({field}=...)` to {name}"
    assert short in EVIDENCE, f"add its evidence to tests/tui/experiments/{family}.toml"
    assert all(quote_rules(protocol, demo.answer).values()), (
        f"the demo's `answer` cites a rule that {name} does not have; correct its number"
    )
    assert find_lesson(protocol, demo.lesson).parent.name != scenarios.CHALLENGES
    assert sum(1 if isinstance(move, str) else move for move in demo.moves) <= MAX_KEYS, (
        f"the experiment takes more than {MAX_KEYS} keys; shorten the demo's `moves`"
    )


def list_asks(name):
    return [move for move in demo_of(catalog.load(name)).moves if str(move).startswith("ask ")]


@pytest.mark.parametrize("name", [*filter(list_asks, catalog.names())])
def test_the_request_form_proposes_the_experiments_requests(name):
    protocol = catalog.load(name)
    session = start_free_play(protocol, {})
    for command in workload(session):
        session.execute(command)
    for command in spell_experiment(protocol):
        if command in list_asks(name):
            form = ask_form(session, {})
            proposed = session.resolver.ask(parse(form.spell(form.values())))
            wanted = session.resolver.ask(parse(command))
            assert (proposed.pid, proposed.input) == (wanted.pid, wanted.input)
        session.execute(command)


def test_the_readme_quotes_an_experiment():
    readme = (Path(__file__).parents[2] / "README.md").read_text("utf-8")
    assert f"Try: {demo_of(catalog.load('raft')).experiment}" in readme
    answer, _, _ = demo_of(catalog.load("raft")).answer.partition("(rule 3).")
    assert answer in readme.replace("\n> ", " ")


@pytest.mark.parametrize("command", ["setup n=4", "cut {p1} | {p2,p3}"])
@on_screen
async def test_another_setup_or_a_partition_hides_the_line(command):
    async with playing("omega", SIZE) as d:
        await d.command(command)
        assert "Try:" not in d.text()


@on_screen
async def test_a_lesson_proposes_none():
    async with playing("om1_n4_commander", SIZE) as d:
        assert "Try:" not in d.text()


@on_screen
async def test_a_users_protocol_has_its_experiment_on_the_screen_and_its_page(tmp_path):
    path = tmp_path / "mine.py"
    source = Path(catalog.load("first_vote").module.__file__).read_text("utf-8")
    path.write_text(f'{source}\ndemo = Demo(experiment="drop [b]it. Why?")\n', "utf-8")
    async with playing(str(path), SIZE) as d:
        assert "Try: drop [b]it. Why?" in d.text()
        assert "it. Why?" in render_markdown(build_page(d.session.protocol))


@pytest.mark.parametrize(
    ("name", "moves", "shown"),
    [
        ("weighted_voting", [11], "✓ got nothing"),
        ("raft", [6], "? not known to be committed"),
        ("raft", [5, "drop AppendEntries p1>p2", "crash p1", 2], "p3 denies p2 its vote"),
        ("raft_joint", [], "{p1,p2,p3}"),
        ("primary_backup", [], "pending: only in messages in flight"),
        ("master_lease", [21, "crash p1", 3], "p3 would trust p2."),
        ("master_lease", [], "p2 Submit B  pending"),
        ("master_lease", [7, "crash p1", 6], "On Read from p2, p3 refuses"),
        ("tendermint", ["drop Proposal v1>v2", 25], "Relay proposal A · 6 votes · decided"),
        ("consensus_commit", [], "Prepare to commit"),
        ("to_broadcast", [], "p2.1=b"),
        ("kafka", ["crash b3", 4], "ctl is told by the failure detector to suspect b3"),
        ("fencing", [2], "lease   until 10 "),
        ("pbft", [13, "drop Commit *>*", 16], "r0 would have 3 of 3 votes for view 1."),
    ],
)
@on_screen
async def test_a_frame_reads_as_plain_words(name, moves, shown):
    async with playing(name, SIZE) as d:
        for move in moves:
            await make_move(d, move)
        assert shown in d.text() and "variant" not in d.text()
