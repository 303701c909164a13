"""The space-time diagram of a run: a lifeline for each node, with time going right.

No part of it knows a protocol. A figure is made in these passes, which `pages` puts together:

1. Once for a run, `record` turns its steps into `events` and messages, as `step_looks` says.
   `parts` and `fields` rank what these could show, and `wording` puts that into words.
2. `paging` gives each figure some of the steps, which `summary` describes. `recall` adds a little
   of their past.
3. `traffic` groups the figure's messages into `bundles`, and decides which stand out.
4. `event_captions` and `message_captions` list and rank all `captions` that the figure could have.
5. `layout` keeps as many of these as fit, trying `positions` for the events.
6. `drawing` shows the result, with its `lifelines`, `arrows`, `cuts`, `rings` and `attempts`.
   `clearance` keeps arrows off the events that they pass, and `placement` gives each label one of
   its `spots`. The labels of `outputs` are tied to their events.
7. The `ends` of the lifelines get names and `cards`, with the `card_rows` that fit.

Before the first event, `cast` shows the nodes in place of a diagram.
"""
