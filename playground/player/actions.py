"""The registry of user actions, from which key bindings, footers, palette and help are built.

An action's id is a Textual action: `crash` calls the method `action_crash` of its screen, and an id
may also have arguments or the prefix `app.`. See "Adding a key" in docs/architecture.md.
"""

from collections.abc import Iterable, Sequence
from enum import IntEnum
from typing import Literal, get_args

from playground.player import host
from playground.player.action_ids import ActionId, LaneId, VoteId
from playground.player.key_labels import format_key
from playground.values import Record

GROUPS: dict[str, str] = {
    "script": "The script",
    "message": "The selected message",
    "node": "Nodes",
    "link": "Links",
    "run": "Running",
    "search": "Searching",
    "time": "Time",
    "session": "Session",
    "view": "Screen",
    "menu": "Menu",
}

Upcoming = Literal["", "hint", "conclusion"]
"""What a script shows next, which is also the label of its key; "" for a step or an answer."""


class UserAction(Record):
    """An action and its default keys.

    name: `group.action`, as config files write it.  It never changes; the label may.
    id: what Textual runs, and how the code refers to the action.
    keys: separated by commas.
    footer: its priority in the footer (0: not shown). Only the order of these numbers matters.
    main: it is always among the screen's dozen keys (see `footer.py`).
    yields: a config file may give its keys to another action.  Set this whenever an action is
        added to a screen, since existing files may already use those keys.
    series: the common label of numbered actions, such as "vote", which share a row of the help.
    """

    name: str
    id: ActionId
    keys: str
    label: str
    help: str
    footer: int = 0
    main: bool = False
    yields: bool = False
    series: str = ""

    @property
    def group(self) -> str:
        return self.name.partition(".")[0]

    @property
    def pressed(self) -> str:
        """The action's keys, after any remapping by the user."""
        return REMAPPED_KEYS.get(self.name, self.keys)

    @property
    def key(self) -> str:
        """The first key, as it is printed on a keyboard."""
        return format_key(self.pressed.split(",")[0])


class KeyScope(IntEnum):
    """Where an action of the play screen is available. Each scope includes those before it.

    A lecture or a comparison borrows the actions in its scope, unless its own table has a row of
    the same name. The key of any other action says there that it is not available.
    """

    PLAY = 1
    LECTURE = 2
    COMPARISON = 3  # and its lecture


class PlayAction(UserAction, kw_only=True):
    """An action of the play screen.

    scope: where it is available. It has no default, so that no new action leaves this open.
    on_message: it acts on the selected or marked messages, which a lecture must show first.
    """

    scope: KeyScope
    on_message: bool = False


REMAPPED_KEYS: dict[str, str] = {}
"""The user's keys by action name. Set once at startup."""


RULES_ACTION = PlayAction("view.rules", "rules", "equals_sign", "rules",
                          "Show the protocol's rules.", 70, yields=True,
                          scope=KeyScope.COMPARISON)  # fmt: skip

