"""Everything that a user can do on the screen, once: keys, footer, palette and help come from here.

An action is carried out by the method `action_<id>` of the screen that it belongs to.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Literal

from textual.binding import Binding

from playground.tui.keys.keynames import printed
from playground.values import Record, replace

Group = Literal[
    "message", "node", "link", "run", "script", "search", "time", "session", "view", "menu"
]

GROUPS: dict[Group, str] = {
    "script": "The script",
    "message": "The highlighted message",
    "node": "Nodes",
    "link": "Links",
    "run": "Running",
    "search": "Searching",
    "time": "Time",
    "session": "Session",
    "view": "Screen",
    "menu": "Menu",
}


class UserAction(Record):
    """keys: separated by commas; footer: the larger, the sooner it is shown (0: never)."""

    id: str
    keys: str
    label: str
    help: str
    group: Group
    footer: int = 0

    @property
    def name(self) -> str:
        """By which it is known to the config file."""
        return f"{self.group}.{self.label.replace(' ', '_')}"

    @property
    def pressed(self) -> str:
        """Its keys, which may be the user's own."""
        return REMAPPED.get(self.name, self.keys)

    @property
    def key(self) -> str:
        """The first key, as it is printed on a keyboard."""
        return printed(self.pressed.split(",")[0])


REMAPPED: dict[str, str] = {}
"""The keys that the user has chosen, by the names of actions; set once, as the app begins."""


PLAY: tuple[UserAction, ...] = (
    UserAction(
        "next", "space", "next", "The script goes on, or answers its question; without one, as s.",
        "script", 90,
    ),
    UserAction("return", "B", "to script", "Back to where you left the script.", "script"),
    UserAction("app.following", "N", "next one", "What follows in a course.", "script", 3),
    UserAction("deliver", "enter", "deliver", "It arrives.", "message", 100),
    UserAction("drop", "x", "drop", "It is lost.", "message", 70),
    UserAction("duplicate", "d", "duplicate", "One more copy of it is under way.", "message", 40),
    UserAction("hold", "h", "hold", "Schedules pass over it; again: let go.", "message", 20),
    UserAction("filter", "slash", "filter", "Show only the messages that match.", "message", 11),
    UserAction("mark", "asterisk", "mark", "Then x, d, h and enter act on all marked.", "message"),
    UserAction("mark_all", "A", "mark all", "Mark all that are shown; again: none.", "message"),
    UserAction("fold", "G", "fold", "Show only the oldest of each kind, and a count.", "message"),
    UserAction("whole_queue", "escape", "show all", "No filter, fold or marks.", "message"),
    UserAction("edit", "e", "edit", "Change what it says.", "message", 35),
    UserAction("forge", "f", "forge", "Make up a message that nobody sent.", "message", 60),
    UserAction("replay", "y", "replay", "Send a message of the past once more.", "message", 5),
    UserAction("ask", "a", "ask", "Give a node an input.", "node", 45),
    UserAction("fire", "t", "timer", "Let a timer fire.", "node", 30),
    UserAction("crash", "c", "crash", "At once, or in the middle of a step.", "node", 55),
    UserAction("recover", "v", "recover", "It comes back, with its disk or without.", "node", 15),
    UserAction("corrupt", "C", "corrupt", "Be a traitor: tell each node something else.", "node"),
    UserAction("cut", "p", "partition", "Cut links: two sides, or one direction.", "link", 50),
    UserAction("heal", "P", "heal", "Mend all links, or one.", "link", 10),
    UserAction("step", "s", "step", "One step of the fair schedule: oldest first.", "run", 42),
    UserAction("run", "r", "run", "Step after step; again, or space: pause.", "run", 38),
    UserAction("until", "R", "until", "Run until a condition holds.", "run", 7),
    UserAction("faster", "plus,greater_than_sign", "faster", "Run at a higher speed.", "run"),
    UserAction("slower", "minus,less_than_sign", "slower", "Run at a lower speed.", "run"),
    UserAction("tick", "i", "tick", "End the round, in models with rounds.", "run"),
    UserAction("advance", "n", "advance", "Let time pass, in models with clocks.", "run"),
    UserAction("clock", "K", "clock", "Set a clock wrong, or right again.", "run"),
    UserAction("random", "z", "random", "Random steps from a seed.", "run"),
    UserAction("finish", "F", "finish", "Heal, and run fairly to the end.", "run", 8),
    UserAction("search", "S", "search", "Search what can go wrong from here; again: stop.",
               "search", 36),
    UserAction("show", "I", "interesting", "Go straight to something worth seeing.", "search", 13),
    UserAction("undo", "u,ctrl+z", "undo", "Back one step.", "time", 80),
    UserAction("undo_all", "U,backspace", "undo all", "Back before the last command.", "time"),
    UserAction("redo", "ctrl+r,ctrl+y", "redo", "Forward again one step.", "time", 25),
    UserAction("goto", "g", "go to", "To a step or a bookmark.", "time"),
    UserAction("bookmark", "b", "bookmark", "Give this moment a name.", "time"),
    UserAction("history", "T", "history", "Branches and bookmarks, to go to.", "time", 4),
    UserAction("changed", "D", "difference", "What changed between two moments.", "time"),
    UserAction("command", "colon", "command", "Type it: deliver m3, undo 10 ...", "session", 65),
    UserAction("copy", "Y", "copy", "Message, step, node or log, to the clipboard.", "session", 3),
    UserAction("save", "w,ctrl+s", "save", "Save as a scenario that ends here.", "session", 28),
    UserAction("properties", "o", "verdicts", "Properties, costs, what is outside.", "view", 12),
    UserAction("panel('nodes')", "1", "nodes", "To the nodes.", "view"),
    UserAction("panel('queue')", "2", "queue", "To the messages in flight.", "view"),
    UserAction("panel('diagram')", "3", "diagram", "To the space-time diagram.", "view"),
    UserAction("panel('story')", "4", "story", "To the narration.", "view"),
    UserAction("picture", "5", "picture", "To what a lecturer would draw.", "view", 7),
    UserAction("maximise", "M", "maximise", "One pane alone; again, or esc: all.", "view", 1),
    UserAction("jump", "ctrl+o", "jump", "A letter over each pane leads there.", "view", 2),
    UserAction("along(-1)", "left_square_bracket", "sent by", "To where an arrow begins.", "view"),
    UserAction("along(1)", "right_square_bracket", "arrives", "To where an arrow ends.", "view"),
    UserAction("zoom(1)", "left_parenthesis", "zoom out", "Show many steps in one row.", "view"),
    UserAction("zoom(-1)", "right_parenthesis", "zoom in", "Show fewer steps in one row.", "view"),
    UserAction(
        "landmark(-1)", "left_curly_bracket", "mark before", "The last crash, cut, bookmark ...",
        "view",
    ),
    UserAction(
        "landmark(1)", "right_curly_bracket", "next mark", "The next crash, cut, bookmark ...",
        "view",
    ),
    UserAction("clocks", "V", "clocks", "Vector clocks in the diagram.", "view"),
    UserAction("lecture", "L", "lecture", "Large, for an audience: ? lists its keys.", "view", 9),
    UserAction("log", "l", "log", "The log of commands, or the diagram again.", "view", 6),
    UserAction("help", "question_mark,f1", "help", "What all the keys do.", "view", 98),
    UserAction("app.command_palette", "ctrl+p", "palette", "Find any action.", "view", 48),
    UserAction("menu", "m", "menu", "Choose another protocol.", "session", 18),
    UserAction("quit", "q,ctrl+q", "quit", "Leave; --resume goes on from here.", "session", 44),
)  # fmt: skip

