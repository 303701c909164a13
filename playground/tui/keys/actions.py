"""Everything that a user can do on the screen, once: keys, footer, palette and help come from here.

An action is carried out by the method `action_<id>` of the screen that it belongs to.
"""

from __future__ import annotations

from collections.abc import Iterable

from textual.binding import Binding

from playground.tui import host
from playground.tui.keys.keynames import printed
from playground.values import Record, replace

GROUPS: dict[str, str] = {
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
    """An action and its default keys.

    name: `group.action`, as config files write it.  It never changes; the label may.
    keys: separated by commas.
    footer: its priority in the footer (0: never shown).
    yields: a config file may give its keys to another action.  Set this whenever an action is
        added to a screen, since existing files may already use those keys.
    """

    name: str
    id: str
    keys: str
    label: str
    help: str
    footer: int = 0
    yields: bool = False

    @property
    def group(self) -> str:
        return self.name.partition(".")[0]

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
    UserAction("script.next", "next", "space", "next",
               "The script goes on, or answers its question; without one, as s.", 90),
    UserAction("script.to_script", "return", "B", "to script",
               "Back to where you left the script."),
    UserAction("script.next_one", "app.following", "N", "next one", "What follows in a course.", 3),
    UserAction("message.deliver", "deliver", "enter", "deliver", "It arrives.", 100),
    UserAction("message.drop", "drop", "x", "drop", "It is lost.", 85),
    UserAction("message.duplicate", "duplicate", "d", "duplicate",
               "One more copy of it is under way.", 84),
    UserAction("message.hold", "hold", "h", "hold", "Schedules pass over it; again: let go.", 20),
    UserAction("message.filter", "filter", "slash", "filter",
               "Show only the messages that match.", 11),
    UserAction("message.mark", "mark", "asterisk", "mark",
               "Then x, d, h and enter act on all marked."),
    UserAction("message.mark_all", "mark_all", "A", "mark all",
               "Mark all that are shown; again: none."),
    UserAction("message.fold", "fold", "G", "fold",
               "Show only the oldest of each kind, and a count."),
    UserAction("message.show_all", "whole_queue", "escape", "show all",
               "No filter, fold or marks."),
    UserAction("message.edit", "edit", "e", "edit", "Change what it says.", 35),
    UserAction("message.forge", "forge", "f", "forge", "Make up a message that nobody sent.", 66),
    UserAction("message.replay", "replay", "y", "replay",
               "Send a message of the past once more.", 5),
    UserAction("node.ask", "ask", "a", "ask", "Give a node an input.", 45),
    UserAction("node.timer", "fire", "t", "timer", "Let a timer fire.", 30),
    UserAction("node.crash", "crash", "c", "crash", "At once, or in the middle of a step.", 55),
    UserAction("node.recover", "recover", "v", "recover",
               "It comes back, with its disk or without.", 15),
    UserAction("node.corrupt", "corrupt", "C", "corrupt",
               "Be a traitor: tell each node something else."),
    UserAction("link.partition", "cut", "p", "partition",
               "Cut links: two sides, or one direction.", 50),
    UserAction("link.heal", "heal", "P", "heal", "Mend all links, or one.", 10),
    UserAction("run.step", "step", "s", "step", "One step of the fair schedule: oldest first.", 42),
    UserAction("run.run", "run", "r", "run", "Run like a real cluster; again: pause.", 38),
    UserAction("run.until", "until", "R", "until", "Run until a condition holds.", 7),
    UserAction("run.faster", "faster", "plus,greater_than_sign", "faster",
               "Run at a higher speed."),
    UserAction("run.slower", "slower", "minus,less_than_sign", "slower", "Run at a lower speed."),
    UserAction("run.tick", "tick", "i", "tick", "End the round, in models with rounds."),
    UserAction("run.advance", "advance", "n", "advance", "Let time pass, in models with clocks."),
    UserAction("run.clock", "clock", "K", "clock", "Set a clock wrong, or right again."),
    UserAction("run.random", "random", "z", "random", "Random steps from a seed."),
    UserAction("run.finish", "finish", "F", "finish", "Heal, and run fairly to the end.", 8),
    UserAction("search.search", "search", "S", "search",
               "Search what can go wrong from here; again: stop.", 36),
    UserAction("search.interesting", "show", "I", "interesting",
               "Go straight to something worth seeing.", 13),
    UserAction("time.undo", "undo", "u,ctrl+z", "undo", "Back one step.", 80),
    UserAction("time.undo_all", "undo_all", "U,backspace", "undo all",
               "Back before the last command."),
    UserAction("time.redo", "redo", "ctrl+r,ctrl+y", "redo", "Forward again one step.", 25),
    UserAction("time.go_to", "goto", "g", "go to", "To a step or a bookmark."),
    UserAction("time.bookmark", "bookmark", "b", "bookmark", "Give this moment a name."),
    UserAction("time.history", "history", "T", "history", "Branches and bookmarks, to go to.", 4),
    UserAction("time.difference", "changed", "D", "difference",
               "What changed between two moments."),
    UserAction("session.command", "command", "colon", "command",
               "Type it: deliver m3, undo 10 ...", 65),
    UserAction("session.copy", "copy", "Y", "copy",
               "Message, step, node or log, to the clipboard.", 3),
    UserAction("session.save", "save", "w,ctrl+s", "save",
               "Save as a scenario that ends here.", 28),
    UserAction("session.setup", "setup", "O", "set-up",
               "Start again with other sizes, options or a known bug.", 19, yields=True),
    UserAction("session.reload", "reload", "E,f5", "reload",
               "Load the edited protocol and scenario, and replay the run.", 2, yields=True),
    UserAction("view.verdicts", "properties", "o", "verdicts",
               "Properties, costs, what is outside.", 12),
    UserAction("view.nodes", "panel('nodes')", "1", "nodes", "To the nodes."),
    UserAction("view.queue", "panel('queue')", "2", "queue", "To the messages in flight."),
    UserAction("view.diagram", "panel('diagram')", "3", "diagram", "To the space-time diagram."),
    UserAction("view.story", "panel('story')", "4", "story", "To the narration."),
    UserAction("view.picture", "picture", "5", "picture", "To what a lecturer would draw.", 7),
    UserAction("view.cluster", "panel('cluster')", "6", "cluster",
               "To the roles, partitions and client requests.", yields=True),
    UserAction("view.maximise", "maximise", "M", "maximise",
               "One pane alone; again, or esc: all.", 1),
    UserAction("view.jump", "jump", "ctrl+o", "jump", "A letter over each pane leads there.", 2),
    UserAction("view.sent_by", "along(-1)", "left_square_bracket", "sent by",
               "To where an arrow begins."),
    UserAction("view.arrives", "along(1)", "right_square_bracket", "arrives",
               "To where an arrow ends."),
    UserAction("view.zoom_out", "zoom(1)", "left_parenthesis", "zoom out",
               "Show many steps in one row."),
    UserAction("view.zoom_in", "zoom(-1)", "right_parenthesis", "zoom in",
               "Show fewer steps in one row."),
    UserAction("view.mark_before", "landmark(-1)", "left_curly_bracket", "mark before",
               "The last crash, cut, bookmark ..."),
    UserAction("view.next_mark", "landmark(1)", "right_curly_bracket", "next mark",
               "The next crash, cut, bookmark ..."),
    UserAction("view.code", "code", "X", "code",
               "The full code trace of the selected step or message.", yields=True),
    UserAction("view.clocks", "clocks", "V", "clocks", "Vector clocks in the diagram."),
    UserAction("view.lecture", "lecture", "L", "lecture",
               "Large, for an audience: ? lists its keys.", 9),
    UserAction("view.log", "log", "l", "log", "The log of commands, or the diagram again.", 6),
    UserAction("view.help", "help", "question_mark,f1", "help", "What all the keys do.", 98),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette", "Find any action.", 48),
    UserAction("session.menu", "menu", "m", "menu", "Choose another protocol.", 18),
    UserAction("session.quit", "quit", "q,ctrl+q", "quit",
               "Leave; --resume goes on from here.", 44),
)  # fmt: skip

