"""Runs one script of faults on several protocols, each in its own lane.

Each turn gives a `ComparisonRow`, which summarises the lanes. Protocols differ in their nodes and
messages, so a script may use `$words`, which each lane defines for itself.

Here a step is one `[[step]]` table. Users see a table that continues the previous one as a part of
the same step, such as 5b. The lesson may stop before the script does; the rest is its *tail*.
"""

import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from pathlib import Path
from typing import Any

from playground.catalog import catalog
from playground.catalog.comparison import Comparison, Lane, load
from playground.catalog.parts import Numbering, Until, check_parts
from playground.files.toml_reader import check_escapes
from playground.notation.commands import Command, CutCommand
from playground.notation.grammar import parse
from playground.session.long_run import LongTask
from playground.session.playback import expectations
from playground.session.playback.expectations import Expectation, flatten
from playground.session.playback.waivers import find_waived
from playground.session.session import Session
from playground.session.waves import plan_wave
from playground.teaching.compare.costs import format_cost, list_measures
from playground.teaching.compare.counterparts import ScriptedLane
from playground.teaching.compare.lane_command import LaneTurn, take_turn
from playground.teaching.compare.summaries import (
    ComparisonRow,
    LaneSummary,
    summarize,
)
from playground.teaching.compare.what_if import WhatIf, parse_what_if, plan_what_if
from playground.text.errors import BadInput, describe_unknown, locate_errors

HISTORY_COMMANDS = frozenset({"undo", "redo", "goto", "bookmark"})
"""Commands that move through the history. They are not suggested, as lanes undo only together."""

