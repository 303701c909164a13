"""Consistency checkers: pure functions from a history of client operations to a verdict.

    history     operations as intervals, and how to record them
    objects     sequential specifications
    linear      linearizability; `frontier` is its search, and `lookahead` prunes that
    registers   safe, regular and atomic registers
    orders      sequential consistency, FIFO consistency, one-copy serializability
    causality   causal consistency, session guarantees, convergence

They are independent of protocols, worlds and files. Protocol properties use them on the histories
of simulated clients, and `playground lincheck` on histories recorded elsewhere.
"""