MENU: tuple[UserAction, ...] = (
    UserAction("menu.open", "open", "enter", "open", "Play what is highlighted.", 90),
    UserAction(
        "menu.setup",
        "setup",
        "ctrl+o",
        "set-up",
        "Play its protocol with other sizes, options or a known bug.",
        70,
        yields=True,
    ),
    UserAction("menu.up", "move(-1)", "up", "up", "The line above."),
    UserAction("menu.down", "move(1)", "down", "down", "The line below."),
    UserAction("menu.page_up", "move(-10)", "pageup", "page up", "Ten lines up."),
    UserAction("menu.page_down", "move(10)", "pagedown", "page down", "Ten lines down."),
    UserAction(
        "menu.next_family",
        "family(1)",
        "right,tab",
        "next family",
        "Show the next family alone.",
        50,
    ),
    UserAction(
        "menu.family_before",
        "family(-1)",
        "left,shift+tab",
        "family before",
        "Show that one alone.",
    ),
    UserAction("menu.read_on", "read(1)", "ctrl+down", "read on", "The next page about it.", 35),
    UserAction("menu.read_back", "read(-1)", "ctrl+up", "read back", "The page before."),
    UserAction(
        "menu.clear", "clear", "escape", "clear", "Show everything again; then go back.", 30
    ),
    UserAction("menu.help", "help", "f1", "help", "What the keys do.", 40),
    UserAction("menu.quit", "quit", "ctrl+q", "quit", "Leave.", 60),
)


