"""Rust and Go projects are built outside their folder, and their errors say what to do."""

import re
from pathlib import Path

import pytest

from playground.cli.node import resolve_program
from playground.maelstrom.builds import choose_binary
from playground.testing import load
from playground.text.errors import BadInput
from tests.maelstrom.programs import opened, violations
from tests.maelstrom.runtimes import GO
from tests.systems import needs

RUST_NODE = """
fn main() {
    let mut lines = std::io::stdin().lines();
    lines.next();
    println!(r#"{{"src":"n0","dest":"c99","body":{{"type":"init_ok","in_reply_to":1}}}}"#);
    lines.next();
    panic!("no such row");
}
"""
GO_NODE = """package main
import ("bufio"; "fmt"; "os")
%s
func main() {
    input := bufio.NewScanner(os.Stdin)
    input.Scan()
    %s
    fmt.Println(`{"src":"n0","dest":"c99","body":{"type":"init_ok","in_reply_to":1}}`)
    for input.Scan() {}
}
"""


def write_project(files: dict[str, str]) -> Path:
    for name, text in files.items():
        Path("project", name).parent.mkdir(parents=True, exist_ok=True)
        Path("project", name).write_text(text)
    return Path("project").resolve()


@pytest.fixture
def workspace(monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CACHE_HOME", str(Path("cache").resolve()))
    return write_project(
        {
            "Cargo.toml": '[workspace]\nmembers = ["nodes"]\nresolver = "2"\n',
            "nodes/Cargo.toml": '[package]\nname = "nodes"\nversion = "0.1.0"\nedition = "2021"\n',
            "nodes/src/lib.rs": "",
            "nodes/src/bin/echo.rs": RUST_NODE,
            "nodes/src/bin/counter.rs": "fn main() { x; y; }",
        }
    )


@needs("cargo")
def test_cargo_builds_the_binary_for_the_workload_and_leaves_no_file(workspace: Path) -> None:
    before = sorted(workspace.rglob("*"))
    session = opened(workspace, "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert "no such row (nodes/src/bin/echo.rs:7)" in violations(session)["well_behaved"]
    assert sorted(workspace.rglob("*")) == before
    name, _ = resolve_program("project/Cargo.toml", "echo", None, [])
    assert name == "node:echo:project/nodes/src/bin/echo.rs"


@needs("cargo")
@pytest.mark.parametrize(
    ("path", "workload", "message"),
    [
        (".", "g-counter", r"counter\.rs:1:13: .*cannot find value `x`.*\(and 1 more error\)"),
        (".", "kafka", "2 programs, and none is named after kafka.*counter.rs, nodes/src/bin/echo"),
        ("nodes/src/lib.rs", "echo", "not the main file of a binary; name one of .*echo.rs"),
    ],
)
def test_a_cargo_project_that_cannot_run_says_why(
    workspace: Path, path: str, workload: str, message: str
) -> None:
    with pytest.raises(BadInput, match=message):
        opened(workspace / path, workload)


def test_editing_a_library_changes_the_hash_of_a_cargo_project(workspace: Path) -> None:
    before = load(f"node:echo:{workspace}").program_hash()
    (workspace / "nodes/src/lib.rs").write_text("pub fn f() {}")
    assert load(f"node:echo:{workspace}").program_hash() != before


@needs("rustc")
@pytest.mark.slow
def test_a_rust_file_needs_no_project() -> None:
    assert violations(opened(write_project({"a-b.rs": RUST_NODE}) / "a-b.rs", nodes=1)) == {}


@pytest.mark.parametrize(
    ("workload", "chosen"),
    [
        ("g-counter", "4_counter"),
        ("pn-counter", "pn-counter"),
        ("unique-ids", "uuid"),
        ("txn-rw-register/read-committed", "txn"),
    ],
)
def test_a_binary_is_chosen_by_the_words_of_its_name(workload: str, chosen: str) -> None:
    names = {Path("cmd", name): "" for name in ("4_counter", "pn-counter", "uuid", "txn", "echo")}
    assert choose_binary(Path(), names, workload).name == chosen


def test_a_go_module_has_a_program_for_each_main_function() -> None:
    mains = "cmd/echo/main.go", "more/kafka.go", "more/broadcast_1.go", "more/broadcast_2.go"
    write_project({"library.go": "package library"} | dict.fromkeys(mains, "func main() {}"))
    assert resolve_program("project", "echo", None, [])[0] == "node:echo:project/cmd/echo"
    assert resolve_program("project", "kafka", None, [])[0] == "node:kafka:project/more/kafka.go"
    with pytest.raises(BadInput, match=r"2 programs for broadcast; .*broadcast_1\.go, more/broad"):
        resolve_program("project", "broadcast", None, [])


@pytest.mark.parametrize(
    ("imports", "statement"),
    [
        pytest.param(
            'import "os/signal"',
            "c := make(chan os.Signal, 1); signal.Notify(c, os.Interrupt); signal.Stop(c)",
            marks=GO,
        ),
        pytest.param("", 'if os.Getenv("MODE") + os.Args[1] != "a b" { panic(0) }', marks=GO),
    ],
)
def test_go_may_use_signals_arguments_and_the_environment(
    imports: str, statement: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MODE", "a ")
    project = write_project({"main.go": GO_NODE % (imports, statement)})
    assert violations(opened(f"{project} -- b", nodes=1)) == {}


@pytest.mark.parametrize(
    ("imports", "statement", "version", "message"),
    [
        pytest.param(*case, marks=GO)
        for case in [
            ("", "", "1.99", "needs Go 1.99.*lower the version in go.mod"),
            ('import "C"', "", "1.21", r"\(it uses cgo\); use --set real_time"),
            ('import "syscall"', "syscall.Setsid()", "1.21", "for WASI.*Setsid.*real_time"),
        ]
    ],
)
def test_go_that_cannot_run_in_virtual_time_says_what_to_do(
    imports: str, statement: str, version: str, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GOTOOLCHAIN", "local")
    files = {"main.go": GO_NODE % (imports, statement), "go.mod": f"module a\ngo {version}\n"}
    with pytest.raises(BadInput, match=message):
        opened(write_project(files), nodes=1)


@pytest.mark.parametrize(
    ("imports", "call", "cause"),
    [
        pytest.param("", 'os.Readlink("b")', "readlink b", marks=GO),
        pytest.param('import "net"', 'net.Dial("unix", "b")', "dial unix", marks=GO),
    ],
)
def test_go_that_needs_files_or_the_network_starts_in_real_time_or_is_told_to(
    imports: str, call: str, cause: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CGO_ENABLED", "0")  # a native build of `net` would need a C compiler
    failing = f"_, e := {call}; panic(e)"
    project = write_project({"main.go": GO_NODE % (imports, failing)})
    with pytest.raises(BadInput, match=f"panic: {cause}.*: no such file or directory"):
        opened(project, nodes=1)  # the error of the real system, after the move to real time
    later = (GO_NODE % (imports, "")).replace("Scan() {}", f"Scan() {{ {failing} }}")
    session = opened(write_project({"main.go": later}), nodes=1)
    session.execute("ask c0 Echo echo=a")
    session.execute("deliver *")
    assert re.search("does not cover .*; try --set real_time=true", str(violations(session)))
