"""At the end of a run, a program gets the 10 seconds that Maelstrom gives it, and no more."""

from pathlib import Path

import pytest

from tests.maelstrom.programs import opened, violations
from tests.maelstrom.runtimes import GO, NODE, RUBY

# Each keeps a set, and sends it to the other of two nodes every PERIOD milliseconds.
SOURCES = {
    "node.py": """
import json, sys, threading, time
seen = set()
def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
def gossip():
    while True:
        time.sleep(PERIOD / 1000)
        send("n1" if me == "n0" else "n0", type="gossip", value=list(seen))
threading.Thread(target=gossip).start()
for line in sys.stdin:
    got = json.loads(line)
    me, body = got["dest"], got["body"]
    seen.update([body["element"]] if "element" in body else body.get("value", []))
    more = {"value": list(seen)} if body["type"] == "read" else {}
    if "msg_id" in body:
        send(got["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
""",
    "node.js": """
let me, seen = [];
const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
setInterval(() => send(me === 'n0' ? 'n1' : 'n0', { type: 'gossip', value: seen }), PERIOD);
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  me = dest;
  seen = [...new Set(seen.concat(body.element ?? body.value ?? []))];
  const more = body.type === 'read' ? { value: seen } : {};
  if (body.msg_id) send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...more });
});
""",
    "node.rb": """
require 'json'
$stdout.sync = true
seen = []
def post(dest, body) = puts(JSON.generate(src: $me, dest: dest, body: body))
Thread.new do
  loop do
    sleep PERIOD / 1000.0
    post($me == 'n0' ? 'n1' : 'n0', { type: 'gossip', value: seen })
  end
end
while (line = $stdin.gets)
  got = JSON.parse(line)
  $me, body = got['dest'], got['body']
  seen |= Array(body['element'] || body['value'])
  more = body['type'] == 'read' ? { value: seen } : {}
  reply = { type: "#{body['type']}_ok", in_reply_to: body['msg_id'], **more }
  post(got['src'], reply) if body['msg_id']
end
""",
    "node.go": """package main
import ("encoding/json"; "os"; "time")
type object = map[string]any
var me string
var seen = []any{}
func send(dest string, body object) {
    json.NewEncoder(os.Stdout).Encode(object{"src": me, "dest": dest, "body": body})
}
func main() {
    go func() {
        for range time.Tick(PERIOD * time.Millisecond) {
            if me == "n0" { send("n1", object{"type": "gossip", "value": seen}) }
        }
    }()
    for input := json.NewDecoder(os.Stdin); ; {
        var got struct { Src, Dest string; Body object }
        if input.Decode(&got) != nil { return }
        me = got.Dest
        reply := object{"type": got.Body["type"].(string) + "_ok"}
        reply["in_reply_to"] = got.Body["msg_id"]
        switch got.Body["type"] {
        case "gossip": seen = got.Body["value"].([]any); continue
        case "add": seen = append(seen, got.Body["element"])
        case "read": reply["value"] = seen
        }
        send(got.Src, reply)
    }
}
""",
}


@pytest.mark.parametrize("period", [100, 1_000, 3_000, 5_000, 6_000, 8_000, 9_000, 11_000])
@pytest.mark.parametrize(
    "file",
    [
        "node.py",
        pytest.param("node.js", marks=NODE),
        pytest.param("node.rb", marks=RUBY),
        pytest.param("node.go", marks=GO),
    ],
)
def test_gossip_converges_if_its_period_is_within_the_recovery_time(file, period):
    program = Path(file).resolve()
    program.write_text(SOURCES[file].replace("PERIOD", str(period)))
    session = opened(program, "g-set", "ask c0 add element=1", "finish", nodes=2)
    assert [*violations(session)] == (["converged"] if period > 10_000 else [])


def test_a_run_that_was_saved_with_version_2_keeps_its_ending():
    program = Path("node.py").resolve()
    program.write_text(SOURCES["node.py"].replace("PERIOD", "8000"))
    session = opened(program, "g-set", "ask c0 add element=1", "finish", nodes=2, shims=2)
    assert [*violations(session)] == ["converged"]