PLAY_ACTIONS: tuple[PlayAction, ...] = (
    PlayAction("script.next", "next", "space", "next",
               "Continue the script, show an answer or a hint; else run one event.",
               95, scope=KeyScope.PLAY),
    PlayAction("script.wave", "wave", "comma", "wave",
               "Continue the script by one wave of messages.", yields=True,
               scope=KeyScope.COMPARISON),
    PlayAction("script.to_script", "return", "B", "to script",
               "Return to where you left the script.", 98, scope=KeyScope.COMPARISON),
    PlayAction("script.next_one", "app.following", "N", "next lesson",
               "Open the next part of the course.", 89, scope=KeyScope.COMPARISON),
    PlayAction("message.deliver", "deliver", "enter", "deliver", "Deliver the message.",
               94, main=True, scope=KeyScope.LECTURE, on_message=True),
    PlayAction("message.drop", "drop", "x", "drop", "Lose the message.",
               82, main=True, scope=KeyScope.COMPARISON, on_message=True),
    PlayAction("message.duplicate", "duplicate", "d", "duplicate",
               "Put a second copy of the message in flight.",
               79, main=True, scope=KeyScope.COMPARISON, on_message=True),
    PlayAction("message.hold", "hold", "h", "hold",
               "Make schedules skip the message, or release it.",
               scope=KeyScope.COMPARISON, on_message=True),
    PlayAction("message.filter", "filter", "slash", "filter", "Show only the messages that match.",
               scope=KeyScope.PLAY),
    PlayAction("message.mark", "mark", "asterisk", "mark",
               "Mark it; x, d, h and enter act on all marked.",
               scope=KeyScope.LECTURE, on_message=True),
    PlayAction("message.mark_all", "mark_all", "A", "mark all",
               "Mark or unmark all visible messages.", scope=KeyScope.LECTURE, on_message=True),
    PlayAction("message.fold", "fold", "G", "fold",
               "Show only the oldest of each kind, and a count.",
               scope=KeyScope.LECTURE, on_message=True),
    PlayAction("message.edit", "edit", "e", "edit", "Change the message's fields.",
               scope=KeyScope.COMPARISON, on_message=True),
    PlayAction("message.forge", "forge", "f", "forge", "Inject a forged message.",
               81, main=True, scope=KeyScope.COMPARISON),
    PlayAction("message.replay", "replay", "y", "replay", "Resend an earlier message.",
               scope=KeyScope.COMPARISON),
    PlayAction("node.ask", "ask", "a", "ask", "Submit a request to a node.",
               60, scope=KeyScope.COMPARISON),
    PlayAction("node.timer", "fire", "t", "timer", "Fire a timer.", 55, scope=KeyScope.COMPARISON),
    PlayAction("node.crash", "crash", "c", "crash",
               "Crash a node, now or in the middle of an event.", 50, scope=KeyScope.COMPARISON),
    PlayAction("node.recover", "recover", "v", "recover",
               "Restart a node, with or without its disk.", 91, scope=KeyScope.COMPARISON),
    PlayAction("node.corrupt", "corrupt", "C", "corrupt",
               "Make a node Byzantine and choose what it sends.", 65, scope=KeyScope.COMPARISON),
    PlayAction("link.partition", "cut", "p", "partition",
               "Split the network, or cut a link in one direction.", 45, scope=KeyScope.COMPARISON),
    PlayAction("link.heal", "heal", "P", "heal", "Restore one cut link, or all of them.",
               92, scope=KeyScope.COMPARISON),
    PlayAction("run.step", "step", "s", "step", "Run one event of the fair schedule: oldest first.",
               scope=KeyScope.COMPARISON),
    PlayAction("run.run", "run", "r", "run", "Run like a real cluster, or pause.",
               93, main=True, scope=KeyScope.PLAY),
    PlayAction("run.until", "until", "R", "until", "Run until a condition holds.",
               scope=KeyScope.LECTURE),
    PlayAction("run.faster", "faster", "plus,greater_than_sign", "faster", "Run at a higher speed.",
               scope=KeyScope.LECTURE),
    PlayAction("run.slower", "slower", "minus,less_than_sign", "slower", "Run at a lower speed.",
               scope=KeyScope.LECTURE),
    PlayAction("run.tick", "tick", "i", "tick", "End the round, in models with rounds.",
               54, scope=KeyScope.COMPARISON),
    PlayAction("run.advance", "advance", "n", "advance", "Advance time, in models with clocks.",
               53, scope=KeyScope.COMPARISON),
    PlayAction("run.clock", "clock", "K", "clock", "Skew or reset a node's clock.",
               scope=KeyScope.LECTURE),
    PlayAction("run.random", "random", "z", "random", "Run random events from a seed.",
               scope=KeyScope.LECTURE),
    PlayAction("run.finish", "finish", "F", "finish", "Heal all links and run to the end.",
               scope=KeyScope.COMPARISON),
    PlayAction("search.search", "search", "S", "search",
               "Search for a violation from here, or stop searching.", scope=KeyScope.LECTURE),
    PlayAction("search.interesting", "show", "I", "interesting",
               "Find a showpiece: a notable state of the protocol.", scope=KeyScope.LECTURE),
    PlayAction("search.why", "why", "exclamation_mark", "why",
               "Explain a failure or the faults, or answer the experiment.",
               96, main=True, yields=True, scope=KeyScope.LECTURE),
    PlayAction("time.undo", "undo", "u,ctrl+z", "undo", "Undo one event.",
               97, main=True, scope=KeyScope.COMPARISON),
    PlayAction("time.undo_all", "undo_all", "U,backspace", "undo all",
               "Undo all events of the last command.", 97, scope=KeyScope.COMPARISON),
    PlayAction("time.redo", "redo", "ctrl+r,ctrl+y", "redo", "Redo one event.",
               scope=KeyScope.LECTURE),
    PlayAction("time.go_to", "goto", "g", "go to", "Go to an event or a bookmark.",
               scope=KeyScope.LECTURE),
    PlayAction("time.bookmark", "bookmark", "b", "bookmark", "Name the current event.",
               scope=KeyScope.PLAY),
    PlayAction("time.history", "history", "T", "history", "List the branches and bookmarks.",
               scope=KeyScope.LECTURE),
    PlayAction("time.difference", "changed", "D", "difference",
               "Show what changed between two events.", scope=KeyScope.PLAY),
    PlayAction("session.command", "command", "colon", "command",
               "Type a command: deliver m3, undo 10 ...", scope=KeyScope.COMPARISON),
    PlayAction("session.copy", "copy", "Y", "copy",
               "Copy the selected message, event, node or log.", scope=KeyScope.PLAY),
    PlayAction("session.save", "save", "w,ctrl+s", "save",
               "Save the run as a scenario that ends here.", scope=KeyScope.LECTURE),
    PlayAction("session.narrate", "narrate", "ctrl+n", "narrate",
               "Edit the run as a lesson in your editor, and show it.",
               yields=True, scope=KeyScope.LECTURE),
    PlayAction("session.setup", "setup", "O", "set-up",
               "Start again with other sizes, options or a known bug.",
               yields=True, scope=KeyScope.PLAY),
    PlayAction("session.again", "again", "J", "start again",
               "Go back to the start; this run stays as a branch.",
               97, yields=True, scope=KeyScope.COMPARISON),
    PlayAction("session.reload", "reload", "E,f5", "reload",
               "Load the edited protocol and scenario, and replay the run.",
               90, yields=True, scope=KeyScope.LECTURE),
    PlayAction("view.verdicts", "properties", "o", "verdicts",
               "Show properties, broken assumptions and costs.", scope=KeyScope.LECTURE),
    RULES_ACTION,
    PlayAction("view.details", "details", "tab", "details",
               "Switch between the stage and the details: ids, code, all properties.",
               30, yields=True, scope=KeyScope.PLAY),
    PlayAction("message.show_all", "whole_queue", "escape", "back",
               "Restore the panes, clear the filter and marks, or leave the details.",
               98, scope=KeyScope.PLAY),
    PlayAction("view.nodes", "panel('nodes')", "1", "nodes", "Select a node's card.",
               scope=KeyScope.PLAY),
    PlayAction("view.queue", "panel('queue')", "2", "queue", "Show the messages as a table.",
               scope=KeyScope.PLAY),
    PlayAction("view.diagram", "panel('diagram')", "3", "diagram", "Focus the space-time diagram.",
               scope=KeyScope.PLAY),
    PlayAction("view.story", "panel('story')", "4", "story",
               "Show the whole narration, or the protocol's description.", scope=KeyScope.PLAY),
    PlayAction("view.picture", "picture", "5", "picture", "Focus the protocol's picture.",
               scope=KeyScope.PLAY),
    PlayAction("view.cluster", "panel('cluster')", "6", "cluster", "Return to the stage.",
               yields=True, scope=KeyScope.PLAY),
    PlayAction("view.maximise", "maximise", "M", "maximise",
               "Maximise the focused pane, or restore all panes.", scope=KeyScope.PLAY),
    PlayAction("view.jump", "jump", "ctrl+o", "jump", "Jump to a pane by its letter.",
               scope=KeyScope.PLAY),
    PlayAction("view.sent_by", "along(-1)", "left_square_bracket", "sent by",
               "Select the event that sent this message.", scope=KeyScope.PLAY),
    PlayAction("view.arrives", "along(1)", "right_square_bracket", "arrives",
               "Select the event that receives its message.", scope=KeyScope.PLAY),
    PlayAction("view.zoom_out", "zoom(1)", "left_parenthesis", "zoom out",
               "Show many events in one row.", scope=KeyScope.PLAY),
    PlayAction("view.zoom_in", "zoom(-1)", "right_parenthesis", "zoom in",
               "Show fewer events in one row.", scope=KeyScope.PLAY),
    PlayAction("view.mark_before", "landmark(-1)", "left_curly_bracket", "previous mark",
               "Select the previous fault, violation or bookmark.", scope=KeyScope.PLAY),
    PlayAction("view.next_mark", "landmark(1)", "right_curly_bracket", "next mark",
               "Select the next fault, violation or bookmark.", scope=KeyScope.PLAY),
    PlayAction("view.code", "code", "X", "code",
               "Show the code trace of the selected event or message.",
               yields=True, scope=KeyScope.LECTURE),
    PlayAction("view.clocks", "clocks", "V", "clocks", "Toggle vector clocks in the diagram.",
               scope=KeyScope.PLAY),
    PlayAction("view.lecture", "lecture", "L", "lecture",
               "Present to an audience; ? lists the keys there.", scope=KeyScope.PLAY),
    PlayAction("view.log", "log", "l", "log", "Switch between the log and the diagram.",
               scope=KeyScope.PLAY),
    PlayAction("view.help", "help", "question_mark,f1", "help", "List all keys.",
               99, main=True, scope=KeyScope.COMPARISON),
    PlayAction("view.palette", "app.command_palette", "ctrl+p", "palette", "Find any action.",
               scope=KeyScope.COMPARISON),
    PlayAction("session.menu", "menu", "m", "menu", "Choose another protocol.",
               40, scope=KeyScope.PLAY),
    PlayAction("session.quit", "quit", "q,ctrl+q", "quit", "Quit; --resume continues from here.",
               20, scope=KeyScope.COMPARISON),
)  # fmt: skip

