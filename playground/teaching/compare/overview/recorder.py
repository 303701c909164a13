"""Takes the standing of a comparison's lanes after a turn, from the standing before it.

A standing depends only on the script and on the turns so far, and never changes. So the screen,
which cannot know what the user does next, shows what the slides show, and an undo only has to
forget standings. Each one adds the new steps to a copy of the earlier tracks.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from playground.catalog.comparison import ComparisonStep, Lane
from playground.notation.commands import AskCommand
from playground.teaching.compare.costs import list_measures
from playground.teaching.compare.joined_turns import JoinedTurns
from playground.teaching.compare.lane_command import LaneTurn
from playground.teaching.compare.lane_table import fit_title
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.overview.rows import LaneRow, describe_lane
from playground.teaching.compare.overview.standing import (
    LaneRun,
    LaneSnapshot,
    LaneStanding,
    Standing,
)
from playground.teaching.compare.summaries import ComparisonRow, LaneSummary, summarize
from playground.text.styled_text import line, make_visible
from playground.text.verdict import STUCK, mentions_stuck
from playground.views.hues import Hues
from playground.views.track import Track, find_shared_step, list_checked

MAX_NEW_STEPS = 1000
"""The most steps of one turn that a track takes. After a longer run, it begins anew with these."""


class Overview:
    """Follows a comparison through its turns, also when they are undone."""

    def __init__(self, lanes: SideBySide, hues: Hues) -> None:
        self._lanes = lanes
        self._hues = hues
        self._joining = JoinedTurns(lanes).joining
        self._taken: list[tuple[int, ComparisonRow | None, Standing]] = []
        """Each standing, after the number of turns that it covers and the row of the last."""
        self._described: tuple[Standing, bool, list[LaneRow]] | None = None

    @property
    def standing(self) -> Standing:
        """The standing after the turns so far."""
        rows = self._lanes.rows
        while self._taken and not self._is_current(*self._taken[-1][:2]):
            self._taken.pop()
        known = self._taken[-1][0] if self._taken else 0
        for count in range(known + 1, len(rows) + 1):
            if count == len(rows) or not self._is_joined(count):
                self._take(count)
        if not self._taken:
            self._take(0)
        return self._taken[-1][2]

    def describe_lanes(self, asking: bool, columns: int = 0) -> list[LaneRow]:
        """Return a row for each lane, named to fit `columns`, and with what it has just refused.

        While `asking`, none gives the step's answer away.
        """
        now = self.standing
        if self._described is None or self._described[0] is not now or self._described[1] != asking:
            self._described = now, asking, self._describe(now.pause() if asking else now, asking)
        rows = zip(self._lanes.lanes, self._described[2], strict=True)
        return [row._replace(name=fit_title(lane, columns)) for lane, row in rows]

    def _describe(self, standing: Standing, asking: bool) -> list[LaneRow]:
        rows = []
        for index, lane in enumerate(standing.lanes):
            row = describe_lane(standing, index, asking)
            reasons = lane.summary.refused
            refusals = [line((f"refused: {make_visible(why)}", "refusal")) for why in reasons]
            rows.append(row._replace(marks=[*refusals, *row.marks]))
        return rows

    def _is_current(self, count: int, row: ComparisonRow | None) -> bool:
        """Check whether a standing is the present one, or one that the present builds on."""
        rows = self._lanes.rows
        if not count or count > len(rows):
            return count == len(rows)
        return rows[count - 1] is row and (count == len(rows) or not self._is_joined(count))

    def _is_joined(self, count: int) -> bool:
        """Check whether a turn is shown together with the next, as one key plays both."""
        is_scripted = all(turn.complete for turn in self._lanes.turns[: count + 1])
        return is_scripted and self._joining.is_joined(count)

    def _take(self, count: int) -> None:
        previous = self._taken[-1][2] if self._taken else None
        row = self._lanes.rows[count - 1] if count else None
        self._taken.append((count, row, take_standing(self._lanes, self._hues, previous, count)))


def take_standing(
    lanes: SideBySide, hues: Hues, previous: Standing | None, count: int, is_last: bool = False
) -> Standing:
    """Return the standing after the first `count` turns. `is_last` ends the lesson early.

    A step without requests or outputs keeps showing those of the last that had any. One in which no
    lane moves, and which checks no field, keeps the fields of the step before.
    """
    position = lanes.rows[count - 1].number if count else 0
    is_typed = bool(count) and not lanes.turns[count - 1].complete
    step = lanes.comparison.step[position - 1] if position and not is_typed else ComparisonStep()
    is_at_end = is_last or position == lanes.numbering.last
    is_about_goals = is_at_end or is_typed or _mentions_stuck(step)
    taken = []
    for index, lane in enumerate(lanes.lanes):
        earlier = previous.lanes[index] if previous else None
        now = _follow_lane(lanes, lane, hues, earlier, count, step)
        shows_goals = is_about_goals or _follows_stuck_goal(earlier, step.expect.get(lane.name, {}))
        taken.append(now._replace(shows_goals=shows_goals))
    if any(lane.has_clients_news for lane in taken):
        taken = [lane._replace(since=lane.run.start.step) for lane in taken]
    checked = _list_checked(lanes, step)
    is_still = all(lane.run.state is lane.run.before for lane in taken)
    # A step may only comment on the one before, and a typed command is a question about it.
    if previous and (is_still or is_typed) and not checked:
        checked = [*previous.checked]
    if is_typed:
        names_nodes = _names_nodes_after(lanes.turns[count - 1], previous, taken)
    else:
        names_nodes = _names_nodes(step, taken)
    return Standing(
        taken,
        previous,
        fields=_find_chosen_fields(lanes.comparison.step[:position]),
        checked=checked,
        costs=_list_costs(step) if count else (),
        names_nodes=names_nodes,
        is_typed=is_typed,
        has_partition=lanes.has_partition(count),
    )


def _follow_lane(
    lanes: SideBySide,
    lane: Lane,
    hues: Hues,
    earlier: LaneStanding | None,
    count: int,
    step: ComparisonStep,
) -> LaneStanding:
    """Return a lane's standing after `count` turns, the last of which has played `step`."""
    session = lanes.sessions[lane.name]
    last = session.state.step
    if count < len(lanes.turns):  # a script's own `undo` may have shortened the run since
        last = min(lanes.turns[count].before[lane.name], last)
    if earlier:
        track = earlier.run.track
        shared = find_shared_step(session, earlier.whole.branch, min(track.last, last))
    else:
        expected = list_checked(session, lanes.list_expectations(lane))
        track = Track(session.history.at(0), hues, expected)
        shared = 0
    start = earlier.run.state if earlier else track.start
    if shared < track.start.step or last - shared > MAX_NEW_STEPS:
        track = replace(track, start=session.history.at(max(last - MAX_NEW_STEPS, 0)), taken=[])
    else:
        track = replace(track, taken=track.list_taken(0, shared))
    track.extend(session, last, with_goals=False)
    run = LaneSnapshot(lane.heading, track, start, start, track.get_state(last))
    if step.ask and (answered := track.find_answer(step.ask, max(shared, track.start.step) + 1)):
        paused = track.get_state(answered - 1)
        run = run._replace(before=paused, paused=paused)
    goes_on = earlier is not None and shared == start.step
    since = earlier.since if earlier and goes_on else track.start.step
    if earlier and goes_on and last == shared:  # nothing has happened, so its facts still hold
        whole = earlier.whole
    else:
        whole = LaneRun(session, track, session.history.branch, _names_keys(lanes, lane))
    return LaneStanding(run, whole, _summarize(lanes, lane, count), since)


