"""Consistency checkers: pure functions from a history of client operations to a verdict.

    history       operations as intervals, and how to record them
    objects       sequential specifications
    linear        linearizability; `frontier` is its search, and `lookahead` prunes that
    registers     safe, regular and atomic registers
    orders        sequential consistency, FIFO consistency, one-copy serializability
    causality     weak causal consistency and session guarantees read by read, and convergence
    client_views  causal memory and session guarantees; `stale_reads` explains their violations
    guarantees    those that `lincheck` offers, by name

They are independent of protocols, worlds and files. Protocol properties use them on the histories
of simulated clients, and `playground lincheck` on histories recorded elsewhere.
"""