MENU_ACTIONS: tuple[UserAction, ...] = (
    UserAction("menu.open", "open", "enter", "open", "Open the highlighted entry.", 90),
    UserAction(
        "menu.setup",
        "setup",
        "ctrl+o",
        "set-up",
        "Play its protocol with other sizes, options or a known bug.",
        70,
        yields=True,
    ),
    UserAction(
        "menu.fold",
        "fold",
        "ctrl+l,ctrl+e",  # VS Code keeps ctrl+e
        "lessons",
        "Show or hide the lessons of the highlighted protocol.",
        80,
        yields=True,
    ),
    UserAction("menu.up", "move(-1)", "up", "up", "Move up one line."),
    UserAction("menu.down", "move(1)", "down", "down", "Move down one line."),
    UserAction("menu.page_up", "move(-10)", "pageup", "page up", "Move up ten lines."),
    UserAction("menu.page_down", "move(10)", "pagedown", "page down", "Move down ten lines."),
    UserAction(
        "menu.next_family",
        "family(1)",
        "right,tab",
        "family",
        "Show only the next family.",
        50,
    ),
    UserAction(
        "menu.family_before",
        "family(-1)",
        "left,shift+tab",
        "prev. family",
        "Show only the previous family.",
    ),
    # macOS keeps ctrl+down and ctrl+up for itself, VS Code f1 and ctrl+q, and tmux ctrl+b.
    # Letters would type.
    UserAction(
        "menu.read_on", "read(1)", "ctrl+r,ctrl+down", "read more", "Scroll the preview down.", 35
    ),
    UserAction(
        "menu.read_back", "read(-1)", "ctrl+t,ctrl+b,ctrl+up", "read back", "Scroll the preview up."
    ),
    UserAction("menu.clear", "clear", "escape", "clear", "Clear the filter, or else go back.", 30),
    UserAction("menu.help", "help", "f2,f1", "help", "List all keys.", 40),
    UserAction("menu.quit", "quit", "ctrl+c,ctrl+q", "quit", "Quit the playground.", 60),
)


