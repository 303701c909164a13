#!/usr/bin/env python3
"""Workload g-set, with asyncio.  Every node sends its whole set to the others twice a second."""

import asyncio
import json
import sys

elements = set()


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


async def replicate(me, everyone):
    while True:
        await asyncio.sleep(0.5)
        for peer in everyone:
            if peer != me and elements:
                send(me, peer, {"type": "merge", "elements": sorted(elements)})


async def main():
    stdin = asyncio.StreamReader(limit=2**24)
    protocol = asyncio.StreamReaderProtocol(stdin)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
    tasks = []
    async for line in stdin:
        request = json.loads(line)
        body, reply = request["body"], {}
        match body["type"]:
            case "init":
                tasks.append(asyncio.create_task(replicate(body["node_id"], body["node_ids"])))
            case "add":
                elements.add(body["element"])
            case "read":
                reply["value"] = sorted(elements)
            case "merge":
                elements.update(body["elements"])
                continue
        reply |= {"type": f"{body['type']}_ok", "in_reply_to": body["msg_id"]}
        send(request["dest"], request["src"], reply)


asyncio.run(main())
