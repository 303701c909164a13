"""Challenges that ask whether their goal is possible: answers, claims and what a search covers."""

import csv
import io
import random
from contextlib import suppress
from pathlib import Path

import pytest

from playground.catalog import catalog
from playground.catalog.scenario import Challenge, Scenario, ScenarioStep, dump, parse
from playground.player.open_session import OpenSession
from playground.protocol.role import variables
from playground.session.given import NO_OLD_MESSAGES
from playground.session.playback.playback import Playback
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.simulate import workload
from playground.teaching.grading.challenge import Task
from playground.text.errors import BadInput
from playground.tui.forms.suggest import possible_commands
from playground.values import text
from playground.web.shared import collect
from tests.cli.challenges import ELECTION, write_challenge
from tests.cli.running import Cli
from tests.sweeps import slow_unless

pytestmark = pytest.mark.usefixtures("grading_here")

CLAIM = 'impossible = true\ntitle = "Mine"\nprotocol = "raft"\n'


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def write_run(lines: list[str], head: str = 'title = "Mine"\nprotocol = "raft"\n') -> str:
    Path("mine.toml").write_text(f"{head}[[step]]\ndo = {lines!r}\n")
    return "mine.toml"


def grade(cli: Cli, *files: str) -> dict:
    [row] = cli("grade", "--challenge", "task.toml", *files, "--json").json["results"]
    return row


@pytest.mark.parametrize(
    ("who", "answer", "found", "is_right"),
    [
        ("p2", "false", "possible", True),
        ("p2", '"?"', "possible", True),
        ("p2", "true", "possible", False),
        ("p3", "true", "impossible", True),
        ("p3", '"?"', "impossible", True),
        ("p3", "false", "impossible", False),
    ],
)
def test_the_search_and_not_the_author_decides(cli: Cli, who, answer, found, is_right):
    write_challenge(who, answer)
    checked = cli("check", "task.toml")
    assert checked.status == (0 if is_right else 2)
    assert is_right or "correct the answer" in checked.err
    proof = grade(cli)
    assert (proof["claim"], proof["solved"]) == (found, is_right)
    claim = grade(cli, write_run([], CLAIM))
    assert (claim["claim"], claim["solved"]) == ("impossible", found == "impossible")
    assert (NO_OLD_MESSAGES in claim["why"]) == (found == "impossible")


@pytest.mark.parametrize("bound", ["states=3", "depth=2"])
def test_a_search_that_runs_out_proves_nothing(cli: Cli, bound: str):
    write_challenge("p3", "true", bounds=bound)
    assert "the answer is unknown" in cli("check", "task.toml").err
    assert "answer not proven" in cli("grade", "--challenge", "task.toml").out
    ran = cli("grade", "--challenge", "task.toml", write_run([], CLAIM), "--csv")
    [row] = csv.DictReader(io.StringIO(ran.out))
    assert ran.status == 2
    assert (row["verdict"], row["solved"], row["claim"]) == ("ungraded", "", "impossible")


@pytest.mark.parametrize("head", [CLAIM, CLAIM.partition("\n")[2]])
def test_a_valid_run_counts_against_any_answer_or_claim(cli: Cli, head: str):
    write_challenge("p2", "true")
    row = grade(cli, write_run(ELECTION, head))
    assert (row["solved"], row["claim"], row["moves"]) == (True, "possible", 3)
    assert "refutes the challenge's answer" in row["why"]


def test_a_claim_counts_only_for_its_own_challenge(cli: Cli):
    both = ["--challenge", write_challenge("p2", '"?"', "yes.toml")]
    both += ["--challenge", write_challenge("p3", '"?"', "no.toml")]
    heads = {
        "unnamed": CLAIM,
        "right": f'solves = "no.toml"\n{CLAIM}',
        "wrong": f'solves = "yes.toml"\n{CLAIM}',
        "renamed": f'solves = "no (1).toml"\n{CLAIM}'.replace("Mine", "Can p3 lead?, continued"),
    }
    for name, head in heads.items():
        Path(name).write_text(head)
    rows = cli("grade", *both, *heads, "--json").json["results"]
    assert {row["file"] for row in rows if row["solved"]} == {"right", "renamed"}
    assert cli("grade", "--challenge", "no.toml", "wrong").status == 2