LECTURE_ACTIONS: tuple[UserAction, ...] = (
    UserAction("script.forward", "forward", "space,pagedown,right,enter", "forward",
               "Show the answer or a hint, or take the next step.", main=True),
    UserAction("script.back", "back", "pageup,left,backspace", "back", "Undo one press forward.",
               main=True),
    UserAction("script.next_one", "app.following", "N", "next lesson",
               "Open the next part of the course; in an index, the next slide."),
    # Many presenter remotes send b for this, although it has another meaning in PLAY_ACTIONS.
    UserAction("view.blank", "blank", "full_stop,b", "blank", "Blank or restore the screen."),
    UserAction("view.picture", "picture", "M", "picture",
               "Maximise the picture, or restore all panes."),
    UserAction("view.cluster_alone", "cluster", "W", "stage",
               "Maximise the stage or the selected lane, or restore.", yields=True),
    UserAction("view.panes", "nodes", "tab", "diagram",
               "Maximise the diagram; in a comparison, select the next lane."),
    UserAction("view.copy", "copy", "Y", "copy", "Copy the narration to the clipboard."),
    UserAction("view.verdicts", "properties", "o", "verdicts",
               "Show properties, broken assumptions and costs."),
    UserAction("view.nodes_left", "sideways(-1)", "ctrl+left,shift+left", "nodes left",
               "Scroll the diagram left."),
    UserAction("view.nodes_right", "sideways(1)", "ctrl+right,shift+right", "nodes right",
               "Scroll the diagram right."),
    RULES_ACTION,
    UserAction("view.notes", "notes", "H", "notes", "Show or hide the lecturer's notes."),
    UserAction("run.auto", "auto", "r", "auto",
               "Toggle auto-advance; off the script, run or pause."),
    UserAction("run.faster", "pace(1)", "plus", "faster", "Advance faster."),
    UserAction("run.slower", "pace(-1)", "minus", "slower", "Advance more slowly."),
    *(
        UserAction(f"script.vote_{n}", id, str(n), f"vote {n}",
                   "Add a vote for this choice.", series="vote")
        for n, id in enumerate(get_args(VoteId), 1)
    ),
    UserAction("script.votes", "votes", "number_sign", "votes",
               "Enter the number of votes for each choice."),
    UserAction("view.leave", "leave", "escape,L", "leave", "Leave the lecture.", main=True),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "List all keys."),
    UserAction("session.quit", "quit", "ctrl+q", "quit", "Quit; --resume continues from here."),
)  # fmt: skip


