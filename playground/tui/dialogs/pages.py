"""The content of the pages shown over the screen: help, verdicts, node details and history."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import Literal, NamedTuple

from textual.binding import Binding
from textual.widget import Widget

from playground.catalog import scenarios
from playground.protocol import Pid
from playground.protocol.roles import variables
from playground.session.requests import MAX_REQUESTS
from playground.session.session import Session
from playground.session.state import cost
from playground.text.command_help import NOTATION_HELP, SCREEN_HELP
from playground.text.property_names import literature_ids
from playground.text.signatures import drop_lone_commas
from playground.text.styled_text import line, make_visible, style_prose, width
from playground.text.terms import TERMS, explain_term
from playground.tui.action_ids import ActionId
from playground.tui.dialogs.pick_screen import Item
from playground.tui.forms.objections import OBJECTION_MARK, FindObjection
from playground.tui.keys.actions import GROUPS, UserAction, available_actions
from playground.tui.keys.keynames import format_key
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import NarrationPane
from playground.values import replace
from playground.views.moments import branch_lines, compare_steps
from playground.views.node_rows import VariableRow, pane_error
from playground.views.requests import request_lines
from playground.views.tree import format_named, summary, tree_lines
from playground.views.view import PropertyRow, describe_assumptions, event_text, node_view

SYMBOL_HELP = (
    ("- {} ()", "no value; an empty set or map; an empty list"),
    ("■", "in the details, a field on disk: it survives a crash"),
    ("▸ ←", "a field that has just changed; in the details, its previous value"),
    ("+6", "entries that do not fit; enter on the node shows them"),
    ("▾2", "two entries of this card are not shown; amber if one of them has just changed"),
    ("2/3", "votes received, and votes needed for a quorum"),
    ("▰▰▱", "the time left on a timer in a live run"),
    ("+{ } -{ }", "entries just added to and removed from a long collection"),
    ("◷ +2", "a timer, with its deadline on the node's clock; two more timers are set"),
    ("★", "a node that considers itself leader; in the history and the diagram, an output"),
    ("(p1)━▸", "a message in flight from p1; the selected one has a thick wire"),
    ("p1─▶●", "in the history: a message from p1 that has been delivered"),
    ("║", "a partition"),
    ("↺ 3×", "a message from a node to itself; three equal messages"),
    ("✖ ┊", "a crashed node"),
    ("☠", "a Byzantine node, whose keys you hold; a forged or edited message"),
    ("✂", "a node that will crash in the middle of its next step"),
    ("● ○", "a node ran; it ignored or rejected the message"),
    ("╌", "a message that was overtaken, or has missed its round"),
    ("×", "a lost message"),
    ("‶", "a duplicated or replayed message"),
    ("! ~", "in the table and the diagram: a forgery, an edit"),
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
    ("P S ◇P ◇S Ω", "failure detectors: (eventually) perfect or strong, Omega; ✓ still possible"),
)


REQUEST_COLUMNS = 200
"""The length at which a request is cut. A page wraps what is wider than itself."""

KEY_COLUMNS = 13
"""The minimum width of the key column on a help page."""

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
    kinds = [k for k in type(pane).__mro__ if issubclass(k, Widget) and k not in Lines.__mro__]
    own = [b for k in kinds for b in vars(k).get("BINDINGS", ()) if isinstance(b, Binding)]
    keys = {" ".join(map(format_key, b.key.split(","))): b.description for b in own}
    longest = max(map(len, keys), default=0) + 2
    for key, description in keys.items():
        items.append(Item(line((f"  {key:<{longest}}", "key"), description), "", 16))
    terms = dict.fromkeys(term for each in pane.screen.query(NarrationPane) for term in each.terms)
    return [*items, *map(_term_item, terms)]


class _Row(NamedTuple):
    """A row of the help. `id` is the action that choosing it runs, or ""."""

    group: str
    keys: str
    label: str
    help: str
    id: ActionId | Literal[""]


def _action_rows(actions: Iterable[UserAction]) -> Iterator[_Row]:
    """Yield a row per action. Actions that differ only by a number, such as votes, share a row."""
    for _, alike in groupby(actions, key=lambda action: action.series or action.id):
        first, *others = alike
        if others:
            yield _Row(first.group, f"{first.key} … {others[-1].key}", first.series, first.help, "")
        else:
            keys = " ".join(format_key(key) for key in first.pressed.split(","))
            yield _Row(first.group, keys, first.label, first.help, first.id)


def help_page(actions: Iterable[UserAction], pane: Widget | None = None) -> list[Item]:
    """Return the help: the focused pane, all actions by group, commands, symbols and terms."""
    items = pane_help(pane)
    rows = [*_action_rows(available_actions(actions))]
    keys = max(KEY_COLUMNS, *(len(row.keys) for row in rows))
    for group, title in GROUPS.items():
        own = [row for row in rows if row.group == group]
        if own:
            items.append(Item(line((title, "strong"))))
        for row in own:
            cells = line((f"  {row.keys:<{keys}} ", "key"), f"{row.label:<14}", (row.help, "dim"))
            items.append(Item(cells, row.id, keys + 17))
    if pane is not None:
        items.append(Item(line(("Lists", "strong"))))
        moving = f"  {'↑ ↓ home end':<{keys}} "
        items.append(Item(line((moving, "key"), "move; ", ("shift+tab ", "key"), "next pane")))
    items += _command_items(rows)
    items.append(Item(line(("Symbols", "strong"))))
    for sign, meaning in SYMBOL_HELP:
        items.append(Item(line((f"  {sign:<{keys}} ", "now"), meaning), "", keys + 3))
    return [*items, *_glossary_items(sorted(TERMS))]


def _command_items(rows: Sequence[_Row]) -> list[Item]:
    """Return the commands that can be typed on a screen with these actions."""
    keys = {row.id: row.keys for row in rows}
    if "command" not in keys:
        return []
    hint = f"; {keys['command']} opens the command line"
    items = [Item(line(("Commands", "strong"), (hint, "dim")))]
    for example, meaning in (*NOTATION_HELP, *(SCREEN_HELP if "search" in keys else ())):
        cells = line((f"  :{example:<24}  ", "code"), (meaning, "dim"))
        items.append(Item(cells, "command", 29, f":{example.split()[0]}"))
    return items


def verdict_page(session: Session, rows: Sequence[PropertyRow]) -> list[Item]:
    """Return the verdict page: properties (violations first), assumptions and the run's cost."""
    outside = session.outside()
    items = _given_items(session)
    for row in sorted(rows, key=lambda row: (not row.is_alarm, not row.waived)):
        verdict, tag = row.verdict
        ids = "".join(f" {each}" for each in literature_ids(row.label, row.ids))
        value = f":goto {row.step}" if row.word == "violated" else ""
        head = line(
            (f"{row.sign} {row.word:<9}", tag), (make_visible(row.title), "strong"), (ids, "dim")
        )
        items.append(Item(head, value))
        if verdict != row.word:
            items.append(Item(line("    ", (verdict, tag))))
        if row.word == "violated":
            items.append(Item(line("    ", (make_visible(row.why), tag)), value))
            verdict = f"    {row.blame.clause()}; enter goes to event {row.step}"
            items.append(Item(line((verdict, "dim")), value))
        items.append(Item(line("    ", *style_prose(row.doc)), value))
    if requests := request_lines(session.state, REQUEST_COLUMNS, MAX_REQUESTS):
        items += [Item(line(("Requests", "strong"))), *(Item(cells) for _, cells in requests)]
    allowed = describe_assumptions(session.world, session.state.rebooted)
    items.append(Item(line(("Model ", "strong"), allowed)))
    items.append(Item(line(("Broken assumptions ", "strong"), ", ".join(outside) or "none")))
    spent = cost(session.state)
    kinds = ", ".join(f"{n} {kind}" for kind, n in spent["messages"].items())
    items.append(Item(line(("Messages ", "strong"), f"{spent['total']}: {kinds or 'none'}")))
    delays = f"{spent['delays']} message delays, {spent['stable_writes']} disk writes"
    items.append(Item(line(("Cost ", "strong"), delays)))
    words = {row.name: row.word for row in rows}
    used = {*words.values(), *(["outside"] if outside else [])}
    used |= {"bivalent"} if "agreement" in words else set()  # the bar shows the valence then
    return [*items, *_glossary_items([term for term in TERMS if term in used])]


