"""Runs in which a subclass with a planted mistake replaces its role."""

from __future__ import annotations

from copy import copy
from typing import Any

from playground.catalog.catalog import Bug, load
from playground.protocol import Role
from playground.session.session import Session
from playground.session.verdicts import FAILURES, is_guaranteed
from tests.helpers import played


def list_broken_promises(run: Session) -> set[str]:
    """Return the properties that fail in the run although its model promises them."""
    model = run.world.rules.model
    failed = {name for name, verdict in run.verdicts().items() if verdict in FAILURES}
    return {name for name in failed if is_guaranteed(model, run.protocol.property(name))}


def notice(name: str, wrong: type[Role], script: str, **setup: Any) -> set[str]:
    """Return the promises that the script breaks with the mistake. Without it, none may break."""
    lines = script.split("; ")
    assert list_broken_promises(played(name, *lines, setup=setup)) == set()
    protocol = copy(load(name))
    vars(protocol)["bugs"] = {"planted": Bug("planted", wrong, (), "", "")}
    run = Session(protocol, {**setup, "bug": "planted"})
    for line in lines:
        run.say(line)
    return list_broken_promises(run)
