"""Describes a run by its faults, and by the reasons that its protocol states, if it states any.

    requests        what came of each request
    losses          where a request's command was lost
    timeline        the faults and their repairs, and the reasons that are quoted between them
    aftermath       the step that shows what became of a fault
    turning_points  the new leader, the first timeouts, and the result at a node that a fault hit
    quotes          collects the reasons of some steps, and chooses among them
    forecast        what the nodes would do next, and what they would still wait for
    contrast        what a replay without the faults would give
    report          puts these together

Each row quotes one node's own sentence, or states what the run has recorded. Nothing is merged,
since two nodes may say the same for different causes.
"""
