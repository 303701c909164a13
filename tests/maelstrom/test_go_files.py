"""A Go program is never blamed for what WASI and its shim lack."""

import shutil
from pathlib import Path

import pytest

from playground.maelstrom import go
from playground.testing import fuzz, load
from playground.text.errors import BadInput
from tests.maelstrom.programs import opened, violations
from tests.maelstrom.runtimes import GO

pytestmark = GO

STOPPED = {
    "seek": "file.Seek(0, 0)",
    "pread": "file.ReadAt(make([]byte, 1), 0)",
    "pwrite": 'file.WriteAt([]byte("a"), 0)',
    "read": "file.Read(make([]byte, 1))",
    "reopen": 'os.ReadFile("own")',
    "recreate": 'f, _ := os.OpenFile("own", os.O_CREATE, 0o600); f.Read(make([]byte, 1))',
    "lock": 'os.OpenFile("own", os.O_CREATE|os.O_EXCL, 0o600)',
    "fstat": "file.Stat()",
    "stat": 'os.Stat("own")',
    "rename": 'os.Rename("own", "other")',
    "truncate": "file.Truncate(0)",
    "readdir": 'os.Mkdir("new", 0o700); os.ReadDir("new")',
    "existing": 'os.Open("/bin/sh")',
    "dial": 'net.Dial("unix", "missing")',
    "pipe": "os.Pipe()",
    "child": 'exec.Command("true").Run()',
}

COVERED = {
    "log": 'os.MkdirAll("logs/a", 0o700); os.Stat("logs/a"); file.Sync(); file.Close()',
    "missing": 'os.Open("missing"); os.Stat("missing")',
    "empty": 'f, _ := os.Create("empty"); f.Read(make([]byte, 1))',
    "stdin": "os.Stdin.Stat(); os.Stdin.Seek(0, 1)",
    "folder": "if _, err := os.Getwd(); err != nil { panic(err) }",
    "zone": 'time.LoadLocation("Europe/Paris")',
    "listen": 'net.Listen("unix", "socket")',
}

OPENS_OR_CREATES = 'os.ReadFile("own"); file, _ := os.Create("own")'

SOURCE = """package main
import ("encoding/json"; "net"; "os"; "os/exec"; "time")
func main() {
    file, _ := os.Create("own")
    file.WriteString("text\\n")
    for input := json.NewDecoder(os.Stdin); ; {
        var request struct { Src string; Body map[string]any }
        if input.Decode(&request) != nil { return }
        body := request.Body
        switch body["echo"] {
        CASES
        }
        body["type"] = body["type"].(string) + "_ok"
        body["in_reply_to"] = body["msg_id"]
        reply := map[string]any{"src": "n0", "dest": request.Src, "body": body}
        json.NewEncoder(os.Stdout).Encode(reply)
    }
}
"""


@pytest.fixture
def program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """An echo server that makes the calls named by the text, and ignores their errors."""
    monkeypatch.setenv("CGO_ENABLED", "0")  # a native build of `net` would need a C compiler
    cases = (f'case "{name}": {calls}' for name, calls in (STOPPED | COVERED).items())
    path = tmp_path / "main.go"
    path.write_text(SOURCE.replace("CASES", "\n".join(cases)))
    return path


def test_only_a_call_that_would_get_a_wrong_result_stops_the_node(program: Path) -> None:
    session = opened(program, nodes=1)
    for name in STOPPED | COVERED:
        session.execute(f"ask c0 echo echo={name}")
        session.execute("deliver *")
        assert ("try --set real_time=true" in str(violations(session))) == (name in STOPPED), name
        assert name in STOPPED or not violations(session)
        session.execute("undo 2")


def test_a_file_of_the_previous_life_is_not_reported_as_missing(program: Path) -> None:
    source = program.read_text().replace('file, _ := os.Create("own")', OPENS_OR_CREATES)
    program.write_text(source)
    session = opened(program, nodes=1, crashes=True)
    assert not violations(session)
    session.execute("crash n0")
    session.execute("recover n0")
    assert "does not cover files" in violations(session)["well_behaved"]


def test_it_is_fuzzed_in_real_time(program: Path) -> None:
    protocol = load(f"node:echo:{program}")
    result = fuzz(protocol, steps=12, asks=["c0 echo echo=seek"], setup={"nodes": 1}).check()
    assert result.notes[0] == "It ran in real time, because virtual time does not cover files."


def test_a_module_is_refused_with_the_remedy(program: Path) -> None:
    module = shutil.copy(go.build(program, "go"), program.with_suffix(".wasm"))
    with pytest.raises(BadInput, match=r"main\.wasm uses files.*name its source code"):
        fuzz(load(f"node:echo:{module}"), steps=12, asks=["c0 echo echo=seek"], setup={"nodes": 1})