LECTURE: tuple[UserAction, ...] = (
    UserAction("script.forward", "forward", "space,pagedown,right,enter", "forward",
               "The answer, or what comes next."),
    UserAction("script.back", "back", "pageup,left,backspace", "back", "To the step before."),
    UserAction("script.next_one", "app.following", "N", "next one", "What follows in a course."),
    # Many presenter remotes send b for this: the one letter that means something else in PLAY.
    UserAction("view.blank", "blank", "full_stop,b", "blank", "Blank the screen; again to go on."),
    UserAction("view.picture", "picture", "M", "picture",
               "What you would draw, alone; again: all."),
    UserAction("view.cluster_alone", "cluster", "W", "cluster",
               "Fill the screen with the cluster view; again: all panes.", yields=True),
    UserAction("view.panes", "nodes", "tab", "panes", "Show the panes of the nodes, or hide them."),
    UserAction("view.letters", "large", "Z", "letters", "Large, or the terminal's own."),
    UserAction("view.copy", "copy", "Y", "copy", "Copy what is told to the clipboard."),
    UserAction("view.verdicts", "properties", "o", "verdicts",
               "Properties, costs, what is outside."),
    UserAction("view.nodes_left", "sideways(-1)", "ctrl+left,shift+left", "nodes left",
               "In the diagram."),
    UserAction("view.nodes_right", "sideways(1)", "ctrl+right,shift+right", "nodes right",
               "The same."),
    UserAction("view.notes", "notes", "H", "notes", "Notes for the lecturer."),
    UserAction("run.auto", "auto", "r", "auto",
               "Go on automatically, or run off the script; again to stop."),
    UserAction("run.faster", "pace(1)", "plus", "faster", "Go on sooner."),
    UserAction("run.slower", "pace(-1)", "minus", "slower", "Wait longer."),
    *(
        UserAction(f"script.vote_{n}", f"vote({n})", str(n), f"vote {n}",
                   "One more vote for this choice.")
        for n in range(1, 7)
    ),
    UserAction("script.votes", "votes", "number_sign", "votes",
               "Type how many are for each choice."),
    UserAction("view.leave", "leave", "escape,L", "leave", "Back to all the panes."),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "What all the keys do."),
    UserAction("session.quit", "quit", "ctrl+q", "quit", "Leave; --resume goes on from here."),
)  # fmt: skip


