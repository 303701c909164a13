#!/usr/bin/env python3
"""Workload unique-ids.  An id is a timestamp from the service lin-tso."""

from maelstrom import Node

node = Node()


@node.on
def generate(body):
    return {"id": node.call("lin-tso", {"type": "ts"})["ts"]}


node.run()