# A letter has one meaning on all screens, so these keys are a shell's signs for write and read.
REQUEST_ACTIONS: tuple[UserAction, ...] = (
    UserAction("node.write", "write", "greater_than_sign", "write",
               "Write a new value on a node's side, in all stores.", yields=True),
    UserAction("node.read", "read", "less_than_sign", "read",
               "Read on a node's side, in all stores.", yields=True),
)  # fmt: skip

COMPARE_LECTURE_ACTIONS = (*LECTURE_ACTIONS, *REQUEST_ACTIONS)

COMPARE_ACTIONS: tuple[UserAction, ...] = (
    UserAction("script.next", "next", "space,pagedown", "next",
               "Continue the script in all lanes.", 90),
    UserAction("script.wave", "wave", "comma", "wave",
               "Continue the script by one wave of messages.", yields=True),
    UserAction("session.again", "again", "J", "start again", "Go back to the start.", 80,
               yields=True),
    UserAction("time.undo", "undo", "u,pageup,backspace,ctrl+z", "undo", "Undo in all lanes.", 80),
    UserAction("script.to_script", "return", "B", "to script",
               "Return to where you left the script.", 85, yields=True),
    UserAction("script.next_one", "app.following", "N", "next lesson",
               "Open the next part of the course."),
    UserAction("run.step", "step", "s", "step", "Run one event in each lane."),
    UserAction("run.finish", "finish", "F", "finish",
               "Heal all links and run fairly to the end.", 35),
    *REQUEST_ACTIONS,
    UserAction("session.command", "command", "colon", "command",
               "Type a command for all lanes; $words are expanded.", 60),
    UserAction("view.next_lane", "lane(1)", "right,tab", "next lane",
               "Select the next lane.", 50),
    UserAction("view.lane_before", "lane(-1)", "left,shift+tab", "previous lane",
               "Select the previous lane."),
    *(
        UserAction(f"view.lane_{n}", id, str(n), f"lane {n}", "Select this lane.", series="lane")
        for n, id in enumerate(get_args(LaneId), 1)
    ),
    UserAction("view.up", "scroll(-1)", "up", "up", "Select the lane above, or scroll up."),
    UserAction("view.down", "scroll(1)", "down", "down", "Select the lane below, or scroll down."),
    UserAction("view.nodes_left", "sideways(-1)", "ctrl+left,shift+left", "nodes left",
               "Scroll the lane's diagram left."),
    UserAction("view.nodes_right", "sideways(1)", "ctrl+right,shift+right", "nodes right",
               "Scroll the lane's diagram right."),
    UserAction("view.narration", "narration", "M", "narration",
               "Show the whole narration and the differences, or the lanes.", 46),
    RULES_ACTION,
    UserAction("view.lane_pictures", "picture", "0", "pictures",
               "Show the lanes' pictures, or their stages.", 20, yields=True),
    UserAction("view.lecture", "lecture", "L", "lecture",
               "Present to an audience; ? lists the keys there."),
    UserAction("view.copy", "copy", "Y", "copy", "Copy the narration to the clipboard."),
    UserAction("session.open_lane", "open", "enter", "open lane",
               "Continue a copy of this lane as a session of its own.", 75),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "List all keys.", 99),
    UserAction("session.menu", "menu", "m", "menu", "Open the menu.", 30),
    UserAction("session.quit", "quit", "q,ctrl+q", "quit", "Quit the playground.", 44),
)  # fmt: skip


