"""Bad input ends in one clear sentence on stderr and status 2: no traceback, nothing on stdout."""

from pathlib import Path

import pytest

from playground.catalog import comparisons
from tests.cli.running import Cli, Ran

LESSON = """
title = "Lesson"
protocol = "consensus/paxos"
[setup]
acceptors = 3
[[step]]
do = ["ask p1 Propose value=A", "deliver Prepare p1>*"]
expect = { "p1.n" = "(1, p1)" }
"""

GOAL = '@eventually(sees=[submissions, completions], label="Termination")'


def refused(ran: Ran) -> str:
    """Check that a command was refused, and return its error message."""
    [line] = ran.err.splitlines()
    assert ran.status == 2
    assert line.startswith("playground: ")
    assert "Traceback" not in line
    return line


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ("explain consensus/paxoz", "did you mean consensus/paxos?"),
        ("explain paxs", "did you mean paxos?"),
        ("explain no/such.py", "there is no file no/such.py"),
        ("play px_dule", "did you mean px_duel?"),
        ("open px_dule", "did you mean px_duel?"),
        ("open cap_tuor", "did you mean cap_tour?"),
        ("open px_duel --resume", "--resume continues the last session, so it takes no name"),
        ("open nonesuch", "unknown scenario or protocol 'nonesuch'; playground list shows"),
        ("help play", "try playground play --help"),
        ("explain paxos raft", "unexpected argument raft"),
        ("why cap_tour", "try playground compare cap_tour"),
        ("play courses/cap", "courses/cap is a course; try playground course courses/cap"),
        ("search cap_tour", "cap_tour is a comparison, not a protocol"),
        ("search courses/cap", "courses/cap is a course, not a protocol"),
        ("explain px_duel", "px_duel is a scenario, not a protocol"),
        ("simulate consensus/px_duel", "consensus/px_duel is a scenario, not a protocol"),
        ("play ./nowhere.toml", "there is no file ./nowhere.toml"),
        ("play ./nowhere.py", "there is no file ./nowhere.py"),
        ("play px_happy --speed fast", "--speed should be a number;"),
        ("play px_happy --speed nan", "--speed should be at least 0.01"),
        ("play px_happy --until x", "'x' is not a step"),
        ("play px_happy --sped 2", "no such option: --sped (did you mean --speed?)"),
        ("pbft --byzantine 1", "search takes --corrupt; the screen has :corrupt"),
        ("raft --drop-rate 0.2", "simulate takes --loss 0.2"),
        ("simulate raft --drop-rate 0.2", "did you mean --loss?"),
        ("paxos --timeout 5", "timeout is a setting; write --set timeout=5"),
        ("export px_duel --pdf", "export with --to slides, then print index.html"),
        ("export px_duel --svg", "write playground export SCENARIO --to svg"),
        ("export px_duel --to md", "export with --to markdown"),
        ("check two-phase-commit", "try playground search commit/two_phase_commit"),
        ("play", "missing argument"),
        ("simulate paxos --schedule fifi", "did you mean fifo?"),
        ("simulate paxos --set acceptor=3", "did you mean acceptors?"),
        ("simulate paxos --set acceptors=many", "many is not an integer"),
        ("simulate paxos --set acceptors=0", "at least one proposer and one acceptor"),
        ("simulate paxos --set acceptors=9999999", "9999999 is too large; the maximum is 1000"),
        ("simulate paxos --set acceptors=", "acceptors has no value"),
        ("new protocol mine --of paxos", "--of is for scenarios"),
        ("simulate paxos --set acceptors", "should be a name and a value"),
        ("simulate paxos --set n=3 --set n=4", "n is set twice"),
        ("simulate paxos --set bug=no_log", "did you mean no_log_round?"),
        ("simulate paxos --loss 2", "--loss should be at most 1"),
        ("simulate paxos --runs 0", "--runs should be at least 1"),
        ("export px_happy --to jsn", "did you mean json?"),
        (
            "export px_happy --to xyz",
            "choose from svg, text, mermaid, cast, json, itf, tla, shiviz, jepsen, challenge",
        ),
        ("export px_happy", "missing option '--to'"),
        ("new protcol x", "did you mean protocol?"),
        ("new protocol My-Ring", "use a-z, 0-9 and _, as in my_ring"),
        ("new protocol random", "is reserved by Python"),
        ("new protocol class", "is reserved by Python"),
        ("new protocol textual", "'textual' is the name of an installed package"),
        ("new scenario no/such/folder/x", "there is no folder no/such/folder"),
        ("lits", "unknown command 'lits'; did you mean list?"),
        ("--resum", "no such option: --resum"),
    ],
)
def test_a_typo_is_reported_with_the_closest_name(cli: Cli, arguments: str, words: str) -> None:
    ran = cli(*arguments.split())
    assert ran.out == ""
    assert words in refused(ran)


