"""The ids of the screen's actions, as a type, so that mypy rejects a misspelt one.

An id is an action in Textual's notation: "zoom(1)" calls `action_zoom(1)` of the screen or a part
of it. The prefixes "app." and "focused." address the app and the focused pane instead.
`actions.py` gives each id its keys, and the name by which config files refer to it.
"""

from typing import Literal

VoteId = Literal["vote(1)", "vote(2)", "vote(3)", "vote(4)", "vote(5)", "vote(6)"]

LaneId = Literal["choose(1)", "choose(2)", "choose(3)", "choose(4)", "choose(5)", "choose(6)"]

PaneActionId = Literal["focused.travel", "focused.use", "focused.page(1)", "focused.page(-1)"]
"""What `enter` does in the diagram and on a node, and the page keys in a list. The panes bind
these, so a config file can't remap them.
"""

ActionId = Literal[
    # The play screen, in the order of its table. Other screens share some of these.
    "next", "wave", "return", "app.following",
    "deliver", "drop", "duplicate", "hold", "filter", "mark", "mark_all", "fold",
    "edit", "forge", "replay",
    "ask", "fire", "crash", "recover", "corrupt", "cut", "heal",
    "step", "run", "until", "faster", "slower", "tick", "advance", "clock", "random", "finish",
    "search", "show", "why",
    "undo", "undo_all", "redo", "goto", "bookmark", "history", "changed",
    "command", "copy", "save", "narrate", "setup", "again", "reload",
    "properties", "rules", "details", "whole_queue",
    "panel('nodes')", "panel('queue')", "panel('diagram')", "panel('story')", "picture",
    "panel('cluster')", "maximise", "jump",
    "along(-1)", "along(1)", "zoom(1)", "zoom(-1)", "landmark(-1)", "landmark(1)",
    "code", "clocks", "lecture", "log", "help", "app.command_palette", "menu", "quit",
    PaneActionId,
    # The menu
    "open", "move(-1)", "move(1)", "move(-10)", "move(10)", "family(1)", "family(-1)",
    "read(1)", "read(-1)", "clear",
    # A lecture
    "forward", "back", "blank", "cluster", "nodes", "sideways(-1)", "sideways(1)",
    "notes", "auto", "pace(1)", "pace(-1)", VoteId, "votes", "leave",
    # A comparison
    "lane(1)", "lane(-1)", LaneId, "scroll(-1)", "scroll(1)", "narration", "write", "read",
    # A course
    "app.lecture",
]  # fmt: skip
