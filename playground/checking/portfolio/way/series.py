"""Searches for a path with rising bounds, on the ladders of `--auto`."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from playground.checking.model_checker.caveats import sets_timers
from playground.checking.portfolio.ladders import Ladder, list_ladders
from playground.checking.portfolio.rising_bounds import Point, RisingBounds
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.portfolio.way.counters import Counters
from playground.checking.portfolio.way.question import WayQuestion
from playground.checking.search.auto_report import AutoAttempt
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.core.crash_bounds import tolerated_crashes, unbounded_nodes

SEARCH_STATES = 100_000
"""The most states of one search, also of the plain one."""

_PREREQUISITES = {"forgeries": "corrupt", "reports": "crashes"}
"""The bounds that allow nothing by themselves, each with the one that has to rise with it."""


class PathSeries(RisingBounds):
    """The series that goes on from a `plain` search without a path. It informs `counters`."""

    def __init__(self, question: WayQuestion, plain: SearchOutcome, counters: Counters) -> None:
        self.question = question
        self.plain = plain
        self._counters = counters
        self._has_timers = sets_timers(plain.result)
        options = question.options.limit_states(question.scale(SEARCH_STATES))
        if question.may_recover:
            options = replace(options, recoveries=None)
        else:
            options = replace(options, recoveries=0, given=options.given | {"recoveries"})
        super().__init__(question.session, options, question.progress, question.watch)

    def _list_checked_kinds(self) -> set[str]:
        return {"always"}  # the claim that the condition never holds

    def _list_ladders(self, goals: bool) -> list[Ladder]:
        """Begin each ladder at the plain search. Without a place on it, that has no such bound."""
        ladders = {
            each.name: each for each in list_ladders(self.session.world, self.options, goals)
        }
        if not self.options.asks and (request := self.question.pick_request()):
            ladders["asks"] = Ladder("asks", [(), request])
        if "duplicates" in ladders and None in ladders["duplicates"].values:
            # Any number has no end if each message advances a clock.
            ladders["duplicates"] = Ladder("duplicates", (0, 1, None))
        ladders["crashes"] = self._adapt_crashes(ladders.get("crashes", Ladder("crashes", [0])))
        if len(ladders["crashes"].values) == 1 and not self.session.world.down:
            ladders.pop("reports", None)
        if "corrupt" not in ladders and not self.session.world.corrupt:
            ladders.pop("forgeries", None)  # they would come from an external attacker
        plain = {name: getattr(self.options, name) for name in ladders}
        plain["asks"] = tuple(self.options.asks)
        return [
            ladder._replace(start=ladder.values.index(plain[name]))
            for name, ladder in ladders.items()
            if plain[name] in ladder.values
        ]

    def _adapt_crashes(self, ladder: Ladder) -> Ladder:
        """If no node recovers, end the ladder where the model allows no further one to be down."""
        if self.question.may_recover:
            return ladder
        world = self.session.world
        room = tolerated_crashes(world) + len(unbounded_nodes(world)) - len(world.down)
        return ladder._replace(values=ladder.values[: max(0, room) + 1])

    def _find(self, options: SearchOptions) -> SearchOutcome:
        is_plain = all(
            getattr(options, ladder.name) == ladder.values[ladder.start] for ladder in self.ladders
        )
        if is_plain and self.plain.result.complete:
            return self.plain
        found = self.question.search(options)
        self._has_timers |= sets_timers(found.result)
        self._counters.record(found.result.behaviour)
        return found

    def raise_each(self) -> None:
        """Search one step up each ladder that needs it, until such a search is too large.

        The series alone would share its work with searches that raise several bounds.
        """
        for name in self.list_unraised():
            for point in self._list_steps_up(name):
                if name in self.list_unraised() and not self.is_final:
                    self._attempt(point, self.question.scale(SEARCH_STATES), TimeSlice())
            if name in self.list_unraised():
                return

    def _list_steps_up(self, name: str) -> Iterator[Point]:
        """Yield the point with the next value of a bound, and then the one without any limit, which
        may take fewer states.
        """
        raised = {name, _PREREQUISITES.get(name)}
        point = [
            min(each.start + 1, len(each.values) - 1) if each.name in raised else each.start
            for each in self.ladders
        ]
        yield tuple(point)
        for axis, ladder in enumerate(self.ladders):
            if ladder.name == name and None in ladder.values[point[axis] + 1 :]:
                yield *point[:axis], len(ladder.values) - 1, *point[axis + 1 :]

    def list_unraised(self) -> list[str]:
        """Return the bounds that no complete search has had higher than the plain one."""
        highest = dict(self._list_highest())
        return [
            ladder.name
            for ladder in self.ladders
            if ladder.name not in highest
            and ladder.start + 1 < len(ladder.values)
            and (ladder.name != "timers" or self._has_timers)
        ]

    def report_highest(self) -> dict[str, Any]:
        """Return the highest value of each bound that a complete search has raised."""
        return dict(self._list_highest())

    def _list_highest(self) -> Iterator[tuple[str, Any]]:
        for axis, ladder in enumerate(self.ladders):
            position = max((point[axis] for point in self._list_full()), default=0)
            if position > ladder.start:
                yield ladder.name, ladder.values[position]

    def _list_full(self) -> list[Point]:
        """Return the completed points that include the plain search."""
        return [point for point in self.completed if not self._is_reduced(point)]

    def list_completed(self) -> tuple[AutoAttempt, ...]:
        """Return the largest complete searches that include the plain one."""
        full = [self.completed[point] for point in self._list_full()]
        return tuple(each for each in self._list_largest_completed() if each in full)
