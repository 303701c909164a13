#!/usr/bin/env python3
"""Workload broadcast.  Bug: it sends a value to its neighbours, but they do not forward it."""

from maelstrom import Node

node = Node()
seen, neighbours = set(), []


@node.on
def topology(body):
    neighbours[:] = body["topology"][node.id]


@node.on
def broadcast(body):
    gossip(body)
    for neighbour in neighbours:
        node.send(neighbour, {"type": "gossip", "message": body["message"]})


@node.on
def gossip(body):
    seen.add(body["message"])


@node.on
def read(body):
    return {"messages": sorted(seen)}


node.run()
