"""Turns a scenario, a comparison or a course into 16:9 slides, or a run into a single figure.

`frames` plays a script and takes `snapshots` of each narrated step. `layout` places those on
slides, with `prose` for the text, and with the `diagram`, other `figures` or the `lane_overview`
above it. `deck` adds title slides, `why_slides` and the conclusion. `whole_run` makes the single
figure. `svg` renders either, and `folder` writes the slides.
"""
