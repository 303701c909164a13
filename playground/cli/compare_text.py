"""Prints a comparison as text: after each step of the script, the state of every lane.

A lane is described in short phrases, such as a verdict or a client's last answer. On a terminal, a
comparison with a partition is drawn instead. A lesson may end before its script does; the remaining
steps are played unprinted so that their expectations are checked.
"""

from collections.abc import Iterator
from dataclasses import replace

from playground.catalog.course import CoursePlace
from playground.catalog.parts import Until
from playground.cli.narrate import (
    count_expectations,
    describe_tail,
    print_conclusion,
    print_expectation,
    print_question,
    print_rules,
)
from playground.cli.out import EXIT_FAILED, EXIT_OK, print_table, terminal_width
from playground.cli.styled_out import StyledPrinter
from playground.cli.trace_text import pause
from playground.session.playback.expectations import Expectation
from playground.teaching.compare.differences import goal_facts, output_facts, violation_facts
from playground.teaching.compare.lane_table import list_summaries
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.overview.drawing import OverviewLook, draw_overview
from playground.teaching.compare.overview.recorder import Overview
from playground.teaching.compare.partition_status import PartitionStatus, phases
from playground.teaching.compare.summaries import ComparisonRow, LaneSummary
from playground.text.ascii import to_ascii
from playground.text.english import add_full_stop, join_words
from playground.text.styled_text import Line, line, make_visible, plain_text, width
from playground.views.event_trace import VIOLATION_MARK
from playground.views.hues import Hues
from playground.views.lesson_rules import LessonRules

MAX_LANE_COLUMNS = 26
"""The widest that the column of lane names gets. A longer name shifts the rest of its own line."""

ANSWERS = {True: "yes", False: "no", None: "-"}


class ComparisonPrinter:
    """Prints a comparison at `speed` steps per second, or without pauses if that is None.

    If `verbose`, each lane is a sentence in the notation, and met final expectations are listed.
    `place` is the comparison's position in a course, if it is printed as a part of one.
    """

    def __init__(
        self,
        side_by_side: SideBySide,
        speed: float | None = None,
        verbose: bool = False,
        place: CoursePlace | None = None,
    ) -> None:
        self._lanes = side_by_side
        self._rules = LessonRules(
            side_by_side.comparison, side_by_side.sessions, side_by_side.path, place
        )
        self._speed = speed
        self._verbose = verbose
        self._out = StyledPrinter(Hues(side_by_side.list_commands(), side_by_side.list_nodes()))
        self._overview = Overview(side_by_side, self._out.hues)
        self._drawn: list[str] = []  # the overview that was printed last

    def play(self, until: Until | None = None) -> int:
        """Play to the lesson's end, or to step `until`, and return the exit status."""
        lanes = self._lanes
        title = add_full_stop(lanes.comparison.title)
        self._out.print_line(line((f"{title} Side by side: {', '.join(lanes.sessions)}.", "bold")))
        numbering = lanes.numbering
        printed = numbering.last if until is None else numbering.count(until)
        try:
            self._print_rules_if_due()
            for row in lanes.play(numbering.until(printed)):
                self._print_row(row)
                self._print_rules_if_due()
                pause(self._speed)
            if lanes.over:
                print_conclusion(self._out, lanes.comparison.lesson)
            _print_phases(lanes.rows)
            tail = [each for row in lanes.play(until) for each in row.expectations]
            end = lanes.conclude()
        except KeyboardInterrupt:
            raise KeyboardInterrupt(f"Interrupted at step {lanes.place}.") from None
        print()
        if lanes.position > printed:
            self._out.print_sentence(describe_tail(numbering), "dim")
        return self._print_ending(tail, end)

    def _print_rules_if_due(self) -> None:
        if self._lanes.position == self._rules.due:
            print_rules(self._out, self._rules.list_introduced())

    def _print_ending(
        self, tail: list[tuple[str, Expectation]], end: list[tuple[str, Expectation]]
    ) -> int:
        """Report on the expectations and return the exit status. `tail` are those of the unprinted
        steps, and `end` the final ones, each with the name of its lane.
        """
        rows = self._lanes.rows
        out = self._out
        if listed := [(name, e) for name, e in (*tail, *end) if self._verbose or not e.ok]:
            out.print_prose("", "At the end:")
        for name, expectation in listed:
            print_expectation(out, expectation, self._verbose, name)
        for warning in self._lanes.warnings():
            out.print_sentence(add_full_stop(f"Warning: {warning}"), "warn")
        compared = [e for row in rows for _, e in row.expectations]
        compared += [e for _, e in end]
        out.print_sentence(*count_expectations(compared))
        return EXIT_OK if all(e.ok for e in compared) else EXIT_FAILED

    def _print_row(self, row: ComparisonRow) -> None:
        step = self._lanes.comparison.step[row.number - 1]
        row = replace(row, views=dict(zip(row.views, list_summaries(self._lanes), strict=True)))
        out = self._out
        print()
        heading = f"Step {self._lanes.place}."
        if row.say.strip():
            out.print_prose(row.say, heading, "bold")
        else:
            out.print_line(line((heading, "heading"), (f" {'; '.join(step.do)}.", "bold")))
        columns = terminal_width() if self._lanes.has_partition() else None
        if self._verbose:
            self._print_sentences(row)
        elif columns:
            self._print_overview(columns, asking=step.ask is not None)
        else:
            self._print_lanes(row)
        for name, expectation in row.expectations:
            if not expectation.ok:
                print_expectation(out, expectation, self._verbose, name)
        if step.ask:
            print_question(out, step.ask)
        if step.ask and columns and not self._verbose:
            self._print_overview(columns, asking=False)

    def _print_overview(self, columns: int, asking: bool) -> None:
        """Draw the lanes' sides, unless they read as they did the last time."""
        rows = self._overview.describe_lanes(asking, columns)
        lines = draw_overview(rows, OverviewLook(columns)).lines
        texts = [*map(plain_text, lines)]
        if texts != self._drawn:
            self._drawn = texts
            for cells in lines:
                # One character for each sign keeps the wall straight.
                spelled = tuple((to_ascii(text), tag) for text, tag in cells)
                self._out.print_row(spelled if self._out.in_ascii else cells)

    def _print_sentences(self, row: ComparisonRow) -> None:
        views = row.views if row.differs else {"All protocols": next(iter(row.views.values()))}
        for name, view in views.items():
            self._out.print_sentence(f"{name}: {view}.", indent=2)
            for side in _describe_sides(view.partition_status, named=row.differs):
                self._out.print_sentence(f"{side}.", indent=4)
        for name, cost in row.costs.items():
            self._out.print_sentence(f"Cost of {name} so far: {cost}.", indent=2)

    def _print_lanes(self, row: ComparisonRow) -> None:
        """Print each lane's name and facts, or only "all" and their facts if all are alike."""
        blocks = {name: _list_facts(view, row.costs.get(name)) for name, view in row.views.items()}
        columns = min(max(map(width, blocks)), MAX_LANE_COLUMNS)
        indent = columns + 4  # with the mark and the spaces around the name
        first = next(iter(blocks))
        are_alike = all(block == blocks[first] for block in blocks.values())
        headings = {first: "all"} if are_alike else {name: name for name in blocks}
        for name, heading in headings.items():
            facts, *sides = blocks[name]
            mark = (VIOLATION_MARK, "bad") if row.views[name].violations else " "
            padding = " " * max(columns - width(heading), 0)
            margin = line(mark, " ", (make_visible(heading), "name"), f"{padding}  ")
            self._out.print_facts(margin, facts, indent)
            for side in sides:
                self._out.print_facts(line(" " * indent), side, indent)


