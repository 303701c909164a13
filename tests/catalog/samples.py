"""A scenario file and a helper that several tests use."""

from playground.catalog.introductions import find_introduced

DUEL = """\
title    = "A duel"
protocol = "consensus/paxos"
seeds    = ["A:411"]

[setup]
proposers = 2
acceptors = 3

[model]
links = ["lossy"]
crashes = 1

[[step]]
say = "p1 asks."
do  = ["ask p1 Propose value=A", "deliver Prepare p1>*"]
[step.expect]
"p1.n" = "(1, p1)"
in_flight = { Promise = 3 }

[[step]]
ask = { question = "Who wins?", choices = ["A", "B"], answer = "A" }

[end]
agreement = "holds"
outside = []
"""


def list_introductions(course):
    """Return the part of a course, counted from 0, that introduces each protocol."""
    scripted = (place for place in course.places if place.script)
    pairs = [
        (name, each.number) for each in scripted for name in find_introduced(each.script, each)
    ]
    assert len(dict(pairs)) == len(pairs), "a protocol is introduced twice"
    return dict(pairs)
