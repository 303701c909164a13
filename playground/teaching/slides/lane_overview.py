"""The figure of a comparison: a column for each lane, with its verdicts and its operations."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial

from playground.protocol import Pid
from playground.protocol.services import Executed
from playground.session.outlook import STUCK
from playground.teaching.compare.lane_table import SERVICE_WORDS, list_verdicts
from playground.teaching.compare.lanes import SideBySide, summarize
from playground.teaching.compare.verdict_table import Service, tabulate_phases
from playground.teaching.slides.diagram.record import Step
from playground.teaching.slides.diagram.wording import spell_none
from playground.teaching.slides.prose import LINE_SPACING, abridge, measure
from playground.teaching.slides.slide import MARGIN, TEXT_WIDTH, Figure
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.tables import TableRow, draw_table, measure_padding, measure_row
from playground.text.styled_text import Line, line, plain_text, slice_line
from playground.views.partitions import list_servers, node_list, partition_of
from playground.views.view import event_text, group_by_fact, node_view

VerdictRows = Sequence[tuple[str, Sequence[Sequence[Line]]]]
"""The name of each row, and its lines for each lane."""

MAX_COLUMNS, MAX_PHASES, MAX_STATE_ROWS = 5, 4, 3

SIZES = (30, 28, 26, 24, 22)

WAITED = "was pending"

FAULT_WORDS = {"drop": "lost", "forge": "forged", "edit": "edited"}


def tabulate_verdicts(lanes: SideBySide) -> VerdictRows:
    """Return the service that a register gives in each phase, and the verdicts on properties.

    Other protocols are also compared by their number of messages.
    """
    sessions = [*lanes.sessions.values()]
    summaries = [*map(summarize, sessions)]
    pairs = zip(summaries, sessions, strict=True)
    verdicts = [[*map(line, list_verdicts(*pair, named=True))] for pair in pairs]
    phases = tabulate_phases(lanes)[-MAX_PHASES:]
    if not phases:
        counts = [[line(f"{sum(session.state.sent.values())}")] for session in sessions]
        return [("properties", verdicts), ("messages", counts)]
    rows = [(name, [[_word_service(each)] for each in services]) for name, services in phases]
    phase, last = phases[-1]
    for n, (available, _) in enumerate(last if phase in ("overall", "after") else ()):
        if available is False and not any(word in STUCK for _, word in summaries[n].goals):
            rows[-1][1][n] = [line(("… a request is pending", "warn"))]
    return [*rows, ("properties", [each[:1] for each in verdicts])]


def _word_service(service: Service) -> Line:
    return line(("✓ available, consistent", "good") if all(service) else SERVICE_WORDS[service])


def draw_overview(
    runs: Sequence[Snapshot], table: VerdictRows, lanes: range, top: int, bottom: int
) -> Figure:
    """Draw some of the lanes, in the largest text in which all their operations fit."""
    operations = [[*_word_entries(runs[n])] for n in lanes]
    verdicts = [[row[n] for n in lanes] for _, row in table]
    states = [_describe_state(runs[n]) for n in lanes]
    verdicts += [[each or [line(("–", "dim"))] for each in states]] if any(states) else []
    rest = ["state", "operations"] if any(states) else ["operations"]
    names = [line((name, "dim")) for name in ("", *(name for name, _ in table), *rest)]
    titles = [[line((f"{n + 1} ", "dim"), (runs[n].name, "title"))] for n in lanes]
    cells: list[TableRow] = [titles, *verdicts]
    for size in SIZES:
        padding = 2 * measure_padding(size)
        first = round(max(measure(name, size) for name in names)) + padding
        width = (TEXT_WIDTH - first) // len(lanes)
        wrap = partial(_wrap, size=size, room=width - padding)
        rows: list[TableRow] = [
            [[name], *map(wrap, row)] for name, row in zip(names, cells, strict=False)
        ]
        left = bottom - top - sum(measure_row(row, size) for row in rows) - padding // 2
        most = max(left // round(size * LINE_SPACING), 2)
        heights = [[len(wrap([cells])) for cells in each[-most - 1 :]] for each in operations]
        if all(sum(each) <= most and max(each, default=0) <= 2 for each in heights):
            break
    columns = []
    for each in operations:
        kept = each[-most:]
        while len(wrap(kept)) + (len(kept) < len(each)) > most:
            del kept[0]
        hidden = len(each) - len(kept)
        earlier = [line((f"… {hidden} earlier", "dim"))] if hidden else []
        columns.append(wrap([*earlier, *kept]))
    widths = [first, *(width for _ in lanes)]
    return Figure([*draw_table([*rows, [names[-1:], *columns]], widths, size, MARGIN, top)])


def _wrap(lines: Sequence[Line], size: int, room: int) -> list[Line]:
    """Wrap lines, if possible before a reply or the next side of a partition."""
    rows: list[Line] = []
    for cells in lines:
        text = plain_text(cells)
        at = max(text.find(" → ", 4), text.rfind(" | ")) if measure(cells, size) > room else -1
        halves = [slice_line(cells, 0, at), line("    ", *slice_line(cells, at, len(text)))]
        for part in halves if at > 0 else [cells]:
            rows += [row.cells for row in abridge(part, size, 2, room)]
    return rows


@dataclass
class _Entry:
    """A request, an output or a fault. `n` is the last step that changed it."""

    pids: list[Pid]
    text: str
    tag: str
    n: int
    side: str = ""
    reply: str = ""


def _describe_state(run: Snapshot) -> list[Line]:
    """Return the fields that the step shows or checks, for the nodes that are up."""
    views = (node_view(pid, None, run.state) for pid in run.state.world.rules.pids if run.fields)
    facts = (
        (view.pid, f"{row.name} {spell_none(row.now)}")
        for view in views
        for row in (run.track.diagram.wording.choose_rows(view, run.fields) if view.up else ())
    )
    lines = [
        line((f"{node_list(pids.split(','))}: ", "dim"), fact)
        for pids, fact in group_by_fact(facts)
    ]
    if len(lines) > MAX_STATE_ROWS + 1:
        lines[MAX_STATE_ROWS:] = [line(("…", "dim"))]
    return [*map(run.track.hues.paint, lines)]


def _collect_entries(run: Snapshot) -> list[_Entry]:
    """Return a run's requests with their replies, its other outputs and its faults."""
    entries: list[_Entry] = []
    for step in run.track.steps[1 : run.state.step - run.track.start.step + 1]:
        for entry in _list_entries(step, entries):
            last = entries[-1] if entries else None
            if last and entry.tag and (last.text, last.tag) == (entry.text, entry.tag):
                last.pids, last.n = [*dict.fromkeys(last.pids + entry.pids)], entry.n
            else:
                entries.append(entry)
    return entries


