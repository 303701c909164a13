"""Suggests commands for the current state, for the palette and for completion."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import chain, islice

from playground.checking.search.request import VERBS
from playground.core import Fire, World
from playground.core.network import Link
from playground.notation.grammar import COMMAND_WORDS
from playground.notation.node_names import ANY_NODE, link_text, name_text
from playground.protocol import Input
from playground.session.schedule import why_not_deliverable
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.state import InFlightMessage
from playground.session.transitions import is_choice
from playground.teaching.compare.lanes import HISTORY_COMMANDS, SideBySide
from playground.text.errors import BadInput
from playground.tui.forms.message_forms import ask_form
from playground.tui.forms.templates import templates
from playground.values import naturally
from playground.views.event_text import event_text

MAX_MESSAGES = 200
"""The maximum number of messages in flight to suggest."""

MAX_INPUTS = 3
"""The maximum number of kinds of request to suggest for one node."""


def possible_commands(session: Session) -> Iterator[tuple[str, str]]:
    """Yield the commands that are possible now, each with a short description."""
    state = session.state
    flights = state.in_flight()[:MAX_MESSAGES]
    for flight in flights:
        if why_not_deliverable(state, flight) is None:
            yield f"deliver {flight.name}", _describe(flight)
    for pid, timer in naturally(state.world.timers):
        fire = Fire(pid, timer)
        yield spell(state, fire), "choose this option" if is_choice(fire) else "fire this timer"
    yield from _ask_commands(session)
    yield from _fault_commands(state.world, flights)
    for name in session.history.bookmarks:
        yield f"goto {name}", "a bookmark"
    yield from _search_commands(session)
    for p in session.properties:
        word = "reached" if p.kind == "eventually" else "violated"
        if p.name not in state.goals:
            yield f"until {p.name} {word}", "run the fair schedule until this holds"


def _fault_commands(world: World, flights: Sequence[InFlightMessage]) -> Iterator[tuple[str, str]]:
    for pid in world.rules.pids:
        if pid in world.down:
            yield f"recover {name_text(pid)}", "restart the node from its stable storage"
        else:
            yield f"crash {name_text(pid)}", "the node loses its volatile state"
    for flight in flights:
        about = _describe(flight)
        for verb in ("drop", "duplicate", "release" if flight.held else "hold"):
            yield f"{verb} {flight.name}", about
    if world.cuts:
        yield "heal", "heal all links"


def suggest_lines(session: Session, start: str) -> Iterator[str]:
    """Yield the completions of `start`, or every possible command if it is empty."""
    if start.strip():
        yield from completions(session, start)
    else:
        yield from (line for line, _ in possible_commands(session))


def completions(session: Session, start: str) -> Iterator[str]:
    """Yield the commands that begin with `start`, then single verbs."""
    candidates = _list_candidates(session, start) if start.strip() else ()
    return (line for line in candidates if line.startswith(start) and line != start)


def _list_candidates(session: Session, start: str) -> Iterator[str]:
    yield from (line for line, _ in possible_commands(session))
    yield from dict.fromkeys((*_commands_by_kind(session), *templates(session, start)))
    yield from (*COMMAND_WORDS, "until", "save", "setup", "changed", "why", *VERBS)


def _commands_by_kind(session: Session) -> Iterator[str]:
    """Yield commands that select messages by kind and link, as scenarios do.

    For each kind: one message, then wildcards, then the other messages. Patterns for any kind come
    last.
    """
    envelopes = [flight.envelope for flight in session.state.in_flight()[:MAX_MESSAGES]]
    links: dict[str, list[Link]] = {}
    for e in envelopes:
        links.setdefault(type(e.message).__name__, []).append((e.src, e.dst))
    lines: list[str] = []
    for kind, known in links.items():
        first, *others = dict.fromkeys(f"{kind} {link_text(src, dst)}" for src, dst in known)
        lines += [first, *_wildcard_patterns(kind, known), *others]
    lines += _wildcard_patterns("*", [(e.src, e.dst) for e in envelopes])
    for verb in ("deliver", "drop", "duplicate", "hold", "release"):
        yield from (f"{verb} {line}" for line in lines)


def _wildcard_patterns(kind: str, links: Sequence[Link]) -> list[str]:
    """Return the wildcard patterns that match several of these messages, narrowest first."""
    matches = Counter[Link]()
    for src, dst in links:
        matches.update([(src, ANY_NODE), (ANY_NODE, dst), (ANY_NODE, ANY_NODE)])
    patterns = [pattern for pattern, count in matches.items() if count > 1]
    patterns.sort(key=lambda pattern: pattern.count(ANY_NODE))
    return [f"{kind} {link_text(src, dst)}" for src, dst in patterns]


def _search_commands(session: Session) -> Iterator[tuple[str, str]]:
    yield "search", "find a run from here that violates any property"
    yield "fuzz", "random runs from here, with every fault that the model allows"
    for piece in session.protocol.showpieces.values():
        yield f"show {piece.name}", piece.about
    for p in session.properties:
        if p.kind == "eventually":
            goal = p.label or "this goal"
            yield f"reach {p.name}", f"find the shortest path to {goal}"
            yield f"search {p.name}", f"find a run that makes {goal} unreachable"
        else:
            yield f"search {p.name}", f"find a run that violates {p.label or 'this property'}"


def _ask_commands(session: Session) -> Iterator[tuple[str, str]]:
    world = session.world
    for pid in (pid for pid in world.rules.pids if pid not in world.down):
        inputs = [e for e in world.nodes[pid].handlers if issubclass(e, Input)]
        for kind in islice(inputs, MAX_INPUTS):
            try:
                form = ask_form(session, {"pid": pid, "input": kind.__name__})
            except BadInput:
                continue
            yield form.spell(form.values()), "submit this request"


def _describe(flight: InFlightMessage) -> str:
    e = flight.envelope
    return f"{event_text(e.message)} {link_text(e.src, e.dst)}"


def lane_lines(lanes: SideBySide, start: str, first: str) -> Iterator[str]:
    """Yield completions in a comparison: from its script, from lane `first`, then from the rest."""
    script = (line for step in lanes.comparison.step for line in step.do)
    begun = (line for line in script if line.startswith(start) and line != start)
    names = sorted(lanes.sessions, key=lambda name: name != first)
    offered = chain(begun, *(suggest_lines(lanes.sessions[name], start) for name in names))
    seen: set[str] = set()
    for line in offered:
        verb = line.split()[0]
        # A $word is a command that each lane defines for itself.
        known = verb.startswith("$") or (verb in COMMAND_WORDS and verb not in HISTORY_COMMANDS)
        if known and line not in seen:
            seen.add(line)
            yield line
