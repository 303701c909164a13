"""Saves a counterexample as a scenario or as a pytest test."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from pathlib import Path

from playground.catalog.catalog import ProtocolFile
from playground.catalog.program_names import is_program
from playground.search.failing_run import FailingRun
from playground.search.folding import Counterexample
from playground.search.outcome import SearchOutcome
from playground.session.playback.portable import relate_protocol, spell_setup
from playground.session.playback.save import script_lines, write
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.writing import write_text

_TEST_TEMPLATE = '''"""Found by `playground {command}`: {why}."""

from playground.testing import load, replay

RUN = {run}


def test_{name}_survives_this_run() -> None:
    run = replay(load({protocol!r}, __file__), RUN, {setup!r}, adapt=True)
    assert {claim}
'''

NO_BUG_ASSERTION = "{name!r} in run.verdicts and {name!r} not in run.bugs"
"""The assertion for a bug. A fixed protocol may send more messages, which arrive too late in this
run, so a violation outside the model is allowed.
"""

HOLDS_ASSERTION = 'run.verdicts[{name!r}] != "violated"'

_REACHABLE_ASSERTION = 'run.verdicts[{name!r}] not in ("blocked", "livelock", "violated")'
"""The assertion for a run after which a goal is unreachable, or in which a lasting one is lost."""


def as_test(found: SearchOutcome, path: Path) -> str:
    """Return the source of a test that fails while this run violates the property. Raises BadInput
    if there is no run, or if its scenario overrides the model.
    """
    trace = found.counterexample.unfold()
    broken = found.result.violation
    assert broken is not None
    name = broken.property.name
    claim = NO_BUG_ASSERTION if found.bug else HOLDS_ASSERTION
    if broken.property.kind == "eventually":
        claim = _REACHABLE_ASSERTION
    return regression_test(found.session, trace, name, broken.why(), claim, path, "search")


def regression_test(
    session: Session,
    trace: Sequence[str],
    name: str,
    why: str,
    claim: str,
    path: Path,
    command: str,
) -> str:
    """Return a test that replays a trace from this session and asserts a claim about a property."""
    if session.world.rules.model != session.protocol.model(session.nodes):
        raise BadInput("the scenario changes the model of the protocol; save it as a .toml file")
    lines = [*script_lines(session), *trace]
    run = "[\n" + "".join(f"    {line!r},\n" for line in lines) + "]"
    return _TEST_TEMPLATE.format(
        command=command,
        why=re.sub(r'["\\]', "'", why),
        run=run,
        name=name,
        claim=claim.format(name=name),
        protocol=relate_protocol(session.protocol.place, path.parent),
        setup=spell_setup(session.protocol, session.setup),
    )


def is_saved_run(source: str) -> bool:
    """Check whether a file is a saved counterexample that the user has not extended, so that it may
    be overwritten. Only its text can tell: a test has the template's first words and a single
    definition, and a scenario has the generated title and lesson, and no challenge.
    """
    if source.startswith(_TEST_TEMPLATE.partition("{")[0]):
        return len(re.findall(r"^(?:def|class) ", source, re.MULTILINE)) == 1
    head = r'title = "How .*"\nprotocol = .*\nlesson = "+\n?(Found by (a search|fuzzing):|Then) '
    return bool(re.match(head, source)) and "[challenge]" not in source


def check_destination(given: object, run: Counterexample) -> Path:
    """Return the path at which a result of the library is to be saved. Raises BadInput if the file
    could not replay the run, or would replace the protocol.
    """
    if not isinstance(given, str | os.PathLike):
        raise BadInput(f"save takes the path of a .toml or .py file, not {given!r}")
    path = Path(given)
    protocol = run.session.protocol
    if is_program(protocol.name):
        return path
    if not getattr(protocol.module, "__file__", None):
        raise BadInput(f"this run can't be saved, because {protocol.name} has no file")
    if os.path.realpath(path) == protocol.place:
        raise BadInput(f"{path} is the protocol itself; choose another name")
    failed = {broken.property for broken in run.session.state.broken}
    in_file = ProtocolFile(protocol.name, protocol.module).over(run.session.nodes).properties
    for each in run.session.properties:
        if each not in in_file and (each == run.failed or each.name in failed):
            problem = f"a saved run can't refer to {each.name}, which is not in {protocol.name}"
            raise BadInput(f"{problem}; define or import it there")
    return path


def save_counterexample(found: SearchOutcome, path: Path) -> None:
    """Save the counterexample as a test (.py) or else as a scenario. Raises BadInput."""
    if path.suffix.lower() == ".py":
        write_text(as_test(found, path), path)
    else:
        write(found.scenario(), path)


def save_failing_run(failing: FailingRun, path: Path) -> None:
    """Save the run up to a handler's exception as a scenario. Raises BadInput."""
    if path.suffix.lower() == ".py":
        raise BadInput("a run that ends in an exception can't be saved as a test; use a .toml file")
    write(failing.scenario(), path)