def _word_entries(run: Snapshot) -> Iterator[Line]:
    pending = {(r.pid, event_text(r.input)) for r in run.state.requests if r.pending}
    for entry in _collect_entries(run):
        new = entry.n > run.before.step
        who = ", ".join(filter(None, [node_list(entry.pids), entry.side]))
        waits = not (entry.reply or entry.tag) and (entry.pids[0], entry.text) in pending
        reply = "pending" if waits else entry.reply
        cells = line(
            ("▸ " if new else "", "now"),
            (f"{who}: " if who else "", "dim"),
            (entry.text, entry.tag or ("strong" if new else "")),
            (f" → {reply}" if reply else "", "warn" if waits or reply == WAITED else "good"),
        )
        yield run.track.hues.paint(cells)


def _list_entries(step: Step, earlier: Sequence[_Entry]) -> Iterator[_Entry]:
    """Yield a step's new entries, and add its replies to the `earlier` ones."""
    world, record = step.state.world, step.record
    assert record
    groups = partition_of(world).sides
    sides = {pid: f"side {n}" for n, side in enumerate(groups, 1) for pid in side if groups[1:]}
    if step.action == "cut" and sides:
        servers = ([pid for pid in side if pid in list_servers(world)] or side for side in groups)
        named = (f"{sides[side[0]]}: {node_list(side)}" for side in servers)
        yield _Entry([], "partition", "bad", step.n)
        yield _Entry([], " | ".join(named), "dim", step.n)
    elif step.action in ("cut", "heal"):
        yield _Entry([], record.command, "bad" if step.action == "cut" else "good", step.n)
    elif record.src and step.action in FAULT_WORDS:
        yield _Entry([record.src], f"{record.kind} {FAULT_WORDS[step.action]}", "bad", step.n)
    for pid, event in step.events.items():
        if event.action == "ask":
            yield _Entry([pid], event.cause, "", step.n, sides.get(pid, ""))
        elif event.action in ("crash", "recover", "corrupt"):
            yield _Entry([pid], event.cause, "warn" if event.action == "recover" else "bad", step.n)
    for pid, output in record.told:
        answered = (r for r in step.state.requests if (r.pid, r.reply) == (pid, output))
        asked = {step.events[pid].cause, *(event_text(request.input) for request in answered)}
        unanswered = (e for e in earlier if e.text in asked and e.pids == [pid] and not e.reply)
        entry = next((each for each in unanswered if not each.tag), None)
        if entry and entry.side and not sides:  # it was not answered during the partition
            entry.reply = WAITED
            yield _Entry([pid], entry.text, "", step.n, reply=event_text(output))
        elif entry:
            entry.reply, entry.n = event_text(output), step.n
        elif not isinstance(output, Executed):  # the client reports it
            yield _Entry([pid], f"→ {event_text(output)}", "good", step.n)
