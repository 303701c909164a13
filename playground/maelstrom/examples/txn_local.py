#!/usr/bin/env python3
"""Workload txn-rw-register.  Each node commits locally and replicates afterwards.

That is enough for txn-rw-register/read-committed, but it is not serializable.
"""

import threading

from maelstrom import Node

node = Node()
database = {}
lock = threading.Lock()


@node.on
def txn(body):
    done = []
    with lock:
        for f, key, value in body["txn"]:
            if f == "w":
                database[key] = value
            done.append([f, key, database.get(key)])
    if writes := [[key, value] for f, key, value in done if f == "w"]:
        for peer in node.peers:
            node.send(peer, {"type": "replicate", "writes": writes})
    return {"txn": done}


@node.on
def replicate(body):
    with lock:
        database.update(body["writes"])


node.run()