COMPARE: tuple[UserAction, ...] = (
    UserAction("script.next", "next", "space,pagedown", "next",
               "The script goes on, in all lanes.", 90),
    UserAction("time.undo", "back", "u,pageup,backspace,ctrl+z", "undo", "Back, in all lanes.", 80),
    UserAction("script.to_script", "return", "B", "to script",
               "Back to where you left the script.", yields=True),
    UserAction("script.next_one", "app.following", "N", "next one", "What follows in a course.", 3),
    UserAction("run.step", "step", "s", "step", "One step of the fair schedule in each.", 40),
    UserAction("run.finish", "finish", "F", "finish", "Heal all, and run fairly to the end.", 35),
    UserAction("session.command", "command", "colon", "command",
               "Type a line, with $words, for all lanes.", 60),
    UserAction("view.next_lane", "lane(1)", "right,tab", "next lane",
               "Choose the lane to the right.", 50),
    UserAction("view.lane_before", "lane(-1)", "left,shift+tab", "lane before",
               "Choose the one to the left."),
    *(
        UserAction(f"view.lane_{n}", f"choose({n})", str(n), f"lane {n}", "Choose this lane.")
        for n in range(1, 7)
    ),
    UserAction("view.up", "scroll(-1)", "up", "up", "The chosen lane, or the narration."),
    UserAction("view.down", "scroll(1)", "down", "down", "The same, down."),
    UserAction("view.nodes_left", "sideways(-1)", "ctrl+left,shift+left", "nodes left",
               "In its diagram."),
    UserAction("view.nodes_right", "sideways(1)", "ctrl+right,shift+right", "nodes right",
               "The same."),
    UserAction("view.narration", "told", "M", "narration",
               "Show it alone; again: the lanes, too.", 46),
    UserAction("view.lecture", "lecture", "L", "lecture",
               "Large, for an audience: ? lists its keys.", 9),
    UserAction("view.copy", "copy", "Y", "copy", "Copy what is told to the clipboard."),
    UserAction("session.open_lane", "open", "enter", "open lane",
               "Play this lane alone from here.", 70),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "What all the keys do.", 75),
    UserAction("session.menu", "menu", "m", "menu", "Choose something else.", 30),
    UserAction("session.quit", "quit", "q,ctrl+q", "quit", "Leave.", 44),
)  # fmt: skip


COURSE: tuple[UserAction, ...] = (
    UserAction("script.go_on", "forward", "space,pagedown,right,enter", "go on",
               "What comes next.", 90),
    UserAction("script.back", "back", "pageup,left,backspace", "back", "To what came before.", 80),
    UserAction("view.up", "move(-1)", "up", "up", "The line above."),
    UserAction("view.down", "move(1)", "down", "down", "The line below."),
    UserAction("view.as_lecture", "app.lecture", "L", "as lecture",
               "Open the parts large, for an audience.", 60),
    UserAction("session.menu", "menu", "m,escape", "menu",
               "To all parts of the course, then to the menu.", 70),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "What all the keys do.", 75),
    UserAction("session.quit", "quit", "q,ctrl+q", "quit", "Leave.", 44),
)  # fmt: skip


def suited(timing: str, scripted: bool, liars: bool = False) -> list[UserAction]:
    """The actions of the play screen, with what this model and this session need most in front:
    the end of a round, the passing of time, and traitors, where the theory knows them."""
    wanted = {"rounds": "tick", "timed": "advance"}.get(timing)
    found = []
    for action in PLAY:
        if action.id == wanted:
            action = replace(action, footer=82)
        elif action.id == "corrupt" and liars:
            action = replace(action, footer=81 if scripted else 68, label="traitor")
        elif action.id == "next" and not scripted:
            action = replace(action, label="step")
        elif action.id == "run" and not scripted:
            action = replace(action, footer=83)
        found.append(action)
    return found


def offered(actions: Iterable[UserAction]) -> list[UserAction]:
    """Leave out the actions that can't work where the app runs."""
    return [action for action in actions if action.id not in host.current.hidden]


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
    for action in offered(PLAY):
        if word.lower() in (action.id, action.label):
            return action
    return None
