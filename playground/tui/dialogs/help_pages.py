"""The content of the help and of the glossary."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import Literal, NamedTuple

from textual.binding import Binding
from textual.widget import Widget

from playground.catalog import scenarios
from playground.notation.command_help import NOTATION_HELP, SCREEN_HELP
from playground.player.action_ids import ActionId
from playground.player.actions import GROUPS, UserAction, available_actions
from playground.player.key_labels import format_key
from playground.text.styled_text import line
from playground.text.terms import TERMS, explain_term
from playground.tui.dialogs.pick_screen import Item
from playground.tui.keys.footer import select_dozen
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import NarrationPane

SYMBOL_HELP = (
    ("- {} ()", "no value; an empty set or map; an empty list"),
    ("■", "in the details, a field on disk: it survives a crash"),
    ("▸ ←", "a field that has just changed; in the details, its previous value"),
    ("… …(6)", "entries that do not fit, or six of them; enter on the node shows them"),
    ("▾2", "two entries of a card or an inbox are not shown; amber if one has just changed"),
    ("2/3", "votes received, and votes needed for a quorum"),
    ("▰▰▱", "the time left on a timer in a live run"),
    ("+{ } -{ }", "entries just added to and removed from a long collection"),
    ("◷", "a timer, with its deadline on the node's clock"),
    ("★", "a node that considers itself leader; in the history and the diagram, an output"),
    ("(p1)━▸", "a message in flight from p1; the selected one has a thick wire"),
    ("p1─▶●", "in the history and the diagram: a message from p1 that has been delivered"),
    ("… 14", "in a lesson's history: rows are left out above this one; the diagram has them all"),
    ("║", "a partition"),
    ("↺ 3×", "a message from a node to itself; three equal messages"),
    ("✖ ┊", "a crashed node"),
    ("☠", "a Byzantine node, whose keys you hold; a forged or edited message"),
    ("✂", "a node that will crash in the middle of its next event"),
    ("● ○", "a node ran; it ignored or rejected the message"),
    ("╌", "a message that was overtaken, or has missed its round"),
    ("×", "a lost message"),
    ("‶", "a duplicated or replayed message"),
    ("! ~", "in the table: a forgery, an edit; ! also on the diagram's bar and zoomed-out rows"),
    ("‖", "a held message"),
    ("◆ ↑ ↓ ·", "in the diagram: the selected event, its causes, its effects, concurrent events"),
    ("»", "an event that `why` cites, or that proves the answer to a question"),
    ("═ ─ ║", "links are cut; links are healed; a partition is in effect"),
    ("◌", "a failure detector's output, or a clock change"),
    ("━ ● ◇", "below the diagram: the run, the current event, the selected event"),
    ("⚑ ┴", "a bookmark; another branch forks here"),
    ("█▌", "in the zoomed-out diagram: how many events the node had"),
    ("┄", "a round has ended, or time has passed"),
    ("✓ ✗", "decided, answered, holds or reached; refused, lost, violated, or a result at fault"),
    ("⊘", "a message that cannot arrive; a goal that not even a fair run reaches"),
    ("↻", "livelock: the run repeats a cycle without progress"),
    ("…", "a pending request; a goal that is not reached yet"),
    ("–", "a request that changed nothing or came too late; a property that is not promised"),
    ("bivalent A|B", "either can still be decided, by messages in flight and at most one timeout"),
    ("A-valent", "within the same bounds, only A can still be decided"),
    ("valence ?", "the valence was not determined within 200,000 states"),
    ("P S ◇P ◇S Ω", "detectors: (eventually) perfect, strong, Omega; ✓ fits, … not yet, ✗ no"),
)


KEY_COLUMNS = 13
"""The minimum width of the key column on a help page."""

KEY_MARGINS = 3
"""The spaces around the key column: two before it and one after it."""

SHARED_KEY = "enter"
"""In a lecture, it delivers the selected message, and goes forward while there is none."""

LABEL_COLUMNS = 14
EXAMPLE_COLUMNS = 24

PANE_HELP = {
    "stage": "A card for each node, and its lifeline. The history runs down to the now line, and "
    "below it each message in flight waits on its receiver's lifeline. "
    "Message keys act on the blue message, and node keys on its receiver or on the selected card. "
    "Click to select a message, node or timer, double-click to deliver, inspect or fire it, "
    "ctrl-click to mark, or right-click for other actions. Click a row of the history to go to "
    "its event, or scroll it with the wheel.",
    "picture": "The protocol as a lecturer would draw it, such as ballots against acceptors, or "
    "operations over time. Recent changes are marked.",
    "queue": "The messages in flight, with the reason if one cannot be delivered. Ages are in "
    "events, and ‶ m7 marks a duplicate of m7. Message keys act on the selected message. "
    "Double-click to deliver, ctrl-click to mark, or right-click for other actions.",
    "effect": "A preview of delivering the selected message: its effects and the handler's "
    "code. ▸ marks the lines that would run.",
    "story": "The script's narration, questions and commands. Click an underlined term for its "
    "definition, or double-click elsewhere to continue.",
    "diagram": "The events of the current branch, including undone ones. The selected event is "
    "marked with its causes and effects. Double-click to go to an event, drag along the lower edge "
    "to move through the run, or zoom with ctrl and the wheel. Forge and replay start from the "
    "selected event's message.",
    "log": "The commands so far, ready to be typed again or copied into a scenario.",
}


def pane_help(pane: Widget | None) -> list[Item]:
    """Return the help for the focused pane, with its own keys."""
    if pane is None or pane.id not in PANE_HELP:
        return []
    items = [Item(line(("This pane", "strong"))), Item(line("  ", PANE_HELP[pane.id]), "", 2)]
    keys = _describe_own_keys(pane)
    key_columns = max(map(len, keys), default=0) + 2
    for key, description in keys.items():
        cells = line((f"  {key:<{key_columns}}", "key"), description)
        items.append(Item(cells, "", KEY_COLUMNS + KEY_MARGINS))
    terms = dict.fromkeys(term for each in pane.screen.query(NarrationPane) for term in each.terms)
    return [*items, *map(_term_item, terms)]


def _describe_own_keys(pane: Widget) -> dict[str, str]:
    """Return what a pane's keys do, without the keys that it inherits from all lists."""
    bindings = []
    for cls in type(pane).__mro__:
        if issubclass(cls, Widget) and cls not in Lines.__mro__:
            bindings += vars(cls).get("BINDINGS", ())
    return {_format_keys(b.key): b.description for b in bindings if isinstance(b, Binding)}


