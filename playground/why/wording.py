"""An explanation as about ten lines of styled text, for the command line and the screen."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from math import comb
from typing import TYPE_CHECKING, NamedTuple

from playground.protocol import Input
from playground.protocol.events import Crashed
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.session.verdicts import FAIR_STEPS
from playground.text.elision import elide
from playground.text.english import add_full_stop, format_count, join_words
from playground.text.property_names import full_title
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.values import Map, naturally
from playground.views.view import node_view
from playground.why import phrases
from playground.why.cycles import Preemption
from playground.why.facts import Fact, Variable, list_changes
from playground.why.faults import Fault
from playground.why.known_bug import Decisive
from playground.why.lost_state import LostState
from playground.why.phrases import format_value, name_nodes, name_steps
from playground.why.replay import Rerun, Taken
from playground.why.replies import Replies
from playground.why.rules import Rule
from playground.why.run import Move
from playground.why.waits import Wait

if TYPE_CHECKING:
    from playground.why.explanation import Explanation

MAX_FACTS, MAX_FAULTS, MAX_NODES, MAX_CODE_LINES, MAX_DIFFERENCES = 8, 4, 4, 4, 2
"""How many of each are listed before the rest is counted. JSON has all of them."""

MARGIN = 7
"""The columns before the text of a row that cites a step."""

STATE_COLUMNS = 72

VERDICTS = {"violated": "violated", "blocked": "blocked", "livelock": "in a livelock"}


class Row(NamedTuple):
    """A line with the step that it is about, if any, and the indentation of its continuation.
    `also` are further steps that it stands for.
    """

    text: Line
    step: int | None = None
    indent: int = 2
    also: tuple[int, ...] = ()


class Style(NamedTuple):
    """Wording that replaces the usual one, for readers other than the protocol's author.

    title      the name of the property
    no_faults  the clause for a run without faults
    values     the value that a fact sets
    contrasts  how a variable differs with the bug, as in "is A instead of B"
    """

    title: str = ""
    no_faults: str = "This run has no faults"
    values: Mapping[Fact, str] = Map()
    contrasts: Mapping[Variable, str] = Map()


USUAL_STYLE = Style()


def describe_no_failure(name: str | None) -> str:
    """Say that there is nothing to explain, about this property or about any."""
    if name:
        return f"Nothing to explain: {name} is neither violated nor blocked."
    return "Nothing to explain: no property is violated, and no goal is blocked."


def describe_verdict(found: Explanation, style: Style) -> Iterator[Row]:
    verb = "was" if found.ended else "is"
    title = style.title or full_title(found.failed.name, found.failed.label)
    phrase = f"{title} {verb} {VERDICTS[found.verdict]}"
    if found.verdict == "violated" or found.ended:
        phrase += f" at step {found.step}" if found.step else " from the start"
    # A check that only returns False is described by its docstring, which says the opposite.
    link = ". It requires: " if found.message == found.failed.why(False) else ": "
    telling = found.message not in ("", found.failed.name)
    message = add_full_stop(f"{link}{found.message}") if telling else "."
    yield _make_row((phrase, "bad"), message, step=found.step)
    if found.blame and (not found.blame.bug or found.blame.lost):
        yield _make_row((found.blame.sentence(), "dim"))


def describe_causes(found: Explanation, style: Style) -> Iterator[Row]:
    moves = {move.step: move for move in found.run.moves}
    yield from _describe_facts(found.facts, found.replies, moves, style)
    if found.cycle and not found.waits:
        yield from _describe_cycle(found.cycle, found.preemptions)
    if found.escapes is None:
        yield from _describe_replays(found, moves, style)
    else:
        steps = format_count(found.escapes, "step")
        yield _heading(f"The schedule is the cause: a fair one reaches the goal in {steps}.")
    if found.limit:
        yield _make_row((found.limit, "warn"))
    if found.ended:
        yield _heading(f"It is no longer {VERDICTS[found.verdict]} after this step:")
        yield _cite(found.ended.step, phrases.describe_move(found.ended))


def _describe_replays(found: Explanation, moves: dict[int, Move], style: Style) -> Iterator[Row]:
    if found.stalled:
        yield from _describe_stall(found, found.stalled)
    if found.bug:
        yield from _describe_bug(found, found.bug, moves, style)
    for heading, texts in (
        ("The services may answer from an earlier state, and did:", found.stale),
        ("What may have caused it:", found.suspects),
    ):
        if texts:
            yield _heading(heading)
            yield from _limit([_cite(n, (text, "warn")) for n, text in texts.items()], MAX_FAULTS)
    yield from _describe_faults(found, style)
    if found.lost:
        outcome = "The goal is reached" if found.stalled else "This schedule does not violate it"
        what = "the state on any one of these lines" if found.lost[1:] else "this state"
        yield _heading(f"{outcome} if {what} survives the crash:")
        yield from _limit([_describe_loss(lost) for lost in found.lost], MAX_NODES)


def _make_row(*cells: str | Cell, step: int | None = None, indent: int = 2) -> Row:
    return Row(tuple((make_visible(text), tag) for text, tag in line(*cells)), step, indent)


def _heading(text: str) -> Row:
    return _make_row((text, "strong"))


def _cite(step: int | None, *cells: str | Cell) -> Row:
    number = "" if step is None else str(step or "start")
    return _make_row((f"{number:>{MARGIN - 2}}  ", "now"), *cells, step=step, indent=MARGIN)


def _limit(rows: list[Row], most: int) -> list[Row]:
    """Keep the first row and the last ones, and count those in between."""
    if len(rows) <= most + 1:
        return rows
    hidden = rows[1 : len(rows) - most + 1]
    steps = [step for row in hidden if row.step is not None for step in (row.step, *row.also)]
    more = f"… {len(steps)} more, at {name_steps(steps)}" if steps else f"… {len(hidden)} more"
    return [rows[0], _cite(None, (more, "dim")), *rows[-(most - 1) :]]


def _describe_facts(
    facts: list[Fact], replies: list[Replies], moves: dict[int, Move], style: Style
) -> Iterator[Row]:
    groups: dict[tuple[int, str], list[Fact]] = {}
    for fact in facts:
        groups.setdefault((fact.step, fact.pid), []).append(fact)
    rows = []
    for (step, pid), same in groups.items():
        own = any(f.kind in ("down", "clock") or isinstance(f.value, Input | Crashed) for f in same)
        cause = f" ({phrases.describe_cause(moves[step], pid)})" if step and not own else ""
        for each in (each for each in replies if each.step == step):
            cause = f" ({phrases.describe_replies(each.messages, pid, each.finished)})"
        rows.append(_cite(step, phrases.describe_facts(same, style.values), (cause, "dim")))
    if rows:
        yield _heading("The facts that clash:" if len(facts) > 1 else "The fact behind it:")
        yield from _limit(rows, MAX_FACTS)


def _describe_cycle(cycle: list[Move], preemptions: list[Preemption]) -> Iterator[Row]:
    before, after = cycle[0].before.world, cycle[-1].after.world
    grown = sorted({variable.name for variable, _, _ in list_changes(before, after)})
    apart = f", apart from higher numbers in {join_words(grown)}" if grown else ""
    span = f"Steps {cycle[0].step} to {cycle[-1].step}"
    yield _heading(f"{span} form a cycle: they end in the state in which they began{apart}.")
    for each in preemptions:
        how = phrases.describe_attempt(each.move) + phrases.describe_answers(each.turned)
        yield _cite(each.move.step, (f"{each.pid} preempts {each.victim}", "warn"), f": {how}")
    if preemptions:
        gain = join_words(sorted({each.gain for each in preemptions}), "or")
        proof = f"Without that step and later attempts, the preempted node {gain}."
        yield _cite(None, (proof, "dim"))
        return
    attempts = [m for m in cycle if m.result.step.sent and not m.delivered]
    yield from _limit([_cite(m.step, phrases.describe_attempt(m)) for m in attempts], MAX_NODES)
    if not attempts and (kinds := _name_sent(cycle)):
        yield _cite(None, f"the nodes keep sending {kinds}")


def _describe_faults(found: Explanation, style: Style) -> Iterator[Row]:
    needed, total = found.needed, len(found.faults)
    if not total and not found.decisive and not found.stale:
        traitors = name_nodes(found.run.first.world.rules.traitors)
        besides = f" besides the Byzantine {traitors}" if traitors else ""
        yield _heading(f"{style.no_faults}{besides}.")
    elif total and needed == []:
        still = "a fair continuation misses the goal" if found.stalled else "it is violated"
        faults = "its one fault" if total == 1 else f"its {total} faults"
        yield _heading(f"This schedule needs no fault: {still} even without {faults}.")
    elif needed:
        everything = {1: "its one fault", 2: "both of its faults"}.get(total, f"all {total} faults")
        share = everything if len(needed) == total else f"{len(needed)} of its {total} faults"
        yield _heading(f"This schedule needs {share}:")
        yield from _limit([*_group_faults(needed)], MAX_FAULTS)


def _group_faults(faults: list[Fault]) -> Iterator[Row]:
    groups: dict[object, list[Fault]] = {}
    for fault in faults:
        envelope = phrases.find_envelope(fault)
        key = (fault.kind, envelope.src, type(envelope.message)) if envelope else fault.position
        groups.setdefault(key, []).append(fault)
    for group in groups.values():
        first, *rest = (fault.move.step for fault in group)
        also = f" (also {name_steps(rest)})" if rest else ""
        row = _cite(first, (phrases.describe_faults(group), "warn"), (also, "dim"))
        yield row._replace(also=tuple(rest))


def _describe_bug(
    found: Explanation, bug: Decisive, moves: dict[int, Move], style: Style
) -> Iterator[Row]:
    if bug.error:
        yield _heading(f"The correct code cannot follow this schedule: {add_full_stop(bug.error)}")
        return
    if not bug.steps:
        same = "misses the goal" if found.stalled else "violates it"
        yield _heading(f"In this schedule the correct code {same} too, without the bug {bug.bug}.")
        return
    first, remedy = bug.steps[0], "reaches the goal" if found.stalled else "avoids it"
    if first > found.step:
        yield _heading(f"From here on, the correct code {remedy}:")
    else:
        yield _heading(f"The decisive step, where the correct code {remedy}:")
        what = phrases.describe_move(moves[first]) if first else "the nodes start"
        yield _cite(first, what, (_describe_other_steps(bug, found.step), "dim"))
    compared = (
        phrases.compare_results(*bug.results, found.facts, style.contrasts) if bug.results else ()
    )
    if differences := [*compared]:
        more = "; …" if len(differences) > MAX_DIFFERENCES else ""
        yield _cite(None, "with the bug, ", "; ".join(differences[:MAX_DIFFERENCES]), more)
    if bug.rule:
        yield from _describe_rule(bug.rule)


def _describe_other_steps(bug: Decisive, last: int) -> str:
    if bug.needs == "later":
        return " (and from then on)"
    conjunction = "and" if bug.needs == "all" else "or"
    steps = [step for step in bug.steps[1:] if step <= last]
    places = [f"at {name_steps(steps, conjunction)}"] if steps else []
    places += ["after this run"] if bug.steps[-1] > last else []
    return f" ({conjunction} {f', {conjunction} '.join(places)})" if places else ""


def _describe_rule(rule: Rule) -> Iterator[Row]:
    places = ", ".join(version.place for version in (rule.wrong, rule.right) if version)
    name = (rule.right or rule.wrong).name
    yield _cite(None, f"the {'field' if rule.is_field else 'rule'} {name} ", (f"({places})", "dim"))
    labels = ("bug", "bad"), ("correct", "good")
    for (label, tag), lines in zip(labels, rule.find_difference(), strict=True):
        shown = [(text, "code") for text in lines]
        if len(shown) > MAX_CODE_LINES + 1:
            shown[MAX_CODE_LINES:] = [(f"… {len(lines) - MAX_CODE_LINES} more lines", "dim")]
        for number, cell in enumerate(shown or [("has no such code", "dim")]):
            head = " " * MARGIN + f"{'' if number else label:<9}"
            yield _make_row((head, tag), cell, indent=len(head) + 4)


def _describe_loss(lost: LostState) -> Row:
    fields = [f"{lost.pid}.{name} = {format_value(value)}" for name, value in lost.fields]
    return _cite(lost.step, join_words(fields, "and" if lost.together else "or"))


def _describe_stall(found: Explanation, stalled: Rerun) -> Iterator[Row]:
    last, waiting = stalled.last, defaultdict[str, set[str]](set)
    for wait in found.waits:
        waiting[wait.kind + _describe_senders(wait)].update(wait.pids)
    for request in last.requests:
        if request.pending and request.pid not in last.world.down:
            waiting[f"the result of {format_value(request.input)}"].add(request.pid)
    rows = [
        _cite(None, f"{name_nodes(pids)} {'wait' if len(pids) > 1 else 'waits'} for {what}")
        for what, pids in waiting.items()
    ]
    if rows:
        yield _heading("Who waits for what:")
        yield from _limit(rows, MAX_FACTS)
    if found.waits:
        return
    clients = naturally({pid for pids in waiting.values() for pid in pids})
    shown = clients or found.stuck
    if found.stuck and not clients:
        yield _heading(f"The goal would hold without {name_nodes(shown)}:")
    yield from _limit([_describe_node(last, pid) for pid in shown], MAX_NODES)
    yield _heading(_describe_standstill(stalled))


def _describe_senders(wait: Wait) -> str:
    """Say which senders would do. If that is unknown, name none, since "and" could be false."""
    enough = wait.enough or ([wait.senders] if len(wait.senders) == 1 else [])
    senders, sizes = naturally({pid for each in enough for pid in each}), {*map(len, enough)}
    if len(enough) > 1 and [comb(len(senders), size) for size in sizes] == [len(enough)]:
        if sizes == {1}:
            return f" from {join_words(senders, 'or')}"
        return f" from any {min(sizes)} of {join_words(senders)}"
    return ", or".join(f" from {join_words(each)}" for each in enough)


def _describe_standstill(stalled: Rerun) -> str:
    """Say what the nodes still do in the fair continuation."""
    steps = stalled.steps
    changes = (
        n for n, t in enumerate(steps, 1) if t.before.world.nodes != t.result.state.world.nodes
    )
    late = steps[max(len(steps) // 2, *changes, 0) :] or steps[len(steps) // 2 :]
    kinds = _name_sent(steps[-FAIR_STEPS // 2 :] if len(steps) >= FAIR_STEPS else late)
    if stalled.repeats and kinds:
        return f"In a fair continuation, the nodes keep sending {kinds}."
    return "In a fair continuation, the nodes fall silent."


def _name_sent(steps: Sequence[Move | Taken]) -> str:
    return join_words(sorted({type(e.message).__name__ for s in steps for e in s.result.step.sent}))


def _describe_node(state: State, pid: str) -> Row:
    view = node_view(pid, None, state)
    parts = ["" if view.up else "down", view.status, *(f"{r.name} {r.now}" for r in view.rows)]
    summary = elide(SEPARATOR.join(filter(None, parts)), STATE_COLUMNS)
    return _cite(None, (f"{pid}: ", "name"), summary)
