#!/usr/bin/env python3
"""Workload broadcast.  It floods the topology: correct, but slow and wasteful on a large grid."""

import threading

from maelstrom import Node, RpcError

node = Node()
seen, neighbours = set(), []
lock = threading.Lock()


@node.on
def topology(body):
    neighbours[:] = body["topology"][node.id]


@node.on
def broadcast(body):
    with lock:
        if body["message"] in seen:
            return
        seen.add(body["message"])
    for neighbour in neighbours:
        threading.Thread(target=send_until_acknowledged, args=[neighbour, body["message"]]).start()


def send_until_acknowledged(neighbour, message):
    while True:
        try:
            return node.call(neighbour, {"type": "broadcast", "message": message})
        except RpcError:
            continue


@node.on
def read(body):
    return {"messages": sorted(seen)}


node.run()
