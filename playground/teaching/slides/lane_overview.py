"""The figure of a comparison: a column for each lane, with its verdicts and its operations."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial

from playground.protocol import Pid
from playground.protocol.services import Executed
from playground.teaching.compare.lane_table import SERVICE_WORDS, list_verdicts
from playground.teaching.compare.lanes import SideBySide, summarize
from playground.teaching.compare.verdict_table import tabulate_phases
from playground.teaching.slides.diagram.layout import name_moment
from playground.teaching.slides.diagram.record import Step
from playground.teaching.slides.prose import LINE_SPACING, abridge, measure
from playground.teaching.slides.slide import MARGIN, TEXT_WIDTH, Figure
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.tables import TableRow, draw_table, measure_padding, measure_row
from playground.text.styled_text import Line, line, plain_text, slice_line
from playground.views.partitions import list_servers, node_list, partition_of
from playground.views.view import event_text

VerdictRows = Sequence[tuple[str, Sequence[Sequence[Line]]]]
"""The name of each row, and its lines for each lane."""

MAX_COLUMNS, MAX_PHASES = 5, 4

SIZES = (32, 30, 28, 26, 24, 22)

WAITED = "waited"

BOTH = line(("✓ available, consistent", "good"))


def tabulate_verdicts(lanes: SideBySide) -> VerdictRows:
    """Return the service that a register gives in each phase, and the verdicts on properties."""
    phases = [
        (name, [[BOTH if all(each) else line(SERVICE_WORDS[each])] for each in services])
        for name, services in tabulate_phases(lanes)[-MAX_PHASES:]
    ]
    verdicts = [
        [*map(line, list_verdicts(summarize(session), session, named=True))]
        for session in lanes.sessions.values()
    ]
    return [*phases, ("properties", [each[:1] if phases else each for each in verdicts])]


def draw_overview(
    runs: Sequence[Snapshot], table: VerdictRows, lanes: range, top: int, bottom: int
) -> Figure:
    """Draw some of the lanes, in the largest text in which all their operations fit."""
    operations = [[*_list_operations(runs[n])] for n in lanes]
    names = [line((name, "dim")) for name in ("", *(name for name, _ in table), "operations")]
    for size in SIZES:
        padding = 2 * measure_padding(size)
        first = round(max(measure(name, size) for name in names)) + padding
        width = (TEXT_WIDTH - first) // len(lanes)

        wrap = partial(_wrap, size=size, room=width - padding)
        cells: list[TableRow] = [[[line((runs[n].name, "title"))] for n in lanes]]
        cells += [[verdicts[n] for n in lanes] for _, verdicts in table]
        rows: list[TableRow] = [
            [[name], *map(wrap, row)] for name, row in zip(names, cells, strict=False)
        ]
        left = bottom - top - sum(measure_row(row, size) for row in rows) - padding // 2
        most = max(left // round(size * LINE_SPACING), 2)
        if all(len(each) <= most and len(wrap(each)) <= most for each in operations):
            break
    columns = []
    for each in operations:
        kept = each[-most:]
        while len(wrap(kept)) + (len(kept) < len(each)) > most:
            del kept[0]
        earlier = (
            [line((f"… {len(each) - len(kept)} earlier", "dim"))] if len(kept) < len(each) else []
        )
        columns.append(wrap([*earlier, *kept]))
    widths = [first, *(width for _ in lanes)]
    return Figure([*draw_table([*rows, [names[-1:], *columns]], widths, size, MARGIN, top)])


def _wrap(lines: Sequence[Line], size: int, room: int) -> list[Line]:
    """Wrap lines, if possible before a reply or the next side of a partition."""
    rows: list[Line] = []
    for cells in lines:
        text = plain_text(cells)
        at = max(text.find(" → ", 4), text.rfind(" | ")) if measure(cells, size) > room else -1
        parts = [slice_line(cells, 0, at), line("    ", *slice_line(cells, at, len(text)))]
        rows += [
            r.cells for part in (parts if at > 0 else [cells]) for r in abridge(part, size, 2, room)
        ]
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


def _list_operations(run: Snapshot) -> Iterator[Line]:
    """Yield a run's requests with their replies, its other outputs and its faults."""
    entries: list[_Entry] = []
    for step in run.track.steps[1 : run.state.step - run.track.start.step + 1]:
        for entry in _list_entries(step, entries):
            last = entries[-1] if entries else None
            if last and entry.tag and (last.text, last.tag) == (entry.text, entry.tag):
                last.pids, last.n = [*dict.fromkeys(last.pids + entry.pids)], entry.n
            else:
                entries.append(entry)
    pending = {(r.pid, event_text(r.input)) for r in run.state.requests if r.pending}
    for entry in entries:
        new = entry.n > run.before.step
        who = ", ".join(filter(None, [node_list(entry.pids), entry.side]))
        waits = not (entry.reply or entry.tag) and (entry.pids[0], entry.text) in pending
        reply = "waits" if waits else entry.reply
        cells = line(
            ("▸ " if new else "", "now"),
            (f"{who}: " if who else "", "dim"),
            (entry.text, entry.tag or ("strong" if new else "")),
            (f" → {reply}" if reply else "", "warn" if waits or reply == WAITED else "good"),
        )
        yield run.track.hues.paint(cells)


def _list_entries(step: Step, earlier: Sequence[_Entry]) -> Iterator[_Entry]:
    """Yield a step's new entries, and add its replies to the `earlier` ones."""
    partition = partition_of(step.state.world)
    if step.action in ("cut", "heal"):
        text, tag = name_moment(step)[0]
        servers = list_servers(step.state.world)
        groups = (
            node_list(p for p in side if p in servers) or node_list(side)
            for side in partition.sides
        )
        yield _Entry([], text, tag, step.n)
        if text == "partition":
            named = (f"side {n}: {group}" for n, group in enumerate(groups, 1))
            yield _Entry([], " | ".join(named), "dim", step.n)
    if step.record and step.record.src and step.action in ("drop", "forge", "edit"):
        word = {"drop": "lost", "forge": "forged", "edit": "edited"}[step.action]
        yield _Entry([step.record.src], f"{step.record.kind} {word}", "bad", step.n)
    sides = {pid: n for n, side in enumerate(partition.sides, 1) for pid in side if partition.split}
    for pid, event in step.events.items():
        if event.action == "ask":
            yield _Entry(
                [pid], event.cause, "", step.n, f"side {sides[pid]}" if pid in sides else ""
            )
        elif event.action in ("crash", "recover", "corrupt"):
            yield _Entry([pid], event.cause, "warn" if event.action == "recover" else "bad", step.n)
    for pid, output in step.record.told if step.record else ():
        asked = {
            event_text(r.input) for r in step.state.requests if (r.pid, r.reply) == (pid, output)
        }
        unanswered = (e for e in earlier if e.text in asked and e.pids == [pid] and not e.reply)
        entry = next(unanswered, None)
        if entry and entry.side and not sides:  # it was not answered during the partition
            entry.reply = WAITED
            yield _Entry([pid], entry.text, "", step.n, reply=event_text(output))
        elif entry:
            entry.reply, entry.n = event_text(output), step.n
        elif not isinstance(output, Executed):  # the client reports it
            yield _Entry([pid], f"→ {event_text(output)}", "good", step.n)
