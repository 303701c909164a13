#!/usr/bin/env python3
"""Workload broadcast.  It repeats each value until every peer has acknowledged it."""

import threading

from maelstrom import Node, RpcError, log

node = Node()
seen = set()


@node.on
def topology(body):
    pass  # every node talks to every other


@node.on
def broadcast(body):
    gossip(body)
    for peer in node.peers:
        threading.Thread(target=send_until_acknowledged, args=[peer, body["message"]]).start()


def send_until_acknowledged(peer, message):
    while True:
        try:
            return node.call(peer, {"type": "gossip", "message": message})
        except RpcError:
            log("retries", message, "to", peer)


@node.on
def gossip(body):
    seen.add(body["message"])
    log("has", sorted(seen))


@node.on
def read(body):
    return {"messages": sorted(seen)}


node.run()