def test_a_claim_does_not_solve_an_ordinary_challenge(cli: Cli):
    ran = cli("grade", "--challenge", "second_vote", write_run([], CLAIM))
    assert ran.status == 1 and "this challenge asks for a run" in " ".join(ran.out.split())


def test_a_claim_in_the_wrong_place_is_told_where_it_belongs(cli: Cli):
    write_challenge("p3", '"?"')
    Path("late.toml").write_text(CLAIM.partition("\n")[2] + "[end]\nimpossible = true\n")
    for name in ("late.toml", write_challenge("p3", "true", "edited.toml"), write_run([])):
        row = grade(cli, name)
        assert not row["solved"] and "the file's first line" in row["why"]


def test_nothing_that_is_shown_or_published_depends_on_the_answer(cli: Cli):
    seen = []
    for answer in ("true", "false\npar = 3", '"?"'):
        write_challenge("p2", answer)
        assert cli("export", "task.toml", "--to", "slides", "-o", "slides").status == 0
        shown = [path.read_text() for path in sorted(Path("slides").iterdir())]
        shown += [cli("export", "task.toml", "--to", to).out for to in ("json", "svg", "cast")]
        shown += [cli("play", "task.toml").out, str(grade(cli, write_run(ELECTION[:1])))]
        seen.append([*shown, collect(["task.toml"]).read("task.toml").decode()])
    assert seen[0] == seen[1] == seen[2]
    assert "SECRET" not in "".join(seen[0])
    assert parse(seen[0][-1], Path("task.toml")).scenario.challenge.impossible == "?"


def make_task(protocol: str, script: list[str], goal: str, **more) -> Task:
    challenge = Challenge(goal, impossible="?", **more)
    scenario = Scenario("T", protocol, step=[ScenarioStep(do=script)], challenge=challenge)
    return Task(parse(dump(scenario), Path("task.toml")))


PROPOSE = "ask p1 Propose value=A"


@pytest.mark.parametrize(
    ("protocol", "script", "goal", "fix"),
    [
        ("paxos", [PROPOSE], "search agreement forgeries=1", "set forgeries=0"),
        ("paxos", [PROPOSE], "search agreement traitors=1", "set traitors=0"),
        ("paxos", [PROPOSE, "corrupt a1"], "search agreement", "remove corrupt"),
        ("paxos", [PROPOSE, "cut p1>a1"], "reach chosen", "heal"),
        ("paxos", [PROPOSE, "deliver m1"], "reach chosen copies=1", "set copies=0"),
        ("paxos", [PROPOSE, "crash a1 after=1"], "reach chosen crashes=1", "set crashes=0"),
        ("paxos", [PROPOSE], "search chosen", "reach chosen"),
        ("paxos", [PROPOSE], "way agreement violated and a1 down", "the violation alone"),
        ("paxos", [PROPOSE], "way a1 down and agreement violated or a2 down", "violation alone"),
        ("raft_lease", [], "search", "without clocks"),
    ],
)
def test_rules_that_no_search_covers_are_refused_with_the_fix(protocol, script, goal, fix):
    with pytest.raises(BadInput, match=f"no search can decide.*{fix}"):
        make_task(protocol, script, goal)


def write_challenge_of_raft(goal: str) -> None:
    head = 'title = "Two"\nprotocol = "raft"\n'
    Path("task.toml").write_text(f'{head}[challenge]\ngoal = "{goal}"\npar = 5\n')
    Path("run.toml").write_text(f'{head}[[step]]\ndo = ["fire p1 ElectionTimeout"]\n')


@pytest.mark.parametrize("goal", ["show two_leaders", "fuzz"])
def test_a_goal_that_no_run_can_meet_is_the_mistake_of_the_challenge(cli, goal):
    write_challenge_of_raft(goal)
    for command in (["grade", "run.toml", "--challenge"], ["check"]):
        refused = cli(*command, "task.toml")
        assert refused.status == 2 and "task.toml:4:1: " in refused.err and "way" in refused.err
        assert "not solved" not in refused.out
    with pytest.raises(BadInput, match="way"):
        OpenSession.open("task.toml")


