"""Atomic commit: all sites of a transaction commit it, or none does.

two_phase_commit blocks when its coordinator fails, and tree_commit has a coordinator at each level.
three_phase_commit is non-blocking if timeouts detect crashes accurately. The others need only a
majority: consensus_commit runs consensus on the outcome, paxos_commit on each vote, and
spanner_style on both.
"""