def _list_facts(view: LaneSummary, cost: str | None) -> list[list[Line]]:
    """Return a lane's verdicts, last outputs and cost, and then a row for each of its sides."""
    facts = [*violation_facts(view), *goal_facts(view.goal_rows)]
    facts += output_facts(view)
    if cost:
        facts.append((f"{cost} so far", ""))
    facts += [(f"{pid} waits", "warn") for pid in view.partition_status.waiting]
    facts += [(f"refused: {why}", "refusal") for why in view.refused]
    summary = [line((make_visible(text), tag)) for text, tag in facts or [("nothing yet", "dim")]]
    sides = _describe_sides(view.partition_status, named=True)
    return [summary, *([line(make_visible(side))] for side in sides)]


def _describe_sides(partition_status: PartitionStatus, named: bool) -> Iterator[str]:
    """Yield a line for each side of the partition: its availability and its inconsistent clients.

    Nodes are named only if `named` is set, because protocols that behave alike may name their nodes
    differently.
    """
    for status in partition_status.judge_sides():
        clients = (c for c in partition_status.clients if c.side == status.side)
        wrong = [c.who for c in clients if c.consistent is False]
        whom = f" ({join_words(wrong)})" if wrong and named else ""
        is_partitioned = len(partition_status.sides) > 1
        who = status.place if is_partitioned and not named else status.who
        yield f"{who}: {status.verdict}{whom}"


def _print_phases(rows: list[ComparisonRow]) -> None:
    """Print availability and consistency before, during and after each partition, and whether the
    last reads agree.
    """
    if not rows:
        return
    tables: dict[tuple[str, ...], list[list[str]]] = {}  # lanes with the same phases share one
    for name in rows[0].views:
        past = phases(row.views[name].partition_status for row in rows)
        if len(past) > 1:  # a lane with a single phase has nothing to compare
            labels = tuple(label for label, _ in past)
            cells = [f"{ANSWERS[s.available]}, {ANSWERS[s.consistent]}" for _, s in past]
            agreed = ANSWERS[rows[-1].views[name].partition_status.agreed]
            tables.setdefault(labels, []).append([name, *cells, agreed])
    agree = "reads agree?" if terminal_width() else "last reads agree?"  # to fit 80 columns
    for labels, lanes in tables.items():
        print()
        print_table(["Available, consistent?", *labels, agree], lanes)
