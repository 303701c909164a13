"""What the runs of a campaign without a violation have reached, as text and as JSON."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby
from operator import attrgetter
from typing import Any

from playground.checking.findings.sentences import Sentence, describe_unrun_lines
from playground.checking.fuzz.runs.fuzzer import Fuzzer
from playground.checking.model_checker.exhaustive.coverage import CodeLine
from playground.checking.model_checker.random_runs.reach import Range, Reach
from playground.checking.search.outcome import is_large
from playground.protocol.role import kinds
from playground.session.session import Session
from playground.text.english import join_words


@dataclass(frozen=True)
class Reached:
    """The extent of a campaign's runs.

    ranges    of the integers and the lengths of collections in the correct nodes' variables
    handlers  the handlers that were never called
    lines     the lines that never ran, in methods that were called
    unrun     the same for all methods
    """

    ranges: tuple[Range, ...]
    handlers: tuple[str, ...]
    lines: tuple[CodeLine, ...]
    unrun: tuple[CodeLine, ...] = ()

    def describe(self) -> Iterator[Sentence]:
        if self.ranges:
            yield Sentence("Values reached:")
        for role, ranges in groupby(self.ranges, attrgetter("role")):
            yield Sentence(f"{role}: {', '.join(map(_format_range, ranges))}", indent=2)
        if self.handlers:
            yield Sentence(f"Handlers that never ran: {join_words(self.handlers)}.")
        yield from describe_unrun_lines(self.lines)

    def report(self) -> dict[str, Any]:
        return {
            "ranges": [each._asdict() for each in self.ranges],
            "handlers_never_run": list(self.handlers),
            "lines_never_run": [line._asdict() for line in self.lines],
        }


def _format_range(each: Range) -> str:
    name = f"len({each.variable})" if each.measure == "length" else each.variable
    if each.least == each.greatest:
        return f"{name} always {each.least}"
    return f"{name} {each.least}..{each.greatest}"


def summarize_reach(session: Session, fuzzer: Fuzzer, reach: Reach) -> Reached:
    """Turn the record of all workers into names and lines."""
    ranges = _sort_ranges(session, reach)
    tracer = fuzzer.meter.lines
    if is_large(session):  # starting the nodes again would overrun the time limit
        return Reached(ranges, (), ())
    # The nodes started before the first run, so those lines have not been recorded. Creating a
    # session under the tracer starts them again.
    tracer.trace(Session, session.protocol, session.setup, session.world.rules.model)
    unrun = reach.unrun & tracer.unrun
    plan = fuzzer.plan
    readers = [*(p.check for p in plan.properties), *(p.view for p in plan.projections)]
    shared = tracer.find_methods_used(readers)  # properties run these without the tracer
    lines = [line for line in tracer.list_unrun_lines(unrun) if line.function not in shared]
    handlers = tracer.list_unrun_handlers(unrun)
    return Reached(ranges, handlers, tuple(lines), tracer.list_all_lines(unrun))


def _sort_ranges(session: Session, reach: Reach) -> tuple[Range, ...]:
    """Sort roles and variables in the order of their declaration, not of their discovery. Those
    that the session's nodes lack come last.
    """
    roles = {type(part): None for node in session.world.nodes.values() for part in kinds(node)}
    places = {role.__name__: (at, role.names()) for at, role in enumerate(roles)}

    def locate(named: tuple[str, Range]) -> tuple[int, str, int, Range]:
        variable, each = named
        role_position, variables = places.get(each.role, (len(places), ()))
        position = variables.index(variable) if variable in variables else len(variables)
        return role_position, each.role, position, each

    return tuple(each for _, each in sorted(reach.list_ranges(), key=locate))
