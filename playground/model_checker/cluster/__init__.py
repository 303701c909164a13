"""Distributed search with Dask, which needs the `cluster` extra.

Each worker runs a complete search, for a subset of the properties or a range of random walks,
independently of the others. If a worker is lost, another one repeats its search.

    distribute  splits a request into searches and merges their results
    connection  connects to a cluster and collects results
    job         serialises a search for a worker
    worker      runs on the worker
"""
