"""The space-time diagram of a run: a lifeline for each node, with time going right.

No part of it knows a protocol. `record` turns the run into events and messages, whose `parts`
`wording` puts into words. Each figure then shows a stretch of the run, which `summary` describes. `traffic`
decides which of its messages stand out. `event_captions` and `message_captions` rank what the
figure could say, and `layout` keeps as much of that as fits, trying `positions` for the events.
`drawing` shows the result, with its `lifelines`, `arrows`, `cuts` and `attempts`; `clearance` keeps
arrows off the events that they pass, and `placement` finds room for the labels. `pages` puts these
together with the `cards` and names at the `ends` of the lifelines, and shows the `cast` before the
first event.
"""