def _format_keys(keys: str) -> str:
    return " ".join(map(format_key, keys.split(",")))


class _HelpRow(NamedTuple):
    """A row of the help. `id` is the action that choosing it runs, or ""."""

    group: str
    keys: str
    label: str
    help: str
    id: ActionId | Literal[""]


class _SharedKey(NamedTuple):
    """The two actions of `SHARED_KEY`. The help lists it once, with the one for a message."""

    on_message: UserAction
    otherwise: UserAction


def _find_shared_key(actions: Iterable[UserAction]) -> _SharedKey | None:
    owners = [action for action in actions if SHARED_KEY in action.pressed.split(",")]
    deliver = next((action for action in owners if action.id == "deliver"), None)
    other = next((action for action in owners if action is not deliver), None)
    return _SharedKey(deliver, other) if deliver and other else None


def _action_rows(actions: Iterable[UserAction], shared: _SharedKey | None) -> Iterator[_HelpRow]:
    """Yield a row per action. Actions that differ only by a number, such as votes, share a row."""
    for _, alike in groupby(actions, key=lambda action: action.series or action.id):
        first, *others = alike
        if others:
            yield _HelpRow(
                first.group, f"{first.key} … {others[-1].key}", first.series, first.help, ""
            )
        else:
            yield _describe_action(first, shared)


def _describe_action(action: UserAction, shared: _SharedKey | None) -> _HelpRow:
    keys = action.pressed.split(",")
    text = action.help
    if shared and action is shared.otherwise:
        keys.remove(SHARED_KEY)
    elif shared and action is shared.on_message:
        text = f"{text} With none selected: {shared.otherwise.label}."
    return _HelpRow(action.group, _format_keys(",".join(keys)), action.label, text, action.id)


