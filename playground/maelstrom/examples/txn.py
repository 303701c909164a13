#!/usr/bin/env python3
"""Workload txn-rw-register.  The database is one value in lin-kv, so it is strict serializable."""

from maelstrom import Node

node = Node()


def execute(database, operations):
    database, done = dict(database), []
    for f, key, value in operations:
        if f == "w":
            database[str(key)] = value
        done.append([f, key, database.get(str(key))])
    return database, done


@node.on
def txn(body):
    before = node.update("lin-kv", "database", {}, lambda old: execute(old, body["txn"])[0])
    return {"txn": execute(before, body["txn"])[1]}


node.run()