def _given_items(session: Session) -> list[Item]:
    if session.given is None:
        return []
    sentences = [*session.given.describe(), session.given.describe_reachability()]
    return [*(Item(line(make_visible(each))) for each in sentences), Item(())]


def _glossary_items(terms: Sequence[str]) -> list[Item]:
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


def node_page(session: Session, pid: Pid, since: int) -> list[Item]:
    """Return a node's page: all its fields, its changes since step `since`, and its actions."""
    before = session.history.at(min(since, session.state.step))
    view = node_view(pid, before, session.state)
    old, new = (
        {name: value for name, value, _ in variables(moment.world.nodes[pid])}
        for moment in (before, session.state)
    )
    state = "up" if view.up else "down"
    items = [Item(line((f"{view.full_role}, {state}", "strong")))]
    if error := pane_error(session.world, pid):
        items.append(Item(line((error, "warn"))))
    names = max((width(row.name) for row in (*view.fields, *view.constants)), default=0)
    for row in view.fields:
        items += _variable_items(row, new.get(row.name), old.get(row.name), names)
    items += [_field_item(row, "=", names) for row in view.constants]
    items += [Item(line(("◷ ", "warn"), str(t)), f":{t.command}") for t in view.timers]
    if view.decision:
        items.append(Item(line((view.outcome, view.outcome_tag))))
    last = session.state.told.get(pid)
    if last is not None:
        items.append(
            Item(line(("last output ", "dim"), f"{event_text(last.output)} at event {last.step}"))
        )
    command = f"crash {pid}" if view.up else f"recover {pid}"
    items.append(Item(line(("enter: ", "key"), command), f":{command}"))
    if log := getattr(view.node, "__log__", list[str])():
        items.append(Item(line(("log, newest first", "strong"))))
        items += [Item(line(("· ", "dim"), make_visible(entry))) for entry in log]
    return items


