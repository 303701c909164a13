"""A condition that is asked of a session's state, and the two ways to look for a run to it."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from playground.checking.fuzz.paths import fuzz_path
from playground.checking.fuzz.planning import Scope, make_path_plan
from playground.checking.fuzz.report import relay_progress
from playground.checking.fuzz.runs.inputs import AskTemplate, FreshValue, Inputs, Template
from playground.checking.fuzz.workload import vary_workload
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.driver import DriverResult
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.campaign import Budget
from playground.checking.model_checker.result import Progress
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.search.find import build_outcome, convert_errors, deny_goal, find_path
from playground.checking.search.options import GIVEN_INPUTS, SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.core import Ask
from playground.protocol import Pid, Property, Role, System
from playground.protocol.detector import Oracle
from playground.session.playback.conditions import read
from playground.session.playback.predicates import Condition
from playground.session.session import Session

SMALL_CLUSTER = 8
"""The number of nodes above which a state costs so much more that the work is reduced."""


@dataclass(frozen=True)
class WayQuestion:
    """Whether `condition` can follow the session's state.

    options  those of the plain search, without a time limit unless the user has typed one
    watch    that limit, which all searches share
    """

    session: Session
    condition: str
    options: SearchOptions
    progress: Callable[[Progress], None]
    watch: Stopwatch

    @cached_property
    def parsed(self) -> Condition:
        return read(self.session, self.condition)

    @cached_property
    def words(self) -> list[str]:
        """The names and numbers in the condition."""
        return re.findall(r"\w+", self.condition)

    @cached_property
    def nodes(self) -> frozenset[Pid]:
        """The nodes whose fields or outputs the condition is about."""
        subjects = re.findall(r"(?:^|\b(?:and|or|not|before)\s+)(\w+)\s", self.condition)
        owners = re.findall(r"(\w+)\.", self.condition)
        return frozenset(self.session.world.rules.pids).intersection([*subjects, *owners])

    @cached_property
    def casualties(self) -> frozenset[Pid]:
        """The running nodes that the condition wants down."""
        return self.parsed.down - self.session.world.down

    @cached_property
    def goal(self) -> Property:
        """The condition. A traitor's state means nothing, so the nodes in it must stay loyal."""
        stated = self.parsed.goal()
        world = self.session.world
        if not world.rules.model.byzantine:
            return stated
        loyal = self.nodes - world.corrupt

        def check(system: System) -> bool:
            return bool(stated(system)) and loyal <= {node.pid for node in system.correct(Role)}

        return replace(stated, check=check)

    def scale(self, work: int) -> int:
        """Return a number of states or events, reduced for a large cluster."""
        return work * SMALL_CLUSTER // max(SMALL_CLUSTER, len(self.session.nodes))

    def search(self, options: SearchOptions, states: int | None = None) -> SearchOutcome:
        """Search within these options, and at most about this many states."""
        limited = TimeSlice().limit_search(options, states and self.scale(states))
        timed = limited.deduct_time(self.watch.elapsed)
        return replace(find_path(self.session, self.goal, timed, self.progress), options=limited)

    @cached_property
    def usual_inputs(self) -> Inputs:
        """The requests of the plain search and, unless the script has made any, more like them."""
        asks = tuple(self.options.asks)
        if self.is_scripted:
            return Inputs(asks)
        return Inputs(asks or self.variety.workload, self.variety.repeats)

    def list_further_inputs(self) -> Iterator[Inputs]:
        """Yield requests with the values that the condition names, and then those of every kind.

        The usual ones each have a value of their own, but the condition may need one twice.
        """
        variety = self.variety
        usual = self.usual_inputs
        carried = {value for ask in usual.workload for value in _list_values(ask)}
        named = [word for word in dict.fromkeys(self.words) if word in carried]
        repeats = tuple(_put_values(each, named) for each in usual.repeats if named)
        if repeats and repeats != usual.repeats:
            yield Inputs((), repeats)
        if variety.others or variety.repeats != usual.repeats:
            yield replace(variety, workload=usual.workload)

    def fuzz(
        self, inputs: Inputs, steps: int, inspect: Callable[[Behaviour], None] = lambda _: None
    ) -> SearchOutcome:
        """Make random runs with the faults of the model. Raises BadInput and FailingRun."""
        session = self.session
        scope = Scope(asks=inputs.workload, vary=False, reboots=False)
        budget = Budget(self.watch.remaining, self.scale(steps))
        with convert_errors(session, ()):
            plan = make_path_plan(session, scope, deny_goal(self.goal), self.may_recover)
            plan = replace(plan, inputs=inputs)
            progress = relay_progress(self.progress)
            result = fuzz_path(plan, self.options.seed, budget, progress, inspect)
        return build_outcome(session, self.options, DriverResult(result))

    @property
    def is_scripted(self) -> bool:
        """Whether the user has already made requests, which the question is then about."""
        return any(not isinstance(ask.input, Oracle) for ask in self.session.state.list_asks())

    @property
    def may_recover(self) -> bool:
        """A budget of recoveries is for all nodes, also those that the question has crashed."""
        return not self.session.world.down or bool(self.options.recoveries)

    @cached_property
    def variety(self) -> Inputs:
        """The requests that a run may have beyond those of the plain search."""
        if GIVEN_INPUTS in self.options.given:
            return Inputs(())
        workload = parse_inputs(self.session)
        return vary_workload(self.session, workload, [*self.options.asks, *workload])

    def pick_request(self) -> tuple[Ask, ...]:
        """Return a request of the workload for a running node, unless the script has made any."""
        if self.is_scripted:
            return ()
        drawn = (each.make_example() for each in self.variety.repeats)
        asks = (*self.variety.workload, *drawn)
        return tuple(ask for ask in asks if ask.pid not in self.session.world.down)[:1]

    def fit_inputs(self) -> tuple[Ask, ...]:
        """Return the inputs, changed so that they carry the values that the condition names.

        If the workload proposes A and B, a condition about B and C gets those two. More requests
        would make most searches too large.
        """
        asks = list(self.options.asks)
        spare = [ask for ask in asks if _list_values(ask).isdisjoint(self._payloads)]
        for value in self._payloads:
            is_carried = any(value in _list_values(ask) for ask in asks)
            carriers = [] if is_carried else self._list_carriers(value)
            pairs = [(old, new) for old in spare for new in carriers if _is_alike(old, new)]
            if pairs:
                old, new = pairs[0]
                spare.remove(old)
                asks[asks.index(old)] = new
            elif carriers:
                busy = {ask.pid for ask in asks}
                asks.append(min(carriers, key=lambda ask: ask.pid in busy))
        return tuple(asks)

    def fit_nodes(self, plain: SearchOutcome) -> tuple[Ask, ...]:
        """Return the fitted inputs, with a request for each node of the condition that has none and
        stays idle in the `plain` search. A proposer that never proposes decides nothing.
        """
        asks = self.fit_inputs()
        behaviour = plain.result.behaviour
        if behaviour is None:
            return asks
        roles = (body.role for bodies in behaviour.bodies for body in bodies)
        active = {role.pid for role in roles if role != self.session.world.nodes[role.pid]}
        idle = self.nodes - active - {ask.pid for ask in asks}
        requests = {each.pid: each for each in reversed(self.variety.repeats) if each.pid in idle}
        return *asks, *(requests[pid].make_example() for pid in sorted(requests))

    def list_letter_inputs(self) -> list[Ask]:
        """Return a request for each new value of one letter, unless only its case is new."""
        carried = {value for ask in self.variety.workload for value in _list_values(ask)}
        letters = (value for value in self._payloads if len(value) == 1 and value.isalpha())
        new = (letter for letter in letters if letter.swapcase() not in carried)
        return [ask for letter in new for ask in self._list_carriers(letter)[:1]]

    def _list_carriers(self, value: str) -> list[Ask]:
        """Return requests like the workload's, at running nodes, that have this value."""
        usable = [each for each in self.variety.repeats if each.pid not in self.session.world.down]
        changed = [_put_values(each, [value]) for each in usable]
        return [each.make_example() for each in changed if each not in usable]

    @cached_property
    def _payloads(self) -> list[str]:
        """The values in the condition that a request has yet to bring: the words that no node
        knows, and capital letters, which the code may mention as forgeries.
        """
        unknown = [doubt.word for doubt in self.parsed.doubts if doubt.word]
        letters = re.findall(r"(?<![\w.])[A-Z](?![\w.])", self.condition)
        brought = {value for ask in self.session.state.list_asks() for value in _list_values(ask)}
        taken = brought.union(self.session.world.rules.pids)
        return [word for word in dict.fromkeys([*unknown, *letters]) if word not in taken]


def _list_values(ask: Ask) -> set[Any]:
    return {getattr(each, name) for each in (ask.input, *ask.then) for name in each.names()}


def _is_alike(one: Ask, other: Ask) -> bool:
    return one.pid == other.pid and type(one.input) is type(other.input)


def _put_values(request: AskTemplate, values: list[str]) -> AskTemplate:
    """Let a request carry one of these values wherever it takes any text."""

    def put(template: Template) -> Template:
        fields = dict(template.fields)
        for name, options in template.fields.items():
            if any(isinstance(one, FreshValue) and type(one.values[0]) is str for one in options):
                fields[name] = values
        return Template(template.kind, fields)

    return AskTemplate(request.pid, tuple(map(put, request.templates)))
