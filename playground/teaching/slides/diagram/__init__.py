"""The space-time diagram of a run: a lifeline for each node, with time going right.

No part of it knows a protocol. `record` turns the run into events and messages, and `wording` puts
them into words. Each figure then shows a stretch of the run, which `summary` describes. `captions`
ranks what the figure could say, and `layout` keeps as much of that as fits, trying `positions` for
the events. `drawing` shows the result, with its `lifelines`, `arrows` and `cards`, and `placement`
finds room for its labels.
"""
