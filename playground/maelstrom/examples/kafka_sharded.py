#!/usr/bin/env python3
"""Workload kafka.  Each log lives in the memory of one node, and the others forward requests."""

import threading
import zlib
from collections import defaultdict

from maelstrom import Node

node = Node()
logs, committed = defaultdict(list), {}
lock = threading.Lock()


def ask_owner(key, **request):
    owner = node.ids[zlib.crc32(key.encode()) % len(node.ids)]
    request |= {"type": "execute", "key": key}
    return (execute(request) if owner == node.id else node.call(owner, request))["result"]


@node.on
def execute(body):
    with lock:
        key, log = body["key"], logs[body["key"]]
        if "append" in body:
            log.append([len(log), body["append"]])
            return {"result": len(log) - 1}
        if "start" in body:
            return {"result": log[body["start"] :]}
        committed[key] = max(committed.get(key, 0), body.get("commit", 0))
        return {"result": committed[key]}


@node.on
def send(body):
    return {"offset": ask_owner(body["key"], append=body["msg"])}


@node.on
def poll(body):
    return {"msgs": {key: ask_owner(key, start=at) for key, at in body["offsets"].items()}}


@node.on
def commit_offsets(body):
    for key, offset in body["offsets"].items():
        ask_owner(key, commit=offset)


@node.on
def list_committed_offsets(body):
    return {"offsets": {key: ask_owner(key) for key in body["keys"]}}


node.run()
