#!/usr/bin/env python3
"""Workload g-counter, on seq-kv.  Bug: seq-kv may answer a read from the past."""

from maelstrom import Node

node = Node()


@node.on
def add(body):
    node.update("seq-kv", "sum", 0, lambda total: total + body["delta"])


@node.on
def read(body):
    return {"value": node.read("seq-kv", "sum", 0)}


node.run()