@pytest.mark.parametrize(
    ("ask", "words"),
    [
        ("p9 Propose value=A", "unknown node 'p9'"),
        ("p1 Propsoe value=A", "did you mean Propose?"),
        ("p1 Propose vlaue=A", "did you mean value?"),
        ("p1 Propose value=(1, 2)", "(1, 2) is not a string"),
        ("p1", "expected a node and an event"),
        ("p1 Propose value=" + 1000 * "(", "nested more than 50 levels deep"),
    ],
)
def test_a_mistake_in_an_ask_is_reported(cli: Cli, ask: str, words: str) -> None:
    assert words in refused(cli("simulate", "paxos", "--ask", ask))


@pytest.mark.parametrize(
    ("was", "now", "place", "words"),
    [
        ('title = "Lesson"', "title = Lesson", ":2:", "this is not valid TOML"),
        ('protocol = "consensus/paxos"', 'protocol = "consensus/paxo"', ":3:", "consensus/paxos?"),
        ("acceptors", "aceptors", ":5:", "did you mean acceptors?"),
        ("acceptors = 3", 'acceptors = "three"', ":5:", "three is not an integer"),
        ("[[step]]", "[[stepp]]", ":6:", "did you mean step?"),
        ("ask p1", "aks p1", ":7:", "did you mean ask?"),
        ("p1.n", "p1.m", ":8:", "unknown field of p1 'm'"),
        ("p1.n", "p9.n", ":8:", "unknown node 'p9'"),
        ('{ "p1.n" = "(1, p1)" }', "3", ":8:", "expect should be a table"),
    ],
)
def test_a_mistake_in_a_scenario_is_reported_with_its_place(
    cli: Cli, tmp_path: Path, was: str, now: str, place: str, words: str
) -> None:
    path = tmp_path / "lesson.toml"
    path.write_text(LESSON.replace(was, now))
    line = refused(cli("check", path))
    assert f"{path}{place}" in line
    assert words in line


@pytest.mark.parametrize(
    ("was", "now", "words"),
    [
        ("Prepare p1>*", "Prepare p2>*", ":7:"),
        ("Prepare p1>*", "m99", ":7:"),
        ("ask p1", "ask a1", ":7:"),
        ("Prepare p1>*", "Prepare p1>a9", "unknown node 'a9'"),
    ],
)
def test_a_line_that_can_not_be_done_is_reported_with_its_place(
    cli: Cli, tmp_path: Path, was: str, now: str, words: str
) -> None:
    path = tmp_path / "lesson.toml"
    path.write_text(LESSON.replace(was, now))
    assert words in refused(cli("play", path))
    ran = cli("play", path, "--json")
    assert ran.out == "" and words in refused(ran)


