"""Each runtime has virtual time and seeded randomness; other executables run in real time."""

import sys
from pathlib import Path
from typing import Any

import pytest

from playground.protocol.display import pane_of
from playground.session.session import Session
from playground.testing import fuzz, load
from playground.text.errors import BadInput
from tests.maelstrom.programs import EXAMPLES, echo_program, opened, violations
from tests.maelstrom.runtimes import GO, NODE, RUBY

# Each program answers its first request an hour later, with the time and random values.
PROBES = {
    "threads.py": """
import datetime, json, queue, random, sys, threading, time, uuid
from concurrent.futures import ThreadPoolExecutor
def answer(request, **body):
    body.update(type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"])
    print(json.dumps({"src": "n0", "dest": request["src"], "body": body}), flush=True)
def later(request):
    time.sleep(1200)
    threading.Event().wait(1200)
    done = queue.SimpleQueue()
    threading.Timer(1200, done.put, [1]).start()
    done.get()
    drawn = [random.random(), random.Random().random(), str(uuid.uuid4()), list({"a", "b", "c"})]
    answer(request, id=[int(datetime.datetime.now().timestamp()), *drawn])
answer(json.loads(input()))
pool = ThreadPoolExecutor()
for line in sys.stdin:
    pool.submit(later, json.loads(line))
""",
    "async.py": """
import asyncio, json, os, secrets, sys, time
async def serve(wait):
    request = json.loads(await asyncio.to_thread(sys.stdin.readline))
    await asyncio.sleep(wait)
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    body["id"] = [int(time.time()), secrets.token_hex(), os.getpid()]
    print(json.dumps({"src": "n0", "dest": request["src"], "body": body}), flush=True)
async def main():
    await serve(0)
    while True:
        await serve(3600)
asyncio.run(main())
""",
    "probe.mjs": """
import { randomUUID } from 'crypto';
import { createInterface } from 'readline';
import { setTimeout as sleep } from 'timers/promises';
for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line);
  if (body.type !== 'init') await sleep(3600e3);
  const id = [Math.floor(new Date() / 1000), Math.random(), randomUUID()];
  const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, id };
  console.log(JSON.stringify({ src: 'n0', dest: src, body: reply }));
}
""",
    "probe.rb": """
require "json"
require "securerandom"
while (line = gets)
  Thread.new(JSON.parse(line)) do |request|
    type, msg_id = request["body"].values_at("type", "msg_id")
    sleep 3600 if type != "init"
    id = [Time.now.to_i, rand, SecureRandom.uuid]
    body = { type: type + "_ok", in_reply_to: msg_id, id: id }
    puts JSON.generate(src: "n0", dest: request["src"], body: body)
  end
end
""",
    "probe.go": """
package main
import ("encoding/json"; "log"; "math/rand"; "os"; "time")
func main() {
    file, err := os.Create("/tmp/node.log")
    if err != nil { panic(err) }
    log.SetOutput(file)
    for input := json.NewDecoder(os.Stdin); ; {
        var request struct { Src string; Body map[string]any }
        input.Decode(&request)
        kind := request.Body["type"].(string)
        if kind != "init" { time.Sleep(time.Hour) }
        log.Print(kind)
        id := []any{time.Now().Unix(), rand.Int31()}
        for key := range map[int]int{1: 0, 2: 0, 3: 0, 4: 0} { id = append(id, key) }
        type object = map[string]any
        body := object{"type": kind + "_ok", "in_reply_to": request.Body["msg_id"], "id": id}
        json.NewEncoder(os.Stdout).Encode(object{"src": "n0", "dest": request.Src, "body": body})
    }
}
""",
}


def result(session: Session) -> Any:
    return session.state.requests[-1].reply.result


@pytest.mark.parametrize(
    "name",
    [
        "threads.py",
        "async.py",
        pytest.param("probe.mjs", marks=NODE),
        pytest.param("probe.rb", marks=RUBY),
        pytest.param("probe.go", marks=GO),
    ],
)
def test_time_is_virtual_and_randomness_depends_on_the_seed(name: str) -> None:
    Path(name).write_text(PROBES[name])

    def generated(seed: int) -> Any:
        lines = "ask c0 generate", "deliver *", "run fifo 5"
        session = opened(Path(name).resolve(), "unique-ids", *lines, nodes=1, seed=seed)
        assert session.protocol.module.program.uncovered_wait == ""
        return result(session)

    first = generated(0)
    assert first[0] == 1_700_003_600
    assert first == generated(0) != generated(1)


@pytest.mark.parametrize("steps", [25, pytest.param(600, marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    ("program", "workload"),
    [
        pytest.param("broadcast.js", "broadcast", marks=NODE),
        pytest.param("g_set.rb", "g-set", marks=RUBY),
        pytest.param("broadcast.go", "broadcast", marks=GO),
    ],
)
def test_an_example_in_another_language_passes(program: str, workload: str, steps: int) -> None:
    fuzz(load(f"node:{workload}:{EXAMPLES / program}"), steps=steps, setup={"nodes": 2}).check()


@pytest.mark.parametrize(
    ("name", "toolchain"), [("a.js", "Node.js"), ("a.rb", "Ruby"), ("a.go", "Go")]
)
def test_a_missing_toolchain_is_named(
    name: str, toolchain: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", "")
    Path(name).touch()
    with pytest.raises(BadInput, match=f"{name} needs {toolchain}, but `.*` is not on the PATH"):
        opened(Path(name).resolve())


@pytest.mark.parametrize("source", [pytest.param("package main\nfunc main() { x }", marks=GO)])
def test_a_compiler_error_is_shown(source: str) -> None:
    Path("main.go").write_text(source)
    with pytest.raises(BadInput, match=r"main\.go:2.*undefined: x"):
        opened(Path("main.go").resolve())


def test_any_other_executable_runs_in_real_time_and_only_forward() -> None:
    wrapper = Path("run").resolve()
    wrapper.write_text(f"#!/bin/sh\nexec '{sys.executable}' '{echo_program()}'\n")
    wrapper.chmod(0o755)
    session = opened(wrapper, "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert (result(session), violations(session)) == ("ping", {})
    assert pane_of(session.world.nodes["n0"]).status == "real time, forward only"
    end = session.state.step
    for line in ("goto 3", "ask c0 echo echo=2"):
        session.execute(line)
    with pytest.raises(BadInput, match="runs in real time, so n0 cannot branch off"):
        session.execute("deliver echo c0>n0 echo=2")
    for line in (f"goto b1.{end}", "ask c0 echo echo=3", "finish"):
        session.execute(line)
    assert session.state.requests[-2].reply.result == 3


@pytest.mark.parametrize("shebang", ["/usr/bin/python3 -u", "/usr/bin/env -S python3 -Bu"])
def test_python_with_u_in_its_shebang_need_not_flush(shebang: str) -> None:
    program = echo_program()
    program.write_text(f"#!{shebang}\n" + program.read_text().replace(", flush=True", ""))
    session = opened(program, "echo", "ask c0 echo echo=hi", "finish", nodes=1)
    assert violations(session) == {}
