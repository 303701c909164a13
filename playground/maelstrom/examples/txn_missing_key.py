#!/usr/bin/env python3
"""Workload txn-rw-register, on one node.  Bug: a read of a new key fails instead of giving null."""

import threading

from maelstrom import KEY_DOES_NOT_EXIST, Node, RpcError

node = Node()
database = {}
lock = threading.Lock()


@node.on
def txn(body):
    with lock:
        draft, done = dict(database), []
        for f, key, value in body["txn"]:
            if f == "w":
                draft[key] = value
            elif key not in draft:
                raise RpcError(KEY_DOES_NOT_EXIST)
            done.append([f, key, draft[key]])
        database.update(draft)
    return {"txn": done}


node.run()