def test_check_looks_at_every_file_and_fails_if_one_is_wrong(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "lesson.toml"
    path.write_text("title = 3\n")
    ran = cli("check", "px_happy", path, "px_duel")
    assert ran.status == 2
    assert ran.out.splitlines() == [
        "px_happy: fine",
        "px_duel: fine",
        "Not tested by playing. For that, run: playground play FILE",
    ]
    assert len(ran.err.splitlines()) == 1


def test_check_validates_comparisons_too(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "sides.toml"
    source = comparisons.find("coordinator_dies").read_text(encoding="utf-8")
    path.write_text(source.replace("crash $leader", "crsh $leader"), encoding="utf-8")
    assert cli("check", "cap_tour").out.startswith("cap_tour: fine\n")
    assert "did you mean crash?" in refused(cli("check", path))


def test_a_misspelt_name_is_reported_before_anything_is_played(cli: Cli) -> None:
    ran = cli("play", "px_happy", "px_hapy")
    assert ran.out == "" and "did you mean px_happy?" in refused(ran)


def test_a_name_that_could_be_a_file_leads_there(
    cli: Cli, echo: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(echo.parent)
    assert "did you mean ./my_echo.py?" in refused(cli("simulate", "my_echo"))
    assert "my_echo.py is a protocol, not a scenario" in refused(cli("play", "my_echo.py"))
    Path("notes.txt").write_text("")
    assert "the file name should end in .toml" in refused(cli("play", "notes.txt"))


@pytest.mark.parametrize("command", [["check"], ["play"], ["search"], []])
def test_a_history_leads_to_lincheck(cli: Cli, tmp_path: Path, command: list[str]) -> None:
    history = tmp_path / "history.edn"
    history.write_text("{:process 0 :type :invoke :f :read}")
    assert "playground lincheck" in refused(cli(*command, history))


def test_check_knows_comparisons_by_name_and_by_their_lanes(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "mine.toml"
    path.write_text('title = "x"\n[[lane]]\nname = "a"\nprotocol = "paxos"\n[[step]]\n')
    ran = cli("check", "cap_tour", path)
    assert ran.status == 2 and ran.out.startswith("cap_tour: fine\n")
    assert "mine.toml:2:1: lane" in ran.err
    assert "mine.toml:2:1: lane" in refused(cli("play", path))
    assert "is a comparison" in refused(cli("why", path))


def test_a_file_that_is_no_text_is_reported(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "picture.toml"
    path.write_bytes(b"\x89PNG\xff")
    assert "not UTF-8" in refused(cli("check", path))


def test_a_folder_is_no_scenario(cli: Cli, tmp_path: Path) -> None:
    (tmp_path / "folder.toml").mkdir()
    refused(cli("play", tmp_path / "folder.toml"))


def test_a_handler_that_raises_is_reported_with_its_line(cli: Cli, echo: Path) -> None:
    slip = echo.read_text().replace("self.send(Reply(text), to=src)", "self.nothing()")
    echo.write_text(slip)
    said = refused(cli("simulate", echo))
    line = slip[: slip.index("self.nothing()")].count("\n") + 1
    assert "s failed on Request" in said
    assert f"'Server' object has no attribute 'nothing' ({echo}:{line})" in said


def test_a_protocol_can_not_end_the_playground(cli: Cli, echo: Path) -> None:
    text = echo.read_text()
    slip = text.replace(
        "        self.send(Reply(", "        raise SystemExit(3)\n        self.send(Reply(", 1
    )
    assert slip != text
    echo.write_text(slip)
    assert "s failed on Request" in refused(cli("simulate", echo))
    assert "raised SystemExit: 3" in cli("search", echo).err
    echo.write_text("exit(4)\n")
    assert f"{echo}:1: importing it raised SystemExit: 4" in refused(cli("explain", echo))


def test_a_property_that_raises_is_reported_with_its_line(cli: Cli, echo: Path) -> None:
    slip = echo.read_text().replace("submit.text", "submit.txt")
    assert slip != echo.read_text()
    echo.write_text(slip)
    assert f"{echo}:" in refused(cli("simulate", echo))


def test_a_protocol_that_is_no_python_is_reported_with_its_line(cli: Cli, echo: Path) -> None:
    echo.write_text("def setup(:\n")
    assert f"{echo}:1:" in refused(cli("explain", echo))
    echo.write_text("x = 1\n")
    assert "it defines no setup()" in refused(cli("explain", echo))


def test_a_protocol_that_can_not_be_imported_is_reported_with_its_line(
    cli: Cli, echo: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = echo.read_text(encoding="utf-8").replace("def retransmit(", "def recover(")
    echo.write_text(text, encoding="utf-8")
    monkeypatch.chdir(echo.parent)
    number = text.splitlines().index("class Client(Role):") + 1
    assert f"{echo.name}:{number}: importing it raised" in refused(cli("simulate", echo.name))


@pytest.mark.parametrize(
    ("right", "wrong", "words"),
    [
        ("clients: int = 1", "clients=1", "clients of setup() needs a type and a default"),
        ("clients: int = 1", "clients: 'itn' = 1", "setup() raised NameError"),
        ('Server("s")]', "Server()]", "setup() raised TypeError"),
        ("return [*(Client", "list() or [*(Client", "setup() returned None, not a list of nodes"),
        ('Server("s")]', "Server(1)]", "setup() names a node 1; a name is a string"),
        ("return Model", "Model", "model() returned None, not a Model"),
        ("def model(nodes: Nodes)", "def model()", "model() raised TypeError"),
        ('"lossy", ', '"lossi", ', "links must be a tuple of lossy, duplicating, reordering, fifo"),
        ("Model(", 'Model("asynk", ', "timing must be one of async, rounds, timed, not 'asynk'"),
        ('Submit(f"hello {node.pid}")', "Submit", "not a list of nodes with inputs"),
        ("for node in nodes if", "for node, _, _ in [nodes] if", "workload() raised ValueError"),
        (GOAL, "@eventually", "@eventually needs parentheses"),
        (GOAL, "@eventually()", "is not in its `sees`"),
    ],
)
def test_a_mistake_in_a_protocol_is_not_taken_for_a_bug_of_the_playground(
    cli: Cli, echo: Path, right: str, wrong: str, words: str
) -> None:
    text = echo.read_text()
    assert right in text
    echo.write_text(text.replace(right, wrong, 1))
    assert words in refused(cli("simulate", echo))


def test_a_mistake_in_a_known_bug_is_reported(cli: Cli, echo: Path) -> None:
    head = (
        f"from {echo.stem} import Request, Server\nfrom playground.protocol import breaks, upon\n"
    )
    wrong = echo.with_name(f"{echo.stem}_wrong.py")
    wrong.write_text(f"{head}@breaks('valdiity')\nclass Mute(Server): pass\n")
    assert "bug mute: unknown property 'valdiity'; did you mean validity?" in refused(
        cli("explain", echo)
    )
    wrong.write_text(f"{head}class Mute(Server):\n    @upon(Request)\n    def reply(self): pass\n")
    assert f"{wrong}:4: importing it raised TypeError" in refused(cli("explain", echo))


def test_what_is_there_is_not_overwritten(cli: Cli, echo: Path) -> None:
    before = echo.read_text()
    assert "already exists" in refused(cli("new", "protocol", echo.with_suffix("")))
    assert echo.read_text() == before


def test_an_output_file_that_can_not_be_written_is_reported(cli: Cli, tmp_path: Path) -> None:
    there = tmp_path / "no" / "run.json"
    said = refused(cli("export", "px_happy", "--to", "json", "-o", there))
    assert f"{there} can't be written" in said


def test_escape_codes_in_arguments_and_files_are_shown_not_obeyed(cli: Cli, tmp_path: Path) -> None:
    assert r"\x1b[31m" in refused(cli("explain", "\x1b[31mred"))
    assert r"\x9b31m" in refused(cli("play", "\x9b31mred"))
    path = tmp_path / "red.toml"
    path.write_text(LESSON.replace('"Lesson"', r'"[bold]\u001b[31mRed\u009b[0m"'), "utf-8")
    ran = cli("play", path)
    assert r"[bold]\x1b[31mRed\x9b[0m" in ran.out
    assert "\x1b" not in ran.out and "\x9b" not in ran.out


def test_escape_codes_in_json_are_escaped(cli: Cli, tmp_path: Path) -> None:
    path = tmp_path / "red.toml"
    path.write_text(LESSON.replace("value=A", r"value=\"\u001b[31m\u009b\""), "utf-8")
    ran = cli("play", path, "--json")
    assert ran.json["state"]["p1"]["value"] == "\x1b[31m\x9b"
    assert "\x1b" not in ran.out and "\x9b" not in ran.out


@pytest.mark.parametrize(
    ("broken", "status", "place"),
    [(None, 3, "locate.py"), (lambda: 1 / 0, 2, "test_bad_input.py")],
    ids=["in the playground", "elsewhere"],
)
def test_an_unexpected_exception_names_its_line(cli: Cli, monkeypatch, broken, status, place):
    monkeypatch.setattr("playground.cli.locate._locate_paths", broken)
    ran = cli("locate")
    [line] = ran.err.splitlines()
    assert ran.status == status
    assert f"{place}:" in line
