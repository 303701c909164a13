"""Pages that lie over the screen: help, the verdicts with what they rest on, all about a node."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from textual.binding import Binding
from textual.widget import Widget

from playground.catalog import scenarios
from playground.protocol import Pid
from playground.protocol.roles import variables
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import Word
from playground.text.command_help import NOTATION, SCREEN
from playground.text.styled_text import line, prose, visible, width
from playground.text.terms import TERMS, explained
from playground.tui.dialogs.pick_screen import Item
from playground.tui.keys.actions import GROUPS, UserAction, offered
from playground.tui.keys.keynames import printed
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import StoryPane
from playground.values import replace
from playground.views.moments import branches, changed
from playground.views.node_rows import VariableRow, pane_error
from playground.views.tree import branches_of, summary
from playground.views.view import assumptions, judged, node_view, property_rows

SIGNS = (
    ("- {} ()", "no value; an empty set or map; an empty list"),
    ("■", "a field on disk: it survives a crash"),
    ("▸ ←", "a field that has just changed, and what it was"),
    ("+6", "entries that do not fit; enter on the node shows them"),
    ("2/3", "votes received, and votes needed for a quorum"),
    ("▰▰▱", "the time left on a timer in a live run"),
    ("+{ } -{ }", "what has just come to a long collection, and what has gone"),
    ("◷ +2", "a timer, and what the node's clock will show when it goes off; two more are set"),
    ("★", "what the node decided; in the diagram, any output; in the cluster view, a leader"),
    ("┃ ○─▶", "in the cluster view: a partition, and messages from ○ to each arrowhead"),
    ("✖ ┊", "down"),
    ("☠", "corrupt: its keys are yours"),
    ("✂", "crashes in the middle of its next step"),
    ("● ○", "in the diagram: a node ran; it ignored or rejected the message"),
    ("╌", "in the diagram: a message that was overtaken, or has missed its round"),
    ("×", "a message lost"),
    ("‶", "a copy, or an old message again"),
    ("!", "a forgery"),
    ("~", "an edit"),
    ("‖", "a message that is held"),
    ("◆ ↑ ↓ ·", "in the diagram: the chosen step, its causes, what it caused, concurrent steps"),
    ("═ ─ ║", "links are cut, or mended; some are cut now"),
    ("◌", "what a failure detector says, or a clock that is set"),
    ("━ ● ◇", "below the diagram: the run, the present moment, the chosen step"),
    ("⚑ ┴", "a bookmark; another branch leaves here"),
    ("█▌", "in the diagram from far away: how many steps the node took"),
    ("┄", "a round is over, or time has passed"),
    ("✓ ✗", "holds or reached; violated"),
    ("⊘", "blocked: not even a fair run gets there"),
    ("↻", "livelock: the run goes round in a circle"),
    ("…", "open: not reached yet"),
    ("bivalent A|B", "either can still be decided, by what is under way and one timeout at most"),
    ("A-valent", "in this way only A can still be decided; else there is no decision"),
    ("valence ?", "that is not known, within 200,000 states"),
    ("P S ◇P ◇S Ω", "detectors: perfect, strong, eventually so, Omega; ✓ what it could be so far"),
)


KEYS = 13
"""Columns that keys have on a page of help at least."""

PANES = {
    "nodes": "The nodes: what each remembers. ■ is on disk, ▸ has just changed, ← is what it was. "
    "The keys for nodes mean the selected one; a click selects, a double click tells all about it, "
    "the right button offers what can be done to it.",
    "picture": "What a lecture would draw of this protocol, such as ballots against acceptors, or "
    "operations over time. What has just changed is marked.",
    "queue": "The messages in flight: what can happen next, and why some of it can't. An age is in "
    "steps, and ‶ m7 a copy of m7. The keys for messages mean the highlighted one; a double click "
    "delivers, ctrl and a click marks, the right button offers the rest.",
    "effect": "What the highlighted message would do: what changes, and the code that says why. ▸ "
    "are the lines that would run.",
    "story": "The script: what is told, what is asked, and what was done. A click on an underlined "
    "term explains it, and a double click elsewhere goes on.",
    "diagram": "The steps of this line, also those that were undone. The chosen one is marked with "
    "its causes and what it caused. A double click travels to a step; the lower edge is a slider "
    "of the whole run; ctrl and the wheel zoom. What is forged or replayed is the message of the "
    "chosen step.",
    "log": "What was done, as it can be typed and copied into a scenario.",
}
"""What there is to say of each, by its name on the screen."""


def pane_help(pane: Widget | None) -> list[Item]:
    """What the pane is about that has the keys, and the keys that it has of its own."""
    if pane is None or pane.id not in PANES:
        return []
    items = [Item(line(("Here", "strong"))), Item(line("  ", PANES[pane.id]), "", 2)]
    kinds = [k for k in type(pane).__mro__ if issubclass(k, Widget) and k not in Lines.__mro__]
    own = [b for k in kinds for b in vars(k).get("BINDINGS", ()) if isinstance(b, Binding)]
    keys = {" ".join(map(printed, b.key.split(","))): b.description for b in own}
    longest = max(map(len, keys), default=0) + 2
    items += [Item(line((f"  {k:<{longest}}", "key"), told), "", 16) for k, told in keys.items()]
    return [*items, *map(_term, pane.terms if isinstance(pane, StoryPane) else ())]


class _Row(NamedTuple):
    """A row of the help; `id` is the action that is chosen with it, "" for none."""

    group: str
    keys: str
    label: str
    help: str
    id: str


def _rows(actions: Iterable[UserAction]) -> Iterator[_Row]:
    """A row for each action; those that differ by a number alone, as votes do, share one."""
    for _, alike in groupby(actions, key=lambda a: (a.id.partition("(")[0], a.help)):
        first, *others = alike
        keys = " ".join(printed(key) for key in first.pressed.split(","))
        if others:
            label = first.label.rstrip(" 0123456789")
            yield _Row(first.group, f"{first.key} … {others[-1].key}", label, first.help, "")
        else:
            yield _Row(first.group, keys, first.label, first.help, first.id)


def help_page(actions: Iterable[UserAction], pane: Widget | None = None) -> list[Item]:
    """The pane that has the keys; every action with its keys, by groups; commands; signs."""
    items = pane_help(pane)
    rows = [*_rows(offered(actions))]
    keys = max(KEYS, *(len(row.keys) for row in rows))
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
        items.append(Item(line((moving, "key"), "move; ", ("tab ", "key"), "next pane")))
    items += _commands(rows)
    items.append(Item(line(("Signs", "strong"))))
    for sign, meaning in SIGNS:
        items.append(Item(line((f"  {sign:<{keys}} ", "now"), meaning), "", keys + 3))
    return [*items, *_terms(sorted(TERMS))]


def _commands(rows: Sequence[_Row]) -> list[Item]:
    """The commands that can be typed on a screen with these actions."""
    keys = {row.id: row.keys for row in rows}
    if "command" not in keys:
        return []
    items = [
        Item(line(("Commands", "strong"), (f"; {keys['command']} opens the command line", "dim")))
    ]
    for example, meaning in (*NOTATION, *(SCREEN if "search" in keys else ())):
        items.append(Item(line((f"  :{example:<24}  ", "code"), (meaning, "dim")), "command", 29))
    return items


def verdict_page(session: Session, words: dict[str, Word]) -> list[Item]:
    """Properties, what is violated first; the assumptions and what left them; what the run cost."""
    tags = {"holds": "good", "reached": "good", "open": "warn"}
    outside = session.outside()
    items = []
    for row in sorted(property_rows(session, words), key=lambda row: row.word != "violated"):
        tag = tags.get(row.word, "bad")
        names = f"{row.name} {' '.join(row.ids)}".strip()
        value = f":goto {row.step}" if row.word == "violated" else ""
        head = line((f"{row.sign} {row.word:<9}", tag), (names, "strong"))
        items.append(Item(head, value))
        if row.word == "violated":
            items.append(Item(line("    ", (visible(row.why), "bad")), value))
            verdict = f"    {judged(row)}; enter goes to step {row.step}"
            items.append(Item(line((verdict, "dim")), value))
        items.append(Item(line("    ", *prose(row.doc)), value))
    allowed = assumptions(session.world)
    items.append(Item(line(("The theory assumes ", "strong"), allowed)))
    items.append(Item(line(("Outside of it ", "strong"), ", ".join(outside) or "nothing")))
    spent = cost(session.state)
    kinds = ", ".join(f"{n} {kind}" for kind, n in spent["messages"].items())
    items.append(Item(line(("Messages ", "strong"), f"{spent['total']}: {kinds or 'none'}")))
    delays = f"{spent['delays']} message delays, {spent['stable_writes']} disk writes"
    items.append(Item(line(("Cost ", "strong"), delays)))
    said = {*words.values(), *(["outside"] if outside else [])}
    said |= {"bivalent"} if "agreement" in words else set()  # the bar shows the valence then
    return [*items, *_terms([term for term in TERMS if term in said])]


def _terms(terms: Sequence[str]) -> list[Item]:
    title = line(("What the words mean", "strong"), ("; enter plays an example", "dim"))
    told = [_term(term) for term in terms]
    return [Item(()), Item(title), *told] if told else []


def _term(term: str) -> Item:
    return Item(line("  ", *explained(term)), _example(term))


def _example(term: str) -> str:
    return f"app.example({TERMS[term].scenario!r})"


def term_page(term: str) -> list[Item]:
    """What it means, and the way to a scenario that shows it."""
    title = scenarios.title(scenarios.find(TERMS[term].scenario))
    example = line(("Example: ", "dim"), (title, "key"))
    return [Item(each, _example(term), 0) for each in (line(TERMS[term].meaning), (), example)]


def node_page(session: Session, pid: Pid, since: int) -> list[Item]:
    """Every field in full, with what it was at the step `since` if that is something else; and what
    can be done to the node."""
    before = session.history.at(min(since, session.state.step))
    view = node_view(pid, before, session.state)
    old, new = (
        {name: value for name, value, _ in variables(moment.world.nodes[pid])}
        for moment in (before, session.state)
    )
    state = "up" if view.up else "down"
    items = [Item(line((f"{view.role}, {state}", "strong")))]
    if error := pane_error(session.world, pid):
        items.append(Item(line((error, "warn"))))
    names = max((width(row.name) for row in (*view.fields, *view.constants)), default=0)
    for row in view.fields:
        items += _variable(row, new.get(row.name), old.get(row.name), names)
    items += [_field(row, "=", names) for row in view.constants]
    items += [Item(line(("◷ ", "warn"), str(t)), f":{t.command}") for t in view.timers]
    if view.decision:
        items.append(Item(line((view.outcome, "good"))))
    told = session.state.told.get(pid)
    if told is not None:
        items.append(Item(line(("last output ", "dim"), f"{told.output} at step {told.step}")))
    command = f"crash {pid}" if view.up else f"recover {pid}"
    items.append(Item(line(("enter: ", "key"), command), f":{command}"))
    return items


def history_page(session: Session) -> list[Item]:
    """Where one can go, and what has changed since moments that have a name."""
    history = session.history
    items = [Item(line(("Branches; enter goes to the end of one", "strong")))]
    items += [Item(cells, f":goto {where}", 16) for cells, where in branches(history)]
    items += [Item(()), Item(line(("Bookmarks; enter goes there, b makes one", "strong")))]
    for name, (branch, step) in history.bookmarks.items():
        told = line((f"  {name:<14}", "name"), (f" step {step} of branch {branch.number}", "dim"))
        items.append(Item(told, f":goto {name}"))
    items += [Item(()), Item(line(("What changed", "strong")))]
    for name in ("0", *history.bookmarks):
        since = "the start" if name == "0" else name
        items.append(Item(line(f"  since {since}"), f":changed {name}"))
    items.append(Item(line("  between any two moments"), "changed"))
    return items


def changes_page(session: Session, where: str, there: str) -> list[Item]:
    """What is different in the second of two moments.  Raises BadInput if one of them is none."""
    told = [Item(cells) for cells in changed(session, where, there)]
    return told or [Item(line("Nothing is different."))]


def _variable(row: VariableRow, value: object, before: object, names: int) -> list[Item]:
    """In a line, or as a tree in which what is new is marked."""
    tree = [
        Item(
            line(" " * (names + 2), ("▸" if new else " ", "now"), (visible(text), "now" * new)),
            "",
            names + 7,
        )
        for text, new in branches_of(value, before)
    ]
    head = replace(row, now=summary(value)) if tree else row
    return [_field(head, "■" if row.stable else " ", names), *tree]


def _field(row: VariableRow, mark: str, names: int) -> Item:
    changed = row.was is not None
    head = line((mark, "dim"), ("▸" if changed else " ", "now"), (f"{row.name:<{names}} ", "dim"))
    was = f" {row.news}" if row.news else f" ← {row.was}" if changed else ""
    value = (visible(row.now), "now" if changed else "")
    return Item(line(*head, value, (visible(was), "old")), "", names + 3)
