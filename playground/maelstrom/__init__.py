"""Runs unmodified Maelstrom programs as nodes.

A node's state is the history of its inputs (`history`), and its process (`process`) is only a cache
of that history.  A shim inside the process (`shims`) makes time and randomness repeatable.
`definition` combines nodes, clients, services and a workload into an ordinary protocol.
"""
