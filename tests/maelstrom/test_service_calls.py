"""A program is not blamed for what Maelstrom's services never do, or for handling it well."""

import shutil
from pathlib import Path

import pytest

from playground.testing import fuzz, load
from tests.maelstrom.programs import EXAMPLES, opened, violations

CALLS_DURING_INIT = """
def init(body):
    node.id, node.ids = body["node_id"], body["node_ids"]
    for step in range(40):  # more deliveries than a burst of the fuzzer has
        node.call("lin-kv", {"type": "write", "key": node.id, "value": step})

node.on(init)
node.on(lambda body: {"echo": body["echo"]}, "echo")
"""

EXITS_AFTER_A_TIMEOUT = """
@node.on
def echo(body):
    try:
        for step in range(40):
            node.call("lin-kv", {"type": "write", "key": node.id, "value": step})
    except RpcError:
        os._exit(1)
    return {"echo": body["echo"]}
"""

REFUSES_STALE_READS = """
@node.on
def add(body):
    node.update("seq-kv", "sum", 0, lambda total: total + body["delta"])

@node.on
def read(body):
    total = node.read("seq-kv", "sum", 0)
    node.call("seq-kv", {"type": "write", "key": node.id, "value": str(os.urandom(8))})
    if total != node.read("seq-kv", "sum", 0):
        raise RpcError(11)
    return {"value": total}
"""

NEVER_SWAPS = """
data = {}
node.on(lambda body: data.update({body["key"]: body["value"]}), "write")

@node.on
def read(body):
    if body["key"] not in data:
        raise RpcError(20)
    return {"value": data[body["key"]]}

@node.on
def cas(body):
    raise RpcError(22)
"""


def write_program(handlers):
    shutil.copy(EXAMPLES / "maelstrom.py", ".")
    path = Path("node.py").resolve()
    head = "import os\nfrom maelstrom import Node, RpcError\nnode = Node()"
    path.write_text(f"{head}\n{handlers}\nnode.run()\n")
    return path


@pytest.mark.parametrize(
    "handlers", [CALLS_DURING_INIT, EXITS_AFTER_A_TIMEOUT], ids=["init", "echo"]
)
def test_the_fuzzer_lets_no_call_of_a_service_time_out(handlers):
    protocol = load(f"node:echo:{write_program(handlers)}")
    assert fuzz(protocol, steps=500, setup={"nodes": 2}).check().checks["echoed"]


def test_a_final_read_that_is_refused_after_a_stale_answer_is_repeated():
    program = write_program(REFUSES_STALE_READS)
    session = opened(program, "g-counter", "ask c0 add delta=1", "finish", nodes=2)
    replies = [type(request.reply).__name__ for request in session.state.requests]
    assert replies[:3] == ["Ok", "Failed", "Ok"] and violations(session) == {}


def test_a_timed_run_repeats_such_a_read_too(cli):
    write_program(REFUSES_STALE_READS)
    options = "--node-count=2", "--concurrency=1", "--time=0", "--time-limit=3"
    assert cli("fuzz", "--bin=node.py", "-wg-counter", *options).status == 0


def test_a_store_that_refuses_every_cas_fails(cli):
    write_program(NEVER_SWAPS)
    ran = cli("fuzz", "--bin=node.py", "--node-count=1", "--time=0", "--time-limit=4", "--rate=60")
    assert ran.status == 1 and "cas requests succeeded" in ran.out