def mark_objections(items: list[Item], find_objection: FindObjection) -> list[Item]:
    """Mark the items whose commands the rules of a challenge forbid."""
    return [
        item._replace(text=line(*item.text, (f"  {OBJECTION_MARK}", "bad")))
        if item.value.startswith(":") and find_objection(item.value[1:])
        else item
        for item in items
    ]


def history_page(session: Session) -> list[Item]:
    """Return the history page: branches, bookmarks, and links to the changes since each."""
    history = session.history
    items = [Item(line(("Branches; enter goes to the end of one", "strong")))]
    items += [Item(cells, f":goto {where}", 16) for cells, where in branch_lines(history)]
    items += [Item(()), Item(line(("Bookmarks; enter goes to one, b adds one", "strong")))]
    for name, (branch, step) in history.bookmarks.items():
        text = line((f"  {name:<14}", "name"), (f" event {step} of branch {branch.number}", "dim"))
        items.append(Item(text, f":goto {name}"))
    items += [Item(()), Item(line(("What changed", "strong")))]
    for name in ("0", *history.bookmarks):
        since = "the start" if name == "0" else name
        items.append(Item(line(f"  since {since}"), f":changed {name}"))
    items.append(Item(line("  between any two events"), "changed"))
    return items


def changes_page(session: Session, where: str, there: str) -> list[Item]:
    """Return the differences between two `goto` targets. Raises BadInput for an unknown one."""
    items = [Item(cells) for cells in compare_steps(session, where, there)]
    return items or [Item(line("No differences."))]


def _variable_items(row: VariableRow, value: object, before: object, names: int) -> list[Item]:
    """Show a variable on one line, or as a tree with its new parts marked."""
    tree = []
    for text, new in tree_lines(value, before):
        mark, tag = ("▸", "now") if new else (" ", "")
        tree.append(Item(line(" " * (names + 2), (mark, "now"), (_tidy(text), tag)), "", names + 7))
    named = row.now if value is None else format_named(value)
    head = replace(row, now=summary(value) if tree else named)
    return [_field_item(head, "■" if row.stable else " ", names), *tree]


def _tidy(notation: str) -> str:
    return make_visible(drop_lone_commas(notation))


def _field_item(row: VariableRow, mark: str, names: int) -> Item:
    changed = row.was is not None
    head = line((mark, "dim"), ("▸" if changed else " ", "now"), (f"{row.name:<{names}} ", "dim"))
    was = f" {row.news}" if row.news else f" ← {row.was}" if changed else ""
    value = (_tidy(row.now), "now" if changed else "")
    return Item(line(*head, value, (_tidy(was), "old")), "", names + 3)