def _names_keys(lanes: SideBySide, lane: Lane) -> bool:
    """Check whether a lane's script asks for more than one key."""
    asks = (each for each in lanes.scripted[lane.name] if isinstance(each, AskCommand))
    return len({value for ask in asks for name, value in ask.fields if name == "key"}) > 1


def _summarize(lanes: SideBySide, lane: Lane, count: int) -> LaneSummary:
    return lanes.rows[count - 1].views[lane.name] if count else summarize(lanes.sessions[lane.name])


def _follows_stuck_goal(earlier: LaneStanding | None, expected: Mapping[str, object]) -> bool:
    """Check whether a step expects a stuck goal of a lane, or the step before has shown one."""
    was_stuck = earlier is not None and earlier.shows_goals and earlier.is_stuck
    return was_stuck or any(word in expected.values() for word in STUCK)


def _mentions_stuck(step: ComparisonStep) -> bool:
    return mentions_stuck(f"{step.say} {step.ask.question if step.ask else ''}")


def _list_checked(lanes: SideBySide, step: ComparisonStep) -> list[str]:
    """Return the fields that a step checks in any lane."""
    by_lane = (
        list_checked(session, [step.expect.get(name, {})])
        for name, session in lanes.sessions.items()
    )
    return [*dict.fromkeys(name for names in by_lane for name in names)]


def _find_chosen_fields(steps: Sequence[ComparisonStep]) -> Sequence[str] | None:
    """Return the fields that the last of some steps with a choice has chosen."""
    return next((step.fields for step in reversed(steps) if step.fields is not None), None)


def _list_costs(step: ComparisonStep) -> list[str]:
    """Return the measures of cost that a step checks. One without narration counts messages."""
    measures = list_measures(step)
    is_silent = bool(step.do) and not (step.say.strip() or step.ask)
    return ["total"] if is_silent and not measures else measures


def _names_nodes_after(
    typed: LaneTurn, previous: Standing | None, lanes: Sequence[LaneStanding]
) -> bool:
    """Keep the look of the nodes after a command, unless the user has typed the name of one."""
    if previous and previous.names_nodes:
        return True
    return not typed.summary and _names_nodes(ComparisonStep(do=[typed.heading]), lanes)


def _names_nodes(step: ComparisonStep, lanes: Sequence[LaneStanding]) -> bool:
    """Check whether a step's words, or without any its commands, name a node."""
    text = f"{step.say} {step.ask.question} {step.ask.why}" if step.ask else step.say
    words = set(re.findall(r"\w+", text or " ".join(step.do)))
    return any(not words.isdisjoint(lane.run.state.world.rules.pids) for lane in lanes)
