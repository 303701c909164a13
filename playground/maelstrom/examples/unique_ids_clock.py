#!/usr/bin/env python3
"""Workload unique-ids.  Bug: an id is the time in milliseconds, which two nodes can share."""

import time

from maelstrom import Node

node = Node()


@node.on
def generate(body):
    return {"id": time.time_ns() // 1_000_000}


node.run()
