"""The space-time diagram of a run: a lifeline for each node, with time going right.

No part of it knows a protocol. `record` turns the run into events and messages, and `wording`
chooses their labels. `layout` gives each event one position for all slides, and divides the run
into pages, with `summary` where it is dense. `drawing` shows a page, with its `lifelines`, `arrows`
and `cards`, and `placement` finds room for its labels.
"""
