"""Finds the properties that nothing makes false, whatever the reason.

A search shows that a property holds in the reachable states. That says nothing if it holds in all
others too. So each property is evaluated on scrambled states until one makes it false, which for a
correct one takes a few tries. A property is reported only after a fair test: one that mostly
raises, runs too long, or reads values that cannot be scrambled gets the benefit of the doubt.
"""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout, suppress
from dis import opname
from io import StringIO
from typing import Literal
from warnings import catch_warnings

from playground.catalog.modules import is_users_module
from playground.checking.audit.constants import Constants, collect_constants
from playground.checking.audit.examples import Examples, Place
from playground.checking.audit.metering import LineMeter, OutOfLines, TimeLimit
from playground.checking.audit.scrambled_view import ScrambledView, collect_examples
from playground.checking.audit.scrambling import Scrambler
from playground.checking.audit.trial import AuditRuns
from playground.checking.model_checker.properties.view import track_reads, watch_role
from playground.core import World
from playground.protocol import Property, Role
from playground.protocol.accidents.calls import FULL_SHARE
from playground.protocol.accidents.watchdog import call_watched
from playground.protocol.containment import EndlessLoop, is_protocol_module, is_refused_result
from playground.protocol.non_verdicts import find_function, mute_result_remarks
from playground.protocol.observations import Trace
from playground.session.session import Session
from playground.values import Record

TRIES = 800
"""Only a property that is never false takes them all."""

MAX_LINES = 200_000
MAX_WORK = 15_000
"""The lines that all tries of one property may run, and the values that they may scramble."""

RATES = (0.15, 0.4, 0.9)
"""The shares of values that a try scrambles. Some violations need most of a state to be in order,
and others need several values to be wrong at once.
"""

_Outcome = Literal["true", "false", "error"]


def find_never_false(
    session: Session, trial: AuditRuns, properties: Iterable[Property]
) -> list[Property]:
    """Return those of the user's own properties and goals that were true in all scrambled states.

    This runs their code, so it must come after any look at what that code has changed.
    """
    own = [p for p in properties if _is_own(p)]
    worlds = trial.worlds or [session.world]
    if not own:
        return []
    with _silence(), suppress(Exception):  # comparing and hashing values runs the user's code
        examples = collect_examples(trial)
        limit = TimeLimit()
        return [p for p in own if _Attempt(p, worlds, examples).is_never_false(limit)]
    return []


def _is_own(p: Property) -> bool:
    """Check whether the user wrote the check, or the role to which it is applied."""
    parts = (find_function(p.check), p.each)
    return any(is_users_module(str(part.__module__)) for part in parts if part)


@contextmanager
def _silence() -> Iterator[None]:
    """Hide whatever a property says about states that no run has reached."""
    with (
        mute_result_remarks(),
        catch_warnings(action="ignore"),
        redirect_stdout(StringIO()),
        redirect_stderr(StringIO()),
    ):
        yield


def _list_records(p: Property, constants: Constants) -> list[type]:
    """Return the kinds of record that a property looks for: by name, or in its traces."""
    traced = (each.kind for each in p.sees if isinstance(each, Trace))
    events = [kind for kinds in traced if isinstance(kinds, tuple) for kind in kinds]
    return [kind for kind in (*constants.classes, *events) if issubclass(kind, Record)]


def _is_objection(error: BaseException) -> bool:
    """Tell a property's way to stop a search, such as `assert`, from its confusion by a senseless
    state, such as a KeyError.
    """
    if isinstance(error, SystemExit | EndlessLoop) or is_refused_result(error):
        return True
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    if last is None or not is_protocol_module(str(last.tb_frame.f_globals.get("__name__"))):
        return False
    return opname[last.tb_frame.f_code.co_code[last.tb_lasti]] == "RAISE_VARARGS"


class _Attempt:
    """The tries to make one property false. They do not depend on those of other properties."""

    def __init__(self, p: Property, worlds: list[World], examples: Examples) -> None:
        constants = collect_constants([p.check])
        self._property = p
        self._worlds = worlds
        self._lacks_records = not all(map(examples.has_instance, _list_records(p, constants)))
        self._scrambler = Scrambler(examples, constants)
        self._meter = LineMeter(MAX_LINES)
        self._reads = set[Place]()
        self._roles = {type(part) for world in worlds for part in world.members(Role)}

    def is_never_false(self, limit: TimeLimit) -> bool:
        if self._lacks_records:
            return False
        errors = 0
        for _ in range(TRIES):
            if limit.has_ended:
                return False
            try:
                outcome = self._try()
            except OutOfLines, EndlessLoop:
                return False
            if outcome == "error":
                errors += 1
            if outcome == "false" or errors > TRIES // 2:
                return False
            if self._scrambler.lacks_examples or self._scrambler.work > MAX_WORK:
                return False
        return True

    def _try(self) -> _Outcome:
        try:
            views = call_watched(FULL_SHARE, self._scramble_worlds, ())
        except EndlessLoop:
            raise
        except Exception:  # noqa: BLE001 - a record may refuse a scrambled field
            return "error"
        with track_reads() as fields:
            for role in self._roles:
                watch_role(role)
            outcome = self._evaluate(views)
        self._reads.update(fields)
        return outcome

    def _scramble_worlds(self) -> list[ScrambledView]:
        """Return one view, or for a property of steps two: mostly of successive worlds."""
        random = self._scrambler.random
        at = random.randrange(len(self._worlds))
        after = self._scramble_world(self._worlds[at], random.choice(RATES))
        if self._property.kind != "between":
            return [after]
        before = self._worlds[at - 1] if self._scrambler.toss(0.6) else random.choice(self._worlds)
        return [self._scramble_world(before, random.choice((0, *RATES))), after]

    def _scramble_world(self, world: World, rate: float) -> ScrambledView:
        return ScrambledView(world, self._property.sees, self._reads, self._scrambler, rate)

    def _evaluate(self, views: list[ScrambledView]) -> _Outcome:
        try:
            holds = self._meter.call(lambda: bool(self._property(*views)))
        except (Exception, SystemExit) as error:  # noqa: BLE001 - the check is protocol code
            return "false" if _is_objection(error) else "error"
        return "true" if holds else "false"
