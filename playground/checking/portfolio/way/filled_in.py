"""Finds out whether a value that the user did not state decides the answer, by asking again.

An *alternative* is another way to fill in what the set-up leaves open, written as settings. There
is one for each variable that a given state has filled in, which states it as in a new node, and the
protocol may declare more. One that the protocol refuses, or that the script does not fit, is
skipped. So a dependence is reported only with evidence, and may be missed.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from playground.catalog.given_settings import list_stated
from playground.checking.portfolio.way.question import WayQuestion
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.possibility import Dependence
from playground.protocol import Map
from playground.protocol.given import Alternative
from playground.session.given import GivenValue, spell_initial
from playground.session.playback.conditions import read
from playground.session.session import Session
from playground.text.english import join_words
from playground.text.errors import BadInput

ALTERNATIVE_STATES = 10_000
ALTERNATIVE_STEPS = 5_000
"""The states of the search for each alternative, and the events of its random runs."""


def find_dependence(
    question: WayQuestion, found: SearchOutcome, script: Sequence[str], may_rise: bool
) -> Dependence | None:
    """Return the first alternative that gives the opposite of what a search has `found`.

    script    the commands that have led to the question's state
    may_rise  the user has typed no bound, so any run inside the model counts
    """
    if not _leads_to(question.session, script):
        return None
    for alternative in _list_alternatives(question):
        if not question.watch.remaining:
            break
        with suppress(BadInput):
            session = _start_with(question.session, alternative.settings, script)
            other = replace(question, session=session)
            if found.result.violation:
                if _rules_out(other, found):
                    return Dependence(alternative, None)
            elif (trace := _find_run(other, may_rise)) is not None:
                return Dependence(alternative, trace)
    return None


def _rules_out(other: WayQuestion, found: SearchOutcome) -> bool:
    """Return whether a complete search with the bounds of a path finds none."""
    if not found.result.behaviour:  # it is a random run, which has no bounds
        return False
    replayed = other.session.fork()
    condition = read(replayed, other.condition)
    with suppress(BadInput):
        for line in found.trace:
            replayed.execute(line)
        if condition.holds(replayed.state):
            return False
    return other.search(found.options, ALTERNATIVE_STATES).result.complete


def _find_run(other: WayQuestion, may_rise: bool) -> tuple[str, ...] | None:
    found = other.search(other.options, ALTERNATIVE_STATES)
    if may_rise and not found.result.violation:
        found = other.fuzz(other.usual_inputs, ALTERNATIVE_STEPS)
    if found.result.stopped == "interrupt":
        raise KeyboardInterrupt
    return found.trace if found.result.violation else None


def _start_with(session: Session, settings: Mapping[str, str], script: Sequence[str]) -> Session:
    """Play a script with further settings. Raises BadInput."""
    other = Session(session.protocol, {**session.setup, **settings}, session.world.rules.model)
    for line in script:
        other.execute(line)
    return other


def _leads_to(session: Session, script: Sequence[str]) -> bool:
    """Check that the script is the session's whole past, or other answers would be no evidence."""
    try:
        again = _start_with(session, {}, script).world
    except BadInput:
        return False
    world = session.world
    parts = ("nodes", "network", "timers", "down", "cuts")
    return all(getattr(again, name) == getattr(world, name) for name in parts)


def _list_alternatives(question: WayQuestion) -> Iterator[Alternative]:
    session = question.session
    declared = session.protocol.given_states
    if declared is None:
        return
    if declared.alternatives:
        stated = list_stated(session.protocol, session.setup)
        offered = declared.alternatives(session.nodes, stated)
        yield from (each for each in offered if session.setup.keys().isdisjoint(each.settings))
    filled = session.given.filled if session.given else ()
    for variable in declared.variables:
        values = [each for each in filled if each.variable == variable]
        # Perhaps only some nodes can do without the value, and those in the condition matter most.
        values.sort(key=lambda each: each.pid not in question.nodes)
        if alternative := _unfill(session, values):
            yield alternative


def _unfill(session: Session, values: Sequence[GivenValue]) -> Alternative | None:
    """State as many of these variables as in a new node as the protocol accepts."""
    settings: dict[str, str] = {}
    for value in values:
        more = settings | {value.name: spell_initial(session.protocol, session.nodes, value)}
        with suppress(BadInput):
            _start_with(session, more, ())
            settings = more
    facts = [f"{each.name} is {each.value}" for each in values if each.name in settings]
    return Alternative(Map(settings), join_words(facts)) if settings else None
