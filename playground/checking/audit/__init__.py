"""Tests the assumptions on which a verdict about a user's protocol rests.

Each guard watches what the code does, and not how it is spelt. Only `reopened_goals` refuses
a file.

Besides what no run executes, the guards miss:

- state that has its last value before the search begins, as after a scenario's steps, or that is in
  a `ContextVar`, inside a library or at the far end of a very large table;
- a property of which only one clause can never be false, or that looks for a value which short runs
  lack;
- an unused function whose name occurs elsewhere or may be computed;
- a message that only some of its receivers ignore.
"""
