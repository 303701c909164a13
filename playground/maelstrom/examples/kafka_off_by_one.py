#!/usr/bin/env python3
"""Workload kafka, on one node.  Bug: a poll starts after the requested offset instead of at it."""

import threading
from collections import defaultdict

from maelstrom import Node

node = Node()
logs, committed = defaultdict(list), {}
lock = threading.Lock()


@node.on
def send(body):
    with lock:
        log = logs[body["key"]]
        log.append([len(log), body["msg"]])
        return {"offset": len(log) - 1}


@node.on
def poll(body):
    return {"msgs": {key: logs[key][at + 1 :] for key, at in body["offsets"].items()}}


@node.on
def commit_offsets(body):
    committed.update(body["offsets"])


@node.on
def list_committed_offsets(body):
    return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}


node.run()
