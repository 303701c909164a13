"""Turns a scenario, a comparison or a course into lecture material, or a run into a single figure.

`frames` plays a script and takes `snapshots` of each narrated step. `deck` makes one list of
pages from them (see `page`), and `shots` chooses each page's figure: the `diagram`, the protocol's
`pictures` or the `stage`. The modules named `lane_*` do the same for a comparison.

Three writers share that list: `folder` (with `compose` and `svg`), `markdown` and `powerpoint`.
They never see a script, so a new format needs no knowledge of runs. `whole_run` makes the single
figure. The screen has its own diagram, which scrolls, whereas a slide lays out all steps at once.
"""
