"""The model checker: exhaustive search, proofs and random walks over worlds.

It needs no session, so it also runs on the workers of a cluster. `driver` is the entry point, and
docs/search_engine.md describes the design. `checking.search` starts it from a session.
"""
