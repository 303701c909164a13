"""Runs in which a subclass with a planted mistake replaces its role."""

from copy import copy
from typing import Any
from unittest.mock import patch

from playground.catalog.catalog import Bug, load
from playground.protocol import Role, Timer
from playground.session.session import Session
from playground.session.verdicts import FAILURES, is_guaranteed
from tests.helpers import played


def play_planted(name: str, wrong: type[Role], script: str, **setup: Any) -> Session:
    """Play commands, separated by semicolons, with `wrong` in place of its base class."""
    protocol = copy(load(name))
    vars(protocol)["bugs"] = {"planted": Bug("planted", wrong, (), "", "")}
    run = Session(protocol, {**setup, "bug": "planted"})
    for line in filter(None, script.split("; ")):
        run.execute(line)
    return run


def list_failed(run: Session) -> set[str]:
    return {name for name, verdict in run.verdicts().items() if verdict in FAILURES}


def list_broken_promises(run: Session) -> set[str]:
    """Return the properties that fail in the run although its model promises them."""
    model = run.world.rules.model
    return {name for name in list_failed(run) if is_guaranteed(model, run.protocol.property(name))}


def list_failures(name: str, wrong: type[Role], script: str, **setup: Any) -> set[str]:
    """Return the properties that fail with the mistake, but not in the same run without it."""
    correct = played(name, *script.split("; "), setup=setup)
    return list_failed(play_planted(name, wrong, script, **setup)) - list_failed(correct)


def notice(name: str, wrong: type[Role], script: str, **setup: Any) -> set[str]:
    """Return the promises that the script breaks with the mistake. Without it, none may break."""
    assert list_broken_promises(played(name, *script.split("; "), setup=setup)) == set()
    return list_broken_promises(play_planted(name, wrong, script, **setup))


class _Further(Timer):
    pass


def list_mechanisms(name: str, wrong: type[Role], script: str) -> set[str]:
    """Return the properties that fail with the mistake only while the role keeps its design."""
    failed = list_failed(play_planted(name, wrong, script))
    with patch.object(wrong, "handlers", {**wrong.handlers, _Further: "start"}):
        return failed - list_failed(play_planted(name, wrong, script))