def test_a_challenge_to_show_a_situation_can_be_exported(cli):
    write_challenge_of_raft("show two_leaders")
    assert cli("export", "task.toml", "--to", "markdown", "-o", "deck").status == 0
    assert any("two_leaders" in page.read_text("utf-8") for page in Path("deck").glob("*.md"))


def test_inputs_of_the_student_and_a_par_that_tells_the_answer_are_refused():
    with pytest.raises(BadInput, match="remove inputs"):
        make_task("paxos", [], "reach chosen", inputs=["p1 Propose"])
    with pytest.raises(BadInput, match="a par says that the goal is possible"):
        make_task("paxos", [PROPOSE], "reach chosen", par=3)


def test_a_crash_may_not_take_back_the_last_event_of_the_script():
    script = [PROPOSE, "deliver Prepare p1>a1"]
    task = make_task("paxos", script, "way a1.promised != (1,p1) crashes=1 timers=0 time=any")
    assert task.prove() is None
    assert "interrupts the challenge's own" in task.grade([*script, "crash a1 after=0"]).wrong


def list_moves(session: Session) -> list[str]:
    """Return what a student might try, whether or not the rules allow it."""
    moves = [line for line, _ in possible_commands(session)]
    moves += [f"crash {pid} after={k}" for pid in session.world.nodes for k in range(3)]
    return [*moves, "tick", *(f"replay m{n + 1}" for n in range(session.state.numbers))]


def walk_within_rules(task: Task, seed: int) -> Session:
    playback = Playback(task.file)
    list(playback.play())
    session, chance = playback.session, random.Random(seed)
    for _ in range(25):
        before = session.state.step
        with suppress(BadInput):
            moves = list_moves(session)
            ordinary = [move for move in moves if move.startswith(("deliver", "tick", "choose"))]
            session.execute(chance.choice(chance.choice([ordinary, moves])))
        if task.grade_session(session).breaks_rule:
            session.history.go(before)
    return session


def check_no_run_is_missed(protocol: str, bounds: str, seed: int) -> None:
    """Reach a state by random moves that grading accepts, and ask the search for its fields."""
    script = workload(Session(catalog.load(protocol)))
    first = next(iter(Session(catalog.load(protocol)).world.nodes))
    endless = make_task(protocol, script, f"way {first} up and {first} down {bounds}")
    session = walk_within_rules(endless, seed)
    fields = [
        f"{pid}.{name} == {text(value)}"
        for pid, node in session.world.nodes.items()
        for name, value, _ in variables(node)
        if value != getattr(endless.start.world.nodes[pid], name, value)
    ]
    down = [f"{pid} down" for pid in session.world.down]
    assert fields or down
    task = make_task(protocol, script, f"way {' and '.join([*fields, *down])} {bounds}")
    assert not task.grade(script_lines(session)).wrong
    assert task.prove() is not None, script_lines(session)


@pytest.mark.parametrize("seed", [slow_unless(seed == 0, seed) for seed in range(3)])
@pytest.mark.parametrize(
    ("protocol", "bounds"),
    [
        ("two_phase_commit", "crashes=1 recoveries=1 timers=1 drops=1 copies=1"),
        ("ricart_agrawala", "crashes=1 timers=0 drops=1"),
        ("flood_set", "crashes=1 timers=0"),
    ],
)
def test_the_search_finds_each_state_that_a_student_can_reach(protocol, bounds, seed):
    check_no_run_is_missed(protocol, f"{bounds} time=any", seed)


def test_a_claim_counts_if_it_is_right_for_any_version(cli: Cli):
    write_challenge("p3", "true")
    Path("old").mkdir()
    Path("old/task.toml").write_text(Path("task.toml").read_text().replace("Can p3", "Can p2"))
    write_challenge("p2", "false")
    row = grade(cli, "--challenge", "old/task.toml", write_run([], CLAIM))
    assert (row["judged_by"], row["solved"]) == ("old/task.toml", True)
