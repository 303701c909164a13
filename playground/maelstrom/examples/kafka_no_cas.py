#!/usr/bin/env python3
"""Workload kafka.  Bug: it appends by a read and a write, so concurrent sends share an offset."""

from maelstrom import Node

node = Node()


@node.on
def send(body):
    key = f"log {body['key']}"
    log = node.read("lin-kv", key, [])
    node.call("lin-kv", {"type": "write", "key": key, "value": [*log, body["msg"]]})
    return {"offset": len(log)}


@node.on
def poll(body):
    logs = {key: node.read("lin-kv", f"log {key}", []) for key in body["offsets"]}
    return {"msgs": {key: [*enumerate(log)][body["offsets"][key] :] for key, log in logs.items()}}


@node.on
def commit_offsets(body):
    for key, offset in body["offsets"].items():
        node.update("lin-kv", f"committed {key}", 0, lambda old, new=offset: max(old, new))


@node.on
def list_committed_offsets(body):
    return {"offsets": {key: node.read("lin-kv", f"committed {key}", 0) for key in body["keys"]}}


node.run()