PLAY_ON = "play on"
"""What stands in place of a command for a turn in which each lane plays on by itself."""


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
        self._check_lanes()
        self.sessions = {lane.name: self._open_lane(lane) for lane in self.lanes}
        self.turns: list[LaneTurn] = []
        self.rows: list[ComparisonRow] = []
        """The result of each turn."""
        self._check_script()

    def _check_lanes(self) -> None:
        names = [lane.name for lane in self.lanes]
        for name in names:
            if names.count(name) > 1:
                raise BadInput(f'lane "{name}" appears twice; give each lane a unique name')
        headings = [lane.heading for lane in self.lanes]
        for heading in headings:
            if headings.count(heading) > 1:
                raise BadInput(f'two lanes are called "{heading}"; give each lane a unique title')
        if len(self.lanes) < 2:
            raise BadInput(
                f"a comparison needs at least two lanes; choose from {', '.join(self._numbers)}"
            )

    @property
    def titled(self) -> dict[str, Session]:
        """The sessions by what slides call their lanes."""
        return {lane.heading: self.sessions[lane.name] for lane in self.lanes}

    @cached_property
    def scripted(self) -> dict[str, list[Command]]:
        """The commands of the whole script in each lane."""
        written = [line for step in self.comparison.step for line in step.do]
        return {
            lane.name: [parse(each) for line in written for each in self._expand_line(lane, line)]
            for lane in self.lanes
        }

    @cached_property
    def scripted_lanes(self) -> list[ScriptedLane]:
        return [
            ScriptedLane(self.sessions[lane.name], lane.words, self.scripted[lane.name])
            for lane in self.lanes
        ]

    def has_partition(self, turns: int | None = None) -> bool:
        """Check whether the script has a partition, or one of the first `turns` has left one."""
        commands = (command for own in self.scripted.values() for command in own)
        if any(isinstance(each, CutCommand) and each.groups for each in commands):
            return True
        views = (view for row in self.rows[:turns] for view in row.views.values())
        return any(len(view.partition_status.sides) > 1 for view in views)

    @property
    def total(self) -> int:
        """The number of steps in the script, counting each part; see `Numbering`."""
        return len(self.comparison.step)

    @property
    def position(self) -> int:
        """The number of completed steps of the script."""
        return sum(1 for turn in self.turns if turn.complete)

    @property
    def over(self) -> bool:
        """Whether the lesson's last step has been completed. A tail may remain."""
        return self.position >= self.numbering.last

    @property
    def place(self) -> str:
        """The position in the script, such as "5b of 6"."""
        return self.numbering.place(self.position)

    def list_nodes(self) -> list[str]:
        return [pid for session in self.sessions.values() for pid in session.world.nodes]

    def list_commands(self) -> Iterator[str]:
        """Yield the script's commands and the expansions of its `$words`."""
        for step in self.comparison.step:
            yield from step.do
        for lane in self.comparison.lane:
            for expansion in lane.words.values():
                yield from [expansion] if isinstance(expansion, str) else expansion

    def play(self, until: Until | None = None) -> Iterator[ComparisonRow]:
        """Play the script up to the step or part `until`, yielding a row for each part."""
        end = self.numbering.count(until)
        while self.position < end:
            yield self.next()

    def replay(self, position: int, detour: Iterable[str]) -> None:
        """Play to `position`, and then commands, of which "" is a further step. Raises BadInput."""
        while self.position < min(position, self.total):
            self.next()
        for line in detour:
            self.finish(self.begin(line or None))

    def next(self) -> ComparisonRow:
        """Play the next step of the script in all lanes. Raises BadInput if there is none."""
        return self.finish(self.begin())

    def begin(self, line: str | None = None) -> LongTask[LaneTurn]:
        """Start a command, or the script's next step, as a task for `finish`. Raises BadInput.

        A command runs in all lanes, with each lane's `$words`. If it is invalid or every lane
        refuses it, it has no effect.
        """
        if line is None and self.position == self.total:
            raise BadInput("the script has ended")
        if line == PLAY_ON:
            settles = self.has_partition()  # its sides show no messages, and so no waves
            waves = {name: plan_wave(each, settles) for name, each in self.sessions.items()}
            runs = {name: [str(wave)] if wave else [] for name, wave in waves.items()}
            return take_turn(line, self.sessions, runs, scripted=False)
        if line is not None and (what_if := parse_what_if(line)):
            return self._begin_what_if(what_if)
        if line is None:
            written = self.comparison.step[self.position].do
            heading = f"step {self.numbering.label(self.position + 1)} of the script"
        else:
            written = line.split("\n")
            heading = line
        commands = {
            lane.name: [command for each in written for command in self._expand_line(lane, each)]
            for lane in self.lanes
        }
        return take_turn(heading, self.sessions, commands, scripted=line is None)

    def _begin_what_if(self, what_if: WhatIf) -> LongTask[LaneTurn]:
        plan = plan_what_if(what_if, self.scripted_lanes)
        lines: dict[str, list[str]] = {name: [] for name in self.sessions}
        for index, command in plan.commands.items():
            lines[self.lanes[index].name].append(command)
        return take_turn(
            str(what_if), self.sessions, lines, False, plan.summary, settles=plan.settles
        )

    def finish(self, turning: LongTask[LaneTurn]) -> ComparisonRow:
        """Run a task to completion, unless it was stopped, and return its row.

        A stopped step of the script keeps its effects but does not count as done. Raises BadInput
        if every lane refuses a typed command.
        """
        position = self.position
        turn = turning.finish()
        assert turn is not None, "even a stopped task has a result"
        self.turns.append(turn)
        refused = {name: tuple(why) for name, why in turn.refused.items()}
        if not turn.scripted and all(refused.values()):
            self.back()
            raise BadInput(next(iter(refused.values()))[0])
        earlier = self.rows[-1].views if self.rows else {}
        views = {
            name: summarize(session, refused[name], earlier.get(name))
            for name, session in self.sessions.items()
        }
        self.rows.append(self._row_for(position, turn, views))
        return self.rows[-1]

    def _row_for(
        self, position: int, turn: LaneTurn, views: dict[str, LaneSummary]
    ) -> ComparisonRow:
        """Build a turn's row, checking the expectations if it completed a step of the script.

        `position` is the number of steps that were complete before the turn.
        """
        if not turn.complete:
            return ComparisonRow(position, turn.heading, views, [])
        step = self.comparison.step[position]
        shown_number = self.numbering.number(position + 1)  # which the parts of a step share
        compared: list[tuple[str, Expectation]] = []
        for name in self.sessions:
            compared += self._compare(name, step.expect.get(name, {}), shown_number)
        for name, why in turn.raised:
            compared.append((name, Expectation(shown_number, "exception", "none", why, False)))
        costs = {}
        if measures := list_measures(step):
            costs = {name: format_cost(run.state, measures) for name, run in self.sessions.items()}
        return ComparisonRow(position + 1, step.say, views, compared, costs)

    def _compare(
        self, name: str, table: dict[str, Any], number: int
    ) -> Iterator[tuple[str, Expectation]]:
        """Yield the result of each expectation in a lane's table, with the lane's name."""
        session = self.sessions[name]
        for what, expected in flatten(session, table):
            for result in expectations.compare(session, number, what, expected):
                yield name, result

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
        session.history = self.sessions[name].history.copy_current_path()
        return session

    def lines(self, name: str) -> list[str]:
        """Return the commands that a lane has executed."""
        return [line for turn in self.turns for line in turn.lines[name]]

    def end(self) -> list[tuple[str, Expectation]]:
        """Check each lane's final expectations, and report any bug that it does not expect."""
        found: list[tuple[str, Expectation]] = []
        for lane in self.lanes:
            found += self._compare(lane.name, lane.end, 0)
            found += self._find_surprises(lane)
        return found

    def conclude(self) -> list[tuple[str, Expectation]]:
        """Return what can be checked where the script has stopped. Before its end, the final
        expectations do not apply yet, but an unexpected bug counts.
        """
        if self.position == self.total:
            return self.end()
        return [each for lane in self.lanes for each in self._find_surprises(lane)]

    def _find_surprises(self, lane: Lane) -> list[tuple[str, Expectation]]:
        tables = self.list_expectations(lane)
        bugs = expectations.unexpected_bugs(self.sessions[lane.name], tables, "under [lane.end]")
        return [(lane.name, bug) for bug in bugs]

    def warnings(self) -> list[str]:
        """Describe outdated expectations, and the bugs besides those that each lane expects."""
        checked = [*(each for row in self.rows for each in row.expectations), *self.end()]
        warnings = [f"{name}: {result.warning}" for name, result in checked if result.warning]
        for lane in self.lanes:
            session = self.sessions[lane.name]
            further = expectations.further_violations(session, self.list_expectations(lane))
            exemptions = expectations.describe_unknown_exemptions(session)
            warnings += [f"{lane.name}: {warning}" for warning in (*further, *exemptions)]
        return warnings + [each.brief for each in check_escapes(self.file.source, self.path)]

    def list_expectations(self, lane: Lane) -> list[dict[str, object]]:
        return [lane.end, *(step.expect.get(lane.name, {}) for step in self.file.comparison.step)]

    def _expand_line(self, lane: Lane, line: str, *keys: str | int) -> list[str]:
        """Return the commands that a script line stands for in a lane, expanding its `$words`.

        A line that is a single `$word` may expand to any number of commands. `keys` locate the
        line in the file, for errors.
        """
        for word in re.findall(r"\$(\w+)", line):
            if word not in lane.words:
                sentence = describe_unknown(f'word of lane "{lane.name}"', word, lane.words)
                raise BadInput(sentence, self.file.place(*keys) if keys else None)
        if re.fullmatch(r"\$\w+", line):
            expansion = lane.words[line[1:]]
            if isinstance(expansion, list):
                return expansion
            return [expansion] if expansion else []
        return [re.sub(r"\$(\w+)", lambda m: str(lane.words[m.group(1)]), line)]

    def _find_lane(self, name: str) -> Lane:
        for lane in self.comparison.lane:
            if name in (lane.name, lane.protocol, lane.protocol.split("/")[-1]):
                return lane
        known = [n for lane in self.comparison.lane for n in (lane.name, lane.protocol)]
        raise BadInput(describe_unknown(f"lane of {self.path.stem}", name, known))

    def _open_lane(self, lane: Lane) -> Session:
        with locate_errors(self.file.place, "lane", self._numbers[lane.name]):
            protocol = catalog.load(lane.protocol, self.path.parent)
            model = lane.model.over(protocol, protocol.setup(lane.setup))
            waived = find_waived(protocol.properties, model, lane, self.list_expectations(lane))
            return Session(protocol, lane.setup, model, waived)

    def _check_script(self) -> None:
        """Validate the script's questions, and its expectations and syntax in every lane."""
        for number, step in enumerate(self.comparison.step):
            if step.ask and step.ask.answer not in step.ask.choices:
                where = self.file.place("step", number, "ask", "answer")
                raise BadInput(f"the answer {step.ask.answer!r} is not one of the choices", where)
            self._check_lane_names(step.expect, "step", number, "expect")
            self._check_lane_names(step.lanes or (), "step", number, "lanes")
            for lane in self.lanes:
                for index, written in enumerate(step.do):
                    self._check_syntax(lane, written, "step", number, "do", index)
                expected = step.expect.get(lane.name, {})
                self._check_expectations(lane, expected, "step", number, "expect", lane.name)
        for lane in self.lanes:
            self._check_expectations(lane, lane.end, "lane", self._numbers[lane.name], "end")

    def _check_lane_names(self, names: Iterable[str], *keys: str | int) -> None:
        for name in names:
            if name not in self._numbers:
                where = self.file.place(*keys, name)
                raise BadInput(describe_unknown("lane", name, self._numbers), where)

    def _check_syntax(self, lane: Lane, written: str, *keys: str | int) -> None:
        for line in self._expand_line(lane, written, *keys):
            with locate_errors(self.file.place, *keys):
                parse(line)

    def _check_expectations(self, lane: Lane, table: dict[str, Any], *keys: str | int) -> None:
        session = self.sessions[lane.name]
        for what, expected in flatten(session, table):
            with locate_errors(self.file.place, *keys, what):
                expectations.check_in_file(session, what, expected, Comparison, keys)
