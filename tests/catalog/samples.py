"""A scenario file that several tests read."""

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
