"""A counterexample as a short scenario, which expects the failure and the facts behind it.

Only the line of a fold (see `folding`) has a `summary`. The facts are the values and outputs on
which the explanation rests.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

from playground.catalog.scenario import Scenario, ScenarioStep
from playground.checking.findings.folding import Counterexample
from playground.protocol import Output
from playground.protocol.role import variables
from playground.session.playback.comparisons import parse_comparison
from playground.session.playback.expectations import SUMMARY_KEYS
from playground.session.playback.save import describe_run, expect_verdicts, script_lines
from playground.session.session import Session
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb
from playground.text.errors import BadInput
from playground.values import text
from playground.why.facts import Fact

ROUTINE_VERBS = frozenset({StepVerb.DELIVER, StepVerb.TICK, StepVerb.ADVANCE})
"""The steps that need no narration of their own, because they only continue what was begun."""

MAX_VALUE_LENGTH = 200
"""The length above which a field is not expected, as nobody could read or maintain its value."""


def build_scenario(found: Counterexample, title: str, lesson: str) -> Scenario:
    """Return the run from its initial state as a scenario."""
    before = script_lines(found.session, range(1, found.first + 1))
    start = [ScenarioStep(say="The events before the search.", do=before)] if before else []
    script = _narrate_script(found)
    end = _expect_verdicts(found)
    earlier = found.session.fork()
    for fact in found.explanation.facts if found.explanation else ():
        earlier.history.go(fact.step)
        expected = _expect_fact(earlier, fact)
        if expected == _expect_fact(found.session, fact):
            end |= expected
        elif fact.step in script:  # it has been overwritten since, as an earlier decision is
            script[fact.step].expect.update(expected)
    steps = [*start, *script.values()] or [ScenarioStep()]
    return describe_run(found.session, title, lesson, steps, end)


def _narrate_script(found: Counterexample) -> dict[int, ScenarioStep]:
    """Return the script's steps by the session step at which each ends. A fold, and a step
    that `why` cites, stands alone; any other event is joined by the deliveries that follow it.

    The last step stands alone too. For example, if `why` cites step 3:

        lines   1 ask, 2 deliver, 3 deliver, 4 deliver, 5 deliver, 6 crash
        result  {2: [ask, deliver], 3: [deliver], 5: [deliver, deliver], 6: [crash]}
    """
    fold_ends = (line.steps.stop - 1 for line in found.script if line.summary)
    alone = {*found.cited, *fold_ends, found.session.state.step}
    records = _collect_unfolded_steps(found)
    script: dict[int, ScenarioStep] = {}
    for line in found.script:
        previous = line.steps.start - 1
        last = line.steps.stop - 1
        record = None if line.summary else records[line.steps.start]
        is_routine = record is not None and record.verb in ROUTINE_VERBS and last not in alone
        may_extend_previous = previous in script and previous not in alone
        # A command without steps ends where the previous one did, so it can't have its own key.
        takes_no_step = last in script
        if (is_routine and may_extend_previous) or takes_no_step:
            script[last] = script.pop(previous)
            script[last].do.append(line.command)
        else:
            narration = found.narrate_step(record) if record else found.narrate_fold(line)
            script[last] = ScenarioStep(narration, [line.command])
    return script


def _collect_unfolded_steps(found: Counterexample) -> dict[int, StepRecord]:
    # One replay for each stretch of single steps, because finding a step in a long run is slow.
    stretches = (part for part in found.list_parts() if isinstance(part, range))
    return {record.number: record for steps in stretches for record in found.session.past(steps)}


def _expect_verdicts(found: Counterexample) -> dict[str, Any]:
    """Expect every violation, since playback takes an unexpected one for a new bug."""
    session = found.session
    verdicts = {broken.property: "violated" for broken in session.state.broken}
    if found.failed and found.failed.name not in verdicts:
        verdicts[found.failed.name] = session.verdicts()[found.failed.name]
    return expect_verdicts(session, verdicts)


def _expect_fact(session: Session, fact: Fact) -> dict[str, str]:
    """Return the current values of what a fact is about, as far as a scenario can name that."""
    if fact.pid not in session.world.nodes:
        return {}
    if fact.kind == "down":
        return expect_status(session, fact.pid)
    values: list[tuple[str, Any]]
    if fact.kind == "clock":
        values = [("clock", session.world.local_time(fact.pid))]
    elif isinstance(fact.value, Output) and fact.pid in session.state.last_outputs:
        values = [("output", session.state.last_outputs[fact.pid].output)]
    else:
        fields = variables(session.world.nodes[fact.pid])
        values = [(name, value) for name, value, _ in fields if name in fact.fields]
    expected = expect_values(session, fact.pid, values)
    return {what: value for what, value in expected if len(value) <= MAX_VALUE_LENGTH}


def expect_status(session: Session, pid: str) -> dict[str, str]:
    """Return the expectation that a node is up or down, unless its name is another key."""
    return {} if pid in SUMMARY_KEYS else {pid: "down" if pid in session.world.down else "up"}


def expect_values(
    session: Session, pid: str, values: Iterable[tuple[str, Any]]
) -> Iterator[tuple[str, str]]:
    """Yield an expectation for each of these fields of a node.

    A value that the notation cannot read back, such as an enum in an `int` field, is left out:
    its expectation would make the saved file fail.
    """
    for name, value in values:
        written = text(value)
        with suppress(BadInput):
            comparison = parse_comparison(session, pid, name, written)
            if comparison.meanings and comparison.holds(session.state):
                yield f"{pid}.{name}", written