MENU: tuple[UserAction, ...] = (
    UserAction("open", "enter", "open", "Play what is highlighted.", "menu", 90),
    UserAction("move(-1)", "up", "up", "The line above.", "menu"),
    UserAction("move(1)", "down", "down", "The line below.", "menu"),
    UserAction("move(-10)", "pageup", "page up", "Ten lines up.", "menu"),
    UserAction("move(10)", "pagedown", "page down", "Ten lines down.", "menu"),
    UserAction("family(1)", "right,tab", "next family", "Show the next family alone.", "menu", 50),
    UserAction("family(-1)", "left,shift+tab", "family before", "Show that one alone.", "menu"),
    UserAction("read(1)", "ctrl+down", "read on", "The next page about it.", "menu", 35),
    UserAction("read(-1)", "ctrl+up", "read back", "The page before.", "menu"),
    UserAction("clear", "escape", "clear", "Show everything again; then go back.", "menu", 30),
    UserAction("help", "f1", "help", "What the keys do.", "menu", 40),
    UserAction("quit", "ctrl+q", "quit", "Leave.", "menu", 60),
)


LECTURE: tuple[UserAction, ...] = (
    UserAction(
        "forward", "space,pagedown,right,enter", "forward", "The answer, or what comes next.",
        "script",
    ),
    UserAction("back", "pageup,left,backspace", "back", "To the step before.", "script"),
    UserAction("app.following", "N", "next one", "What follows in a course.", "script"),
    # Many presenter remotes send b for this: the one letter that means something else in PLAY.
    UserAction("blank", "full_stop,b", "blank", "Blank the screen; again to go on.", "view"),
    UserAction("picture", "M", "picture", "What you would draw, alone; again: all.", "view"),
    UserAction("nodes", "tab", "panes", "Show the panes of the nodes, or hide them.", "view"),
    UserAction("large", "Z", "letters", "Large, or the terminal's own.", "view"),
    UserAction("copy", "Y", "copy", "Copy what is told to the clipboard.", "view"),
    UserAction("properties", "o", "verdicts", "Properties, costs, what is outside.", "view"),
    UserAction("sideways(-1)", "ctrl+left,shift+left", "nodes left", "In the diagram.", "view"),
    UserAction("sideways(1)", "ctrl+right,shift+right", "nodes right", "The same.", "view"),
    UserAction("notes", "H", "notes", "Notes for the lecturer.", "view"),
    UserAction("auto", "r", "auto", "Go on automatically; again to stop.", "run"),
    UserAction("pace(1)", "plus", "faster", "Go on sooner.", "run"),
    UserAction("pace(-1)", "minus", "slower", "Wait longer.", "run"),
    *(
        UserAction(f"vote({n})", str(n), f"vote {n}", "One more vote for this choice.", "script")
        for n in range(1, 7)
    ),
    UserAction("votes", "number_sign", "votes", "Type how many are for each choice.", "script"),
    UserAction("leave", "escape,L", "leave", "Back to all the panes.", "view"),
    UserAction("app.command_palette", "ctrl+p", "palette", "Find any action, or a theme.", "view"),
    UserAction("help", "question_mark,f1", "help", "What all the keys do.", "view"),
    UserAction("quit", "ctrl+q", "quit", "Leave; --resume goes on from here.", "session"),
)  # fmt: skip