def help_page(
    actions: Sequence[UserAction], offers: Sequence[UserAction], pane: Widget | None = None
) -> list[Item]:
    """Return the help: the dozen keys that the footer chooses from `offers`, the focused pane, the
    other actions by group, commands, symbols and terms.
    """
    dozen = {action.name for action in select_dozen(offers)}
    # These are main keys, but in the dozen they would displace one that the footer needs.
    dozen |= {each.name for each in offers if each.id in ("cut", "details") and each.footer}
    actions = available_actions(actions)
    shared = _find_shared_key(actions)
    # The footer has no room for these, so a mouse must find them here without scrolling.
    screens = [each for each in actions if each.id in ("lecture", "menu")]
    first = [*screens, *(each for each in actions if each.name in dozen and each not in screens)]
    first_rows = [*_action_rows(first, shared)]
    other_rows = [*_action_rows((each for each in actions if each not in first), shared)]
    rows = [*first_rows, *other_rows]
    key_columns = max(KEY_COLUMNS, *(len(row.keys) for row in rows))
    indent = key_columns + KEY_MARGINS

    def pad_key(key: str) -> str:
        return f"  {key:<{key_columns}} "

    def draw_row(row: _HelpRow) -> Item:
        cells = line((pad_key(row.keys), "key"), row.label.ljust(LABEL_COLUMNS), (row.help, "dim"))
        return Item(cells, row.id, indent + LABEL_COLUMNS)

    items = [_title_dozen(other_rows), *map(draw_row, first_rows), *pane_help(pane)]
    for group, title in GROUPS.items():
        if members := [row for row in other_rows if row.group == group]:
            items += [Item(line((title, "strong"))), *map(draw_row, members)]
    if pane is not None:
        items.append(Item(line(("Lists", "strong"))))
        moving = pad_key("↑ ↓ home end")
        items.append(Item(line((moving, "key"), "move; ", ("shift+tab ", "key"), "next pane")))
    items += _command_items(rows)
    items.append(Item(line(("Symbols", "strong"))))
    for sign, meaning in SYMBOL_HELP:
        items.append(Item(line((pad_key(sign), "now"), meaning), "", indent))
    return [*items, *list_glossary(sorted(TERMS))]


def _title_dozen(other_rows: Sequence[_HelpRow]) -> Item:
    """Return the first heading. It names the way out, if the dozen has no place for that."""
    ways_out = [row for row in other_rows if row.id == "quit" and row.keys]
    hint = "".join(f" · {row.keys.split()[0]} {row.label}" for row in ways_out)
    return Item(line(("Main keys", "strong"), (hint, "dim")))


def _command_items(rows: Sequence[_HelpRow]) -> list[Item]:
    """Return the commands that can be typed on a screen with these actions."""
    keys = {row.id: row.keys for row in rows}
    if "command" not in keys:
        return []
    hint = f"; {keys['command']} opens the command line"
    items = [Item(line(("Commands", "strong"), (hint, "dim")))]
    screen_help = SCREEN_HELP if "search" in keys else ()
    indent = EXAMPLE_COLUMNS + len("  :  ")
    for example, meaning in (*NOTATION_HELP, *screen_help):
        cells = line((f"  :{example:<{EXAMPLE_COLUMNS}}  ", "code"), (meaning, "dim"))
        items.append(Item(cells, "command", indent, defines=f":{example.split()[0]}"))
    return items


def list_glossary(terms: Sequence[str]) -> list[Item]:
    title = line(("Glossary", "strong"), ("; enter plays an example", "dim"))
    items = [_term_item(term) for term in terms]
    return [Item(()), Item(title), *items] if items else []


def _term_item(term: str) -> Item:
    return Item(line("  ", *explain_term(term)), _example_action(term), defines=term)


def _example_action(term: str) -> str:
    return f"app.example({TERMS[term].scenario!r})"


def term_page(term: str) -> list[Item]:
    """Return a term's definition and a link to an example scenario."""
    title = scenarios.read_title(scenarios.find(TERMS[term].scenario))
    example = line(("Example: ", "dim"), (title, "key"))
    paragraphs = line(TERMS[term].meaning), (), example
    return [Item(each, _example_action(term), 0) for each in paragraphs]
