#!/usr/bin/env python3
"""Workload lin-kv.  Bug: it reports a timeout as a definite failure, but the write may happen."""

import threading

from maelstrom import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, UNAVAILABLE, Node, RpcError

node = Node()
data = {}
lock = threading.Lock()


def execute(body):
    if node.id != node.ids[0]:
        try:
            return node.call(node.ids[0], body)
        except RpcError as error:
            raise RpcError(error.code or UNAVAILABLE) from None
    key = body["key"]
    with lock:
        if body["type"] != "write" and key not in data:
            raise RpcError(KEY_DOES_NOT_EXIST)
        if body["type"] == "read":
            return {"value": data[key]}
        if body["type"] == "cas" and data[key] != body["from"]:
            raise RpcError(PRECONDITION_FAILED)
        data[key] = body["to" if body["type"] == "cas" else "value"]
        return {}


for kind in ("read", "write", "cas"):
    node.on(execute, kind)

node.run()
