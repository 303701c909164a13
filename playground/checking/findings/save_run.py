"""Saves a counterexample as a scenario or as a pytest test."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from playground.catalog.catalog import ProtocolFile
from playground.catalog.program_names import is_program
from playground.checking.findings.failing_run import FailingRun
from playground.checking.findings.folding import Counterexample
from playground.checking.findings.saved_tests.follow import Follower
from playground.checking.findings.saved_tests.lines import list_lines
from playground.checking.findings.saved_tests.nearby import Assertion, NearbySearch, is_owed
from playground.checking.findings.saved_tests.script import Script
from playground.files.signing import Signature, check_replaceable
from playground.files.writing import write_text
from playground.notation.commands import Command, MessageCommand
from playground.notation.grammar import parse
from playground.session.playback.portable import relate_protocol, spell_setup
from playground.session.playback.save import format_scenario
from playground.session.session import Session
from playground.text.errors import BadInput

SIGNATURE = Signature("# playground search")
"""A comment in both TOML and Python."""

_TEST_TEMPLATE = '''"""Found by `playground {command}`: {why}."""

from playground.testing import check_run, load

RUN = {run}


def test_{name}_survives_this_run() -> None:
    check_run(load({protocol!r}, __file__), RUN, {setup!r}, {name!r}{options})
'''

MAX_UNFOLDED_PROGRAM_STEPS = 300
"""The length above which the run of a real program keeps its folds, to remain readable."""


def regression_test(
    run: Counterexample, assertion: Assertion, why: str, path: Path, command: str
) -> str:
    """Return a test that follows a run, and checks an assertion."""
    session = run.session
    if session.world.rules.model != session.protocol.model(session.nodes):
        raise BadInput("the scenario changes the model of the protocol; save it as a .toml file")
    p = assertion.property
    if assertion.bug and p.kind == "eventually":
        assertion = assertion._replace(bug=is_owed(session, p))
    elif assertion.bug and session.state.outside:
        # The test also follows faults that the bug can spare.
        assertion = assertion._replace(bug=assertion.is_refuted_by(session))
    # A fixed protocol may need more steps to reach a goal than this run took.
    appended = ["finish"] if assertion.reached else []
    lines = _list_test_lines(run, appended, only_exact=False)
    if not _is_refuted(session, lines, assertion):  # it matters which of two like messages is taken
        lines = _list_test_lines(run, appended, only_exact=True)
    bug_option = "" if assertion.bug else ", bug=False"
    options = [bug_option, ", reached=True" if assertion.reached else ""]
    return _TEST_TEMPLATE.format(
        command=command,
        why=re.sub(r'["\\]', "'", why),
        run="[\n" + "".join(f"    {line!r},\n" for line in lines) + "]",
        name=p.name,
        options="".join(options),
        protocol=relate_protocol(session.protocol.place, path.parent),
        setup=spell_setup(session.protocol, session.setup),
    )


def _list_test_lines(run: Counterexample, appended: Sequence[str], only_exact: bool) -> list[str]:
    """Return a line for each step before the run's ending, and then the commands of that."""
    session = run.session.fork()
    main_part = run.script[: len(run.script) - run.ending]
    ending = run.script[len(main_part) :]
    if ending:
        session.history.go(min(ending[0].steps.start - 1, session.state.step))
    keeps_folds = is_program(session.protocol.name) and len(run.steps) > MAX_UNFOLDED_PROGRAM_STEPS
    folds = [line for line in main_part if line.summary and keeps_folds]
    lines = list_lines(session, folds, only_exact)
    ending_commands = (line.command for line in ending)
    return [*(line.command for line in lines), *_release_at_once([*ending_commands, *appended])]


def _release_at_once(ending: Sequence[str]) -> list[str]:
    """Replace the commands with which an ending releases each held message by its id."""
    others = [line for line in ending if not _is_release(parse(line))]
    return others if len(others) == len(ending) else ["release *", *others]


def _is_release(command: Command) -> bool:
    return isinstance(command, MessageCommand) and command.verb == "release"


def _is_refuted(session: Session, lines: Sequence[str], assertion: Assertion) -> bool:
    """Check whether a test with these lines fails now. A program is not started again for that."""
    if is_program(session.protocol.name):
        return True
    start = session.fork()
    start.history.go(0)
    script = Script(start.fork(), lines)
    saved = Follower(script).follow()
    if assertion.is_refuted_by(saved.session):
        return True
    return bool(NearbySearch(script, saved).find_failures([assertion]))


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


def format_failing_run(failing: FailingRun, path: Path) -> str:
    """Return the run up to a handler's exception as a scenario. Raises BadInput."""
    if path.suffix.lower() == ".py":
        raise BadInput("a run that ends in an exception can't be saved as a test; use a .toml file")
    return format_scenario(failing.scenario(), path)


def write_run(content: str, path: Path) -> None:
    """Write a result of the library, unless that would lose the user's work. Raises BadInput."""
    check_replaceable(path, SIGNATURE, content, remedy="choose another name, or delete it first")
    write_text(SIGNATURE.sign(content), path)
