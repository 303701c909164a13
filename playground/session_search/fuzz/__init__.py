"""Fuzzing from the present state of a session.  The random runs are in `search.sampling`.

workload  derives inputs from the workload and the roles
planning  derives the rest of the plan from the protocol
finding   shrinks a failure and confirms it in the session
liveness  runs the live schedule after the faults, and proves dead ends
batches   runs batches here, on other cores or on a cluster
campaign  `fuzz()`
programs  the same for a Maelstrom program
result    what it returns, as text and as JSON
screen    the same for the search form
"""
