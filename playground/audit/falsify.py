"""Finds the properties that nothing makes false, whatever the reason.

A search shows that a property holds in the reachable states. That says nothing if it holds in all
others too. So each property is evaluated on scrambled states until one makes it false, which for a
correct one takes a few tries. A property is reported only after a fair test: one that mostly
raises, runs too long, or reads values that cannot be scrambled gets the benefit of the doubt.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout, suppress
from io import StringIO
from pathlib import Path
from typing import Literal
from warnings import catch_warnings

from playground.audit.constants import list_constants
from playground.audit.examples import Examples, Place
from playground.audit.metering import Meter, OutOfLines
from playground.audit.scrambled_view import ScrambledView, collect_examples, lacks_events
from playground.audit.scrambling import Scrambler
from playground.audit.trial import Trial
from playground.catalog.protocol_index import ROOT
from playground.core import World
from playground.model_checker.properties.view import track_reads, watch_role
from playground.protocol import Property, Role
from playground.protocol.containment import is_protocol_module, is_refused_result
from playground.protocol.non_verdicts import find_function, mute_result_remarks
from playground.session.session import Session

TRIES = 600
"""Only a property that is never false takes them all."""

MAX_LINES = 400_000
"""The lines that all tries of one property may run."""

RATES = (0.15, 0.4, 0.9)
"""The shares of values that a try scrambles. Some violations need most of a state to be in order,
and others need several values to be wrong at once.
"""

_CONFUSIONS = (TypeError, AttributeError, LookupError, ValueError, ArithmeticError, RuntimeError)
"""The errors that a senseless state causes. Any other, as from `assert`, is a way to fail."""

_Outcome = Literal["true", "false", "error"]


def find_never_false(
    session: Session, trial: Trial, properties: Iterable[Property]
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
        return [p for p in own if _Attempt(p, worlds, examples).is_never_false()]
    return []


def _is_own(p: Property) -> bool:
    """Check whether the user wrote the check, or the role to which it is applied."""
    parts = (find_function(p.check), p.each)
    return any(_is_own_module(str(part.__module__)) for part in parts if part)


def _is_own_module(name: str) -> bool:
    file = getattr(sys.modules.get(name), "__file__", None)
    is_bundled = file is not None and Path(file).resolve().is_relative_to(ROOT / "protocols")
    return is_protocol_module(name) and not is_bundled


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


class _Attempt:
    """The tries to make one property false. They do not depend on those of other properties."""

    def __init__(self, p: Property, worlds: list[World], examples: Examples) -> None:
        numbers = [each for each in list_constants([p.check]) if not isinstance(each, str)]
        self._property = p
        self._worlds = worlds
        self._examples = examples
        self._scrambler = Scrambler(examples, numbers)
        self._meter = Meter(MAX_LINES)
        self._reads = set[Place]()
        self._roles = {type(part) for world in worlds for part in world.members(Role)}

    def is_never_false(self) -> bool:
        errors = 0
        for _ in range(TRIES):
            try:
                outcome = self._try()
            except OutOfLines:
                return False
            if outcome == "error":
                errors += 1
            if outcome == "false" or errors > TRIES // 2 or self._scrambler.lacks_examples:
                return False
        observed = (each for each in self._property.sees if each in self._reads)
        return not any(lacks_events(self._examples, each) for each in observed)

    def _try(self) -> _Outcome:
        try:
            views = self._scramble_worlds()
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
            is_confused = isinstance(error, (*_CONFUSIONS, StopIteration))
            return "error" if is_confused and not is_refused_result(error) else "false"
        return "true" if holds else "false"
