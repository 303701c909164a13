"""Searches and fuzzing in other processes: on this machine, or on the workers of a Dask cluster.

Each worker runs whole tasks, such as a search with one choice of traitors or a range of random
walks, in a child process that lasts for one command. If a worker is lost, another repeats its task.

    distribute  splits a request into searches and merges their results
    job         serialises a search
    worker      runs it
    connection  hands out tasks, and notices workers that are lost, silent or different
    schedulers  reaches the workers
    relay       runs in a Dask worker, and passes messages to and from its child
    runner      is that child
    sources     compares its code with the client's
    data_files  compares the files that its protocol reads
"""
