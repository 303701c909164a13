"""A node's directory holds exactly what that node has written in the history of its run."""

import os
import pickle
import sys
from pathlib import Path

import pytest

from playground.maelstrom import reactions
from playground.maelstrom.directories import anchor_argument
from playground.maelstrom.messages import body_of
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.maelstrom.programs import counts, echo_program, opened, violations

KEEPS_A_LOG = """
    with open("log", "a") as file:
        file.write(body["echo"])
    if body["echo"] == "exit":
        sys.exit(1)
    body["echo"] = open("log").read()
"""

COUNTS_IN_A_FILE = """
    import tempfile
    with open({path}, "a") as file:
        file.write("x")
    send(src, type="generate_ok", in_reply_to=body["msg_id"], id=[me, os.path.getsize(file.name)])
"""

BOTH_TIMES = pytest.mark.parametrize("real_time", [False, True])


def append(session: Session, text: str, node: int = 0) -> str:
    """Have a node append to its log, and return its answer."""
    earlier = session.world.nodes[f"n{node}"].answer
    session.execute(f"ask c{node} echo echo={text}")
    session.execute(f"deliver echo c{node}>n{node}")
    while (state := session.world.nodes[f"n{node}"]).answer is earlier:  # a busy machine
        session.execute(f"fire n{node} Wake")
    return body_of(state.answer)["echo"]


def restart(session: Session, how: str = "") -> None:
    session.execute("crash n0")
    session.execute(f"recover n0 {how}")


@BOTH_TIMES
def test_files_belong_to_one_node_and_outlast_its_restarts(real_time: bool) -> None:
    session = opened(echo_program(KEEPS_A_LOG), nodes=2, crashes=True, real_time=real_time)
    assert (append(session, "a"), append(session, "b", node=1)) == ("a", "b")
    restart(session)
    restart(session)
    assert append(session, "c") == "ac"
    assert not Path("log").exists()


def test_a_hidden_file_outlasts_a_restart_too() -> None:
    session = opened(echo_program(KEEPS_A_LOG.replace('"log"', '".log"')), nodes=1, crashes=True)
    append(session, "a")
    restart(session)
    assert append(session, "b") == "ab"


def test_amnesia_empties_the_directory() -> None:
    session = opened(echo_program(KEEPS_A_LOG), nodes=1, crashes=True)
    append(session, "a")
    restart(session, "amnesia")
    assert append(session, "b") == "b"


def test_a_branch_finds_the_files_of_its_own_past() -> None:
    session = opened(echo_program(KEEPS_A_LOG), nodes=1, crashes=True)
    for first in "ab":
        append(session, first)
        restart(session)
        assert append(session, "x") == f"{first}x"
        session.execute("undo 2")
        assert append(session, "y") == f"{first}y"
        session.execute("undo 6")


def test_a_copy_of_a_world_replays_the_earlier_lives() -> None:
    session = opened(echo_program(KEEPS_A_LOG), nodes=1, crashes=True)
    append(session, "a")
    restart(session)
    past = session.world.nodes["n0"].past
    assert pickle.loads(pickle.dumps(past)) is past
    reactions.stop_all()
    assert append(session, "b") == "ab"


@BOTH_TIMES
def test_a_node_that_has_exited_keeps_its_files(real_time: bool) -> None:
    session = opened(echo_program(KEEPS_A_LOG), nodes=1, crashes=True, real_time=real_time)
    session.execute("ask c0 echo echo=exit")
    session.execute("deliver *")
    while not violations(session):
        session.execute("fire n0 Wake")
    restart(session)
    assert append(session, "a") == "exita"


def test_without_files_a_restart_is_the_same_after_any_past() -> None:
    session = opened(echo_program(), "echo", "crash n0", "recover n0", "undo 2", nodes=1)
    append(session, "a")
    before = counts(session)
    restart(session)
    assert counts(session) == before


def test_a_directory_is_removed_with_its_process() -> None:
    session = opened(echo_program('body["echo"] = os.environ["PWD"]'), nodes=1)
    directory = Path(append(session, "a"))
    assert list(directory.iterdir()) == []
    reactions.stop_all()
    assert not directory.exists()


@pytest.mark.parametrize("path", ['"count"', 'tempfile.gettempdir() + "/count"'])
@pytest.mark.parametrize("runs", [["--steps=60"], ["--time=0", "--time-limit=2", "--rate=20"]])
def test_a_program_that_persists_its_state_passes(cli: Cli, path: str, runs: list[str]) -> None:
    echo_program(COUNTS_IN_A_FILE.format(path=path))
    ran = cli("fuzz", "node.py", "-wunique-ids", "--nodes=1", "--set=crashes=true", *runs)
    assert ran.status == 0 and "restart" in ran.out


@pytest.mark.parametrize(
    ("argument", "passed"),
    [
        ("a.json", "@/a.json"),
        ("./data/", "@/./data/"),
        ("--config=a.json", "--config=@/a.json"),
        ("b=a.json", "@/b=a.json"),
        *((each, each) for each in ("new.log", "--log=new.log", "", "--name=", "/", "x" * 5000)),
    ],
    ids=lambda text: text[:20],
)
def test_an_argument_that_names_a_file_becomes_absolute(argument: str, passed: str) -> None:
    Path("data").mkdir()
    Path("a.json").touch()
    Path("b=a.json").touch()
    assert anchor_argument(argument) == passed.replace("@", str(Path.cwd()))


def test_a_saved_run_keeps_its_arguments_as_they_were_typed(cli: Cli) -> None:
    Path("wrong.txt").write_text("wrong")
    echo_program('body["echo"] = open(sys.argv[1]).read()')
    assert cli("fuzz", "node.py", "-wecho", "--nodes=1", "--", "wrong.txt").status == 1
    saved = Path("node_failure.toml").read_text()
    assert "node.py -- wrong.txt" in saved and str(Path.cwd()) not in saved
    assert cli("play", "node_failure.toml").status == 0


def test_relative_interpreters_and_search_paths_work(monkeypatch: pytest.MonkeyPatch) -> None:
    Path("lib").mkdir()
    Path("lib/helper.py").write_text("TEXT = 'found'")
    monkeypatch.setenv("PYTHONPATH", "lib")
    monkeypatch.setenv("PLAYGROUND_PYTHON", os.path.relpath(sys.executable))
    session = opened(echo_program('import helper; body["echo"] = helper.TEXT'), nodes=1)
    assert append(session, "a") == "found"


def test_a_relative_interpreter_in_the_first_line_works() -> None:
    Path("shell").symlink_to("/bin/sh")
    launcher = Path("run").resolve()
    launcher.write_text(f"#!./shell\nexec '{sys.executable}' '{echo_program()}'\n")
    launcher.chmod(0o755)
    assert append(opened(launcher, nodes=1), "a") == "a"


def test_a_missing_file_is_explained() -> None:
    Path("config.json").touch()
    program = echo_program()
    program.write_text("open('config.json')")
    with pytest.raises(BadInput, match=r"\(node.py:1\) \(a node starts in an empty directory"):
        opened(program, nodes=1)