COMPARE: tuple[UserAction, ...] = (
    UserAction("next", "space,pagedown", "next", "The script goes on, in all lanes.", "script", 90),
    UserAction("back", "u,pageup,backspace,ctrl+z", "undo", "Back, in all lanes.", "time", 80),
    UserAction("app.following", "N", "next one", "What follows in a course.", "script", 3),
    UserAction("step", "s", "step", "One step of the fair schedule in each.", "run", 40),
    UserAction("finish", "F", "finish", "Heal all, and run fairly to the end.", "run", 35),
    UserAction(
        "command", "colon", "command", "Type a line, with $words, for all lanes.", "session",
        60,
    ),
    UserAction("lane(1)", "right,tab", "next lane", "Choose the lane to the right.", "view", 50),
    UserAction("lane(-1)", "left,shift+tab", "lane before", "Choose the one to the left.", "view"),
    *(
        UserAction(f"choose({n})", str(n), f"lane {n}", "Choose this lane.", "view")
        for n in range(1, 7)
    ),
    UserAction("scroll(-1)", "up", "up", "The chosen lane, or the narration.", "view"),
    UserAction("scroll(1)", "down", "down", "The same, down.", "view"),
    UserAction("sideways(-1)", "ctrl+left,shift+left", "nodes left", "In its diagram.", "view"),
    UserAction("sideways(1)", "ctrl+right,shift+right", "nodes right", "The same.", "view"),
    UserAction("told", "M", "narration", "Show it alone; again: the lanes, too.", "view", 46),
    UserAction("lecture", "L", "lecture", "Large, for an audience: ? lists its keys.", "view", 9),
    UserAction("copy", "Y", "copy", "Copy what is told to the clipboard.", "view"),
    UserAction("open", "enter", "open lane", "Play this lane alone from here.", "session", 70),
    UserAction("app.command_palette", "ctrl+p", "palette", "Find any action, or a theme.", "view"),
    UserAction("help", "question_mark,f1", "help", "What all the keys do.", "view", 75),
    UserAction("menu", "m", "menu", "Choose something else.", "session", 30),
    UserAction("quit", "q,ctrl+q", "quit", "Leave.", "session", 44),
)  # fmt: skip


COURSE: tuple[UserAction, ...] = (
    UserAction("forward", "space,pagedown,right,enter", "go on", "What comes next.", "script", 90),
    UserAction("back", "pageup,left,backspace", "back", "To what came before.", "script", 80),
    UserAction("move(-1)", "up", "up", "The line above.", "view"),
    UserAction("move(1)", "down", "down", "The line below.", "view"),
    UserAction("app.lecture", "L", "as lecture", "Open the parts large, for an audience.", "view",
               60),
    UserAction("menu", "m,escape", "menu", "To all parts of the course, then to the menu.",
               "session", 70),
    UserAction("app.command_palette", "ctrl+p", "palette", "Find any action, or a theme.", "view"),
    UserAction("help", "question_mark,f1", "help", "What all the keys do.", "view", 75),
    UserAction("quit", "q,ctrl+q", "quit", "Leave.", "session", 44),
)  # fmt: skip


def suited(timing: str, scripted: bool, liars: bool = False) -> list[UserAction]:
    """The actions of the play screen, with what this model and this session need most in front:
    the end of a round, the passing of time, and traitors, where the theory knows them."""
    wanted = {"rounds": "tick", "timed": "advance"}.get(timing)
    found = []
    for action in PLAY:
        if action.id == wanted:
            action = replace(action, footer=65)
        elif action.id == "corrupt" and liars:
            action = replace(action, footer=68, label="traitor")
        elif action.id == "next" and not scripted:
            action = replace(action, label="step")
        found.append(action)
    return found


def bindings(actions: Iterable[UserAction], priority: bool = False) -> list[Binding]:
    """What Textual needs to know of the keys; each has an id, so that it can be remapped."""
    return [
        Binding(
            a.keys,
            a.id,
            a.label,
            show=False,
            id=a.name,
            priority=priority,
        )
        for a in actions
    ]


def key_of(id: str, among: Iterable[UserAction] = PLAY) -> str:
    """The key of an action, which may be the user's own."""
    return next(a.key for a in among if a.id == id)


def named(word: str) -> UserAction | None:
    """The play action that a typed word means: its id or its label."""
    for action in PLAY:
        if word.lower() in (action.id, action.label):
            return action
    return None
