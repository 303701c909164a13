"""Safety proofs by over-approximation, for state spaces that are too large to enumerate.

A region holds a set of states for each node, and represents their Cartesian product. Regions cover
every reachable world and perhaps more, so they can prove a property but never refute it.
`docs/search_engine.md` has the argument.
"""
