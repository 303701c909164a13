"""Runs unmodified Maelstrom programs as nodes.

A node's state is the history of its inputs (`reactions`), and its process (`process`) is only a
cache of that history.  A shim inside the process (`shims`) makes time and randomness repeatable.
`definition` combines nodes, clients, services and a workload into an ordinary protocol.

A program with a shim runs in *virtual time*: its clock moves only when a step says so, and its runs
can be undone and replayed.  Any other runs in real time, and only forward.
"""