COURSE_ACTIONS: tuple[UserAction, ...] = (
    UserAction("script.go_on", "forward", "space,pagedown,right,enter", "continue",
               "Open the selected or next part.", 90),
    UserAction("script.back", "back", "pageup,left,backspace", "back", "Go back one part.", 80),
    UserAction("view.up", "move(-1)", "up", "up", "Move up one line."),
    UserAction("view.down", "move(1)", "down", "down", "Move down one line."),
    UserAction("view.as_lecture", "app.lecture", "L", "as lecture",
               "Open the lessons in lecture mode.", 60),
    UserAction("session.menu", "menu", "m,escape", "menu",
               "Go to the table of contents, then to the menu.", 70),
    UserAction("view.palette", "app.command_palette", "ctrl+p", "palette",
               "Find any action, or a theme."),
    UserAction("view.help", "help", "question_mark,f1", "help", "List all keys.", 75),
    UserAction("session.quit", "quit", "q,ctrl+q", "quit", "Quit the playground.", 44),
)  # fmt: skip


SECTION_ACTIONS: tuple[UserAction, ...] = (
    COURSE_ACTIONS[0],
    UserAction("view.next_section", "focused.page(1)", "pagedown", "next section",
               "Go to the next section.", 80),
    UserAction("view.section_before", "focused.page(-1)", "pageup", "previous section",
               "Go to the start of this section, then to the one before."),
    *(action for action in COURSE_ACTIONS if action.id not in ("forward", "back")),
)  # fmt: skip
"""What the footer and the help offer in an index with sections. Its list binds the page keys."""


def available_actions(actions: Iterable[UserAction]) -> list[UserAction]:
    """Leave out the actions that can't work where the app runs."""
    return [action for action in actions if action.id not in host.current.hidden]


def list_borrowed(scope: KeyScope, own: Sequence[UserAction]) -> list[PlayAction]:
    """Return the actions that a screen of this scope, with its `own` table, borrows."""
    names = {action.name for action in own}
    return [each for each in PLAY_ACTIONS if each.scope >= scope and each.name not in names]


def key_of(id: ActionId, among: Iterable[UserAction] = PLAY_ACTIONS) -> str:
    """Return the printed key of an action, after any remapping by the user."""
    word = host.current.name_action(id)
    return next(a.key for a in among if a.id == id) if word is None else word


def find_action(word: str, among: Iterable[UserAction] = PLAY_ACTIONS) -> UserAction | None:
    """Return the first action whose id or label is `word`, if any."""
    named = (a for a in available_actions(among) if word.lower() in (a.id, a.label))
    return next(named, None)


def is_remote_start(key: str, among: Iterable[UserAction]) -> bool:
    """Check whether a key is the one with which a presenter's remote starts a show.

    Its one button sends `f5` and `esc` in turn. A config file may have another use for `f5`.
    """
    return key == "f5" and action_for(key, among) in (None, "reload")


def action_for(key: str, among: Iterable[UserAction]) -> ActionId | None:
    """Return the id of the first action that has this key, if any."""
    return next((action.id for action in among if key in action.pressed.split(",")), None)
