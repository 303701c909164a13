#!/usr/bin/env python3
"""Workloads g-counter and pn-counter, as a CRDT: each node has a versioned subtotal."""

import threading

from maelstrom import Node

node = Node()
subtotals = {}  # node id: [version, sum of its deltas]
lock = threading.Lock()


@node.on
def add(body):
    with lock:
        version, total = subtotals.get(node.id, [0, 0])
        subtotals[node.id] = [version + 1, total + body["delta"]]


@node.on
def merge(body):
    with lock:
        for owner, theirs in body["subtotals"].items():
            subtotals[owner] = max(theirs, subtotals.get(owner, theirs))


@node.on
def read(body):
    with lock:
        return {"value": sum(total for _, total in subtotals.values())}


@node.every(1)
def replicate():
    with lock:
        for peer in node.peers if subtotals else []:
            node.send(peer, {"type": "merge", "subtotals": subtotals})


node.run()
