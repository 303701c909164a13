"""Runs one script of faults on several protocols, each in its own lane."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from playground.catalog import catalog
from playground.catalog.comparison import Lane, load
from playground.catalog.parts import Numbering, Until, check_parts
from playground.protocol.services import Executed
from playground.session.long_run import LongTask
from playground.session.playback import expectations
from playground.session.playback.expectations import Expectation, flatten
from playground.session.playback.waivers import find_waived
from playground.session.session import Session
from playground.session.verdicts import Status
from playground.teaching.compare.lane_command import Turn, take_turn
from playground.teaching.compare.partition_status import PartitionStatus, partition_status
from playground.text.errors import BadInput, describe_unknown
from playground.text.grammar import parse
from playground.text.property_names import caption, full_title
from playground.values import Map, text
from playground.views.view import event_text

GOAL_PHRASES = {"open": "not reached yet"}
"""The verdicts on a goal that are unclear as a single word."""

HISTORY_COMMANDS = frozenset({"undo", "redo", "goto", "bookmark"})
"""Commands that move through the history. They are not suggested, as lanes undo only together."""


@dataclass(frozen=True)
class LaneSummary:
    """A summary of one lane.

    goals    the verdict of each goal
    outputs  the last output of each node, in the notation; `output_labels` has them for people
    broken   the violated properties; those in `waived` are not shown as failures
    refused  why commands of the last step were refused
    labels   the label of each property, by name

    For a register, `partition_status` has the availability and consistency that its clients see.
    """

    goals: tuple[tuple[str, Status], ...]
    outputs: tuple[tuple[str, str], ...]
    broken: tuple[str, ...]
    refused: tuple[str, ...]
    partition_status: PartitionStatus
    labels: Map[str, str] = Map()
    output_labels: tuple[tuple[str, str], ...] = ()
    waived: tuple[str, ...] = ()

    @property
    def alarms(self) -> list[str]:
        return [name for name in self.broken if name not in self.waived]

    def short_title(self, name: str) -> str:
        return caption(name, self.labels.get(name, ""))

    def full_title(self, name: str) -> str:
        return full_title(name, self.labels.get(name, ""))

    def __str__(self) -> str:
        outputs = ", ".join(f"{pid} {what}" for pid, what in self.output_labels)
        parts = [
            f"{self.full_title(goal)}: {GOAL_PHRASES.get(word, word)}" for goal, word in self.goals
        ]
        parts.append(outputs)
        parts += [f"{pid} waits" for pid in self.partition_status.waiting]
        parts += [f"{self.full_title(name)}: violated" for name in self.broken]
        parts += [f"refused: {line}" for line in self.refused]
        return "; ".join(p for p in parts if p) or "nothing yet"


@dataclass(frozen=True)
class ComparisonRow:
    """One step of the script in all lanes, with the results of its expectations."""

    number: int
    say: str
    views: dict[str, LaneSummary]
    expectations: list[tuple[str, Expectation]]

    @property
    def differs(self) -> bool:
        """Whether the lanes differ in a shared goal's verdict, in their outputs (from any node), in
        violations or refusals, or in availability and consistency.
        """
        views = list(self.views.values())
        shared = set.intersection(*({name for name, _ in v.goals} for v in views))
        register = all(v.partition_status.totals for v in views)
        seen = {
            (
                tuple(sorted((n, w) for n, w in v.goals if n in shared)),
                frozenset(what for _, what in v.outputs),
                bool(v.broken),
                bool(v.refused),
                tuple((s.available, s.consistent) for s in v.partition_status.totals if register),
            )
            for v in views
        }
        return len(seen) > 1


class SideBySide:
    """A comparison and its sessions, one for each lane."""

    def __init__(self, path: Path, lanes: list[str] | None = None) -> None:
        """Load a comparison with only the given lanes, selected by name or protocol, in that order.

        For a script without lanes, `lanes` names the protocols. Raises BadInput.
        """
        self.path = path
        self.file = load(path, lanes or [])
        self.comparison = self.file.comparison
        check_parts(self.comparison.step, self.file.place)
        self.numbering = Numbering(self.comparison.step)
        self._numbers = {lane.name: i for i, lane in enumerate(self.comparison.lane)}
        self.lanes = [*map(self._find_lane, lanes)] if lanes else self.comparison.lane
        names = [lane.name for lane in self.lanes]
        for name in names:
            if names.count(name) > 1:
                raise BadInput(f"lane {name} appears twice; give each lane a unique name")
        headings = [lane.heading for lane in self.lanes]
        for heading in headings:
            if headings.count(heading) > 1:
                raise BadInput(f"two lanes are called {heading}; give each lane a unique title")
        if len(self.lanes) < 2:
            raise BadInput(
                f"a comparison needs at least two lanes; choose from {', '.join(self._numbers)}"
            )
        self.sessions = {lane.name: self._open_lane(lane) for lane in self.lanes}
        self.turns: list[Turn] = []
        self.rows: list[ComparisonRow] = []
        """The result of each turn."""
        self._check()

    @property
    def titled(self) -> dict[str, Session]:
        """The sessions by what slides call their lanes."""
        return {lane.heading: self.sessions[lane.name] for lane in self.lanes}

    @property
    def total(self) -> int:
        """The number of steps in the script, counting each part; see `Numbering`."""
        return len(self.comparison.step)

    @property
    def done(self) -> int:
        """The number of completed steps of the script."""
        return sum(turn.complete for turn in self.turns)

    @property
    def over(self) -> bool:
        """Whether the lesson's last step has been completed. A tail may remain."""
        return self.done >= self.numbering.last

    @property
    def place(self) -> str:
        """The position in the script, such as "5b of 6"."""
        return self.numbering.place(self.done)

    def list_commands(self) -> Iterator[str]:
        """Yield the script's commands and the expansions of its `$words`."""
        for step in self.comparison.step:
            yield from step.do
        for lane in self.comparison.lane:
            for meant in lane.words.values():
                yield from [meant] if isinstance(meant, str) else meant

    def play(self, until: Until | None = None) -> Iterator[ComparisonRow]:
        """Play the script up to the step or part `until`, yielding a row for each part."""
        end = self.numbering.count(until)
        while self.done < end:
            yield self.next()

    def next(self) -> ComparisonRow:
        """Play the next step of the script in all lanes. Raises BadInput if there is none."""
        return self.finish(self.begin())

    def say(self, line: str) -> ComparisonRow:
        """Execute a command in all lanes, expanding each lane's `$words`.

        Raises BadInput, with no effect, if the command is invalid or every lane refuses it.
        """
        return self.finish(self.begin(line))

    def begin(self, line: str | None = None) -> LongTask[Turn]:
        """Start a command, or the script's next step, as a task for `finish`. Raises BadInput."""
        if line is None and self.done == self.total:
            raise BadInput("the script has ended")
        written = self.comparison.step[self.done].do if line is None else line.split("\n")
        meant = {
            lane.name: [m for each in written for m in self._expand_line(lane, each)]
            for lane in self.lanes
        }
        heading = line
        if heading is None:
            heading = f"step {self.numbering.label(self.done + 1)} of the script"
        return take_turn(heading, self.sessions, meant, scripted=line is None)

    def finish(self, turning: LongTask[Turn]) -> ComparisonRow:
        """Run a task to completion, unless it was stopped, and return its row.

        A stopped step of the script keeps its effects but does not count as done. Raises BadInput
        if every lane refuses a typed command.
        """
        number = self.done
        turn = turning.finish()
        assert turn is not None, "even a stopped task has a result"
        self.turns.append(turn)
        refused = {name: tuple(why) for name, why in turn.refused.items()}
        if not turn.scripted and all(refused.values()):
            self.back()
            raise BadInput(next(iter(refused.values()))[0])
        last = self.rows[-1].views if self.rows else {}
        views = {n: summarize(s, refused[n], last.get(n)) for n, s in self.sessions.items()}
        self.rows.append(self._row_for(number, turn, views))
        return self.rows[-1]

    def _row_for(self, number: int, turn: Turn, views: dict[str, LaneSummary]) -> ComparisonRow:
        """Build a turn's row, checking the expectations if it completed a step of the script."""
        if not turn.complete:
            return ComparisonRow(number, turn.heading, views, [])
        step = self.comparison.step[number]
        whole = self.numbering.number(number + 1)
        compared = [
            (name, e)
            for name, session in self.sessions.items()
            for what, expected in flatten(session, step.expect.get(name, {}))
            for e in expectations.compare(session, whole, what, expected)
        ]
        compared += [
            (name, Expectation(whole, "exception", "none", why, False)) for name, why in turn.raised
        ]
        return ComparisonRow(number + 1, step.say, views, compared)

    def back(self) -> bool:
        """Undo the last turn in all lanes. Return False if there is none."""
        if not self.turns:
            return False
        for name, step in self.turns.pop().before.items():
            self.sessions[name].history.go(step)
        del self.rows[len(self.turns) :]
        return True

    def copy(self, name: str) -> Session:
        """Return an independent copy of a lane's session."""
        lane = next(lane for lane in self.lanes if lane.name == name)
        session = self._open_lane(lane)
        session.history = self.sessions[name].history.alone()
        return session

    def lines(self, name: str) -> list[str]:
        """Return the commands that a lane has executed."""
        return [line for turn in self.turns for line in turn.lines[name]]

    def end(self) -> list[tuple[str, Expectation]]:
        """Check each lane's final expectations, and report any bug that it does not expect."""
        found: list[tuple[str, Expectation]] = []
        for lane in self.lanes:
            session = self.sessions[lane.name]
            for what, expected in flatten(session, lane.end):
                compared = expectations.compare(session, 0, what, expected)
                found += [(lane.name, e) for e in compared]
            bugs = expectations.unexpected_bugs(session, self.list_expectations(lane))
            found += [(lane.name, e) for e in bugs]
        return found

    def warnings(self) -> list[str]:
        """Describe outdated expectations, and the bugs besides those that each lane expects."""
        further = expectations.further_violations
        checked = [*(each for row in self.rows for each in row.expectations), *self.end()]
        return [f"{name}: {e.warning}" for name, e in checked if e.warning] + [
            f"{lane.name}: {warning}"
            for lane in self.lanes
            for warning in further(self.sessions[lane.name], self.list_expectations(lane))
            + expectations.describe_unknown_exemptions(self.sessions[lane.name])
        ]

    def list_expectations(self, lane: Lane) -> list[dict[str, object]]:
        return [lane.end, *(step.expect.get(lane.name, {}) for step in self.file.comparison.step)]

    def _expand_line(self, lane: Lane, line: str, *keys: str | int) -> list[str]:
        """Return the commands that a script line stands for in a lane, expanding `$variables`.

        A line that is a single variable may expand to any number of commands. `keys` locate the
        line in the file, for errors.
        """
        for word in re.findall(r"\$(\w+)", line):
            if word not in lane.words:
                sentence = describe_unknown(f"word of lane {lane.name}", word, lane.words)
                raise BadInput(sentence, self.file.place(*keys) if keys else None)
        if re.fullmatch(r"\$\w+", line):
            meant = lane.words[line[1:]]
            return meant if isinstance(meant, list) else [meant] if meant else []
        return [re.sub(r"\$(\w+)", lambda m: str(lane.words[m.group(1)]), line)]

    def _find_lane(self, name: str) -> Lane:
        for lane in self.comparison.lane:
            if name in (lane.name, lane.protocol, lane.protocol.split("/")[-1]):
                return lane
        known = [n for lane in self.comparison.lane for n in (lane.name, lane.protocol)]
        raise BadInput(describe_unknown(f"lane of {self.path.stem}", name, known))

    def _open_lane(self, lane: Lane) -> Session:
        try:
            protocol = catalog.load(lane.protocol, self.path.parent)
            model = lane.model.over(protocol, protocol.setup(lane.setup))
            tables = [lane.end, *(step.expect.get(lane.name, {}) for step in self.comparison.step)]
            waived = find_waived(protocol.properties, model, tables)
            return Session(protocol, lane.setup, model, waived)
        except BadInput as error:
            where = self.file.place("lane", self._numbers[lane.name])
            raise error.at(where) from None

    def _check(self) -> None:
        """Validate every command and expectation of the script in every lane."""
        for number, step in enumerate(self.comparison.step):
            if step.ask and step.ask.answer not in step.ask.choices:
                where = self.file.place("step", number, "ask", "answer")
                raise BadInput(f"the answer {step.ask.answer!r} is not one of the choices", where)
            named = [("expect", name) for name in step.expect]
            for key, name in [*named, *(("lanes", name) for name in step.lanes or ())]:
                if name not in self._numbers:
                    where = self.file.place("step", number, key, name)
                    raise BadInput(describe_unknown("lane", name, self._numbers), where)
            for lane in self.lanes:
                for i, written in enumerate(step.do):
                    for line in self._expand_line(lane, written, "step", number, "do", i):
                        self._check_syntax(line, "step", number, "do", i)
                expected = step.expect.get(lane.name, {})
                self._check_expectations(lane, expected, "step", number, "expect", lane.name)
        for lane in self.lanes:
            self._check_expectations(lane, lane.end, "lane", self._numbers[lane.name], "end")

    def _check_syntax(self, line: str, *keys: str | int) -> None:
        try:
            parse(line)
        except BadInput as error:
            raise error.at(self.file.place(*keys)) from None

    def _check_expectations(self, lane: Lane, table: dict[str, Any], *keys: str | int) -> None:
        session = self.sessions[lane.name]
        for what, expected in flatten(session, table):
            try:
                expectations.check(session, what, expected)
            except BadInput as error:
                raise error.at(self.file.place(*keys, what)) from None


def summarize(
    session: Session, refused: tuple[str, ...] = (), last: LaneSummary | None = None
) -> LaneSummary:
    """Summarize the current state of a session. `last` is the summary before, if any."""
    words = session.verdicts()
    goals = [p.name for p in session.properties if p.kind == "eventually"]
    told = session.state.told
    outputs = {
        pid: told[pid].output
        for pid in session.world.rules.pids
        if pid in told and not isinstance(told[pid].output, Executed)  # the client reports it
    }
    return LaneSummary(
        goals=tuple((name, words[name]) for name in goals if words[name] != "violated"),
        outputs=tuple((pid, text(each).removesuffix("()")) for pid, each in outputs.items()),
        output_labels=tuple((pid, event_text(each)) for pid, each in outputs.items()),
        broken=tuple(name for name, word in words.items() if word == "violated"),
        waived=tuple(each.property for each in session.state.broken if each.waived),
        refused=refused,
        partition_status=partition_status(session, last.partition_status if last else None),
        labels=Map((p.name, p.label) for p in session.properties),
    )
