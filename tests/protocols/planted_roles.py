"""Runs in which a wrong subclass replaces a role, to show that a property notices it."""

from __future__ import annotations

from typing import Any

from playground.catalog.catalog import Bug, ProtocolFile, load
from playground.protocol import Map, Role
from playground.session.session import Session
from tests.helpers import played


def list_new_failures(name: str, role: type[Role], *lines: str, **setup: Any) -> list[str]:
    """Return the properties that fail with `role`, in a run in which none fails without it."""
    assert {*played(name, *lines, setup=setup).verdicts().values()} <= {"holds", "reached"}
    protocol = ProtocolFile(name, load(name).module)
    vars(protocol)["bugs"] = Map({"planted": Bug("planted", role, ())})
    run = Session(protocol, {**setup, "bug": "planted"})
    for line in lines:
        run.say(line)
    return [p for p, verdict in run.verdicts().items() if verdict in ("violated", "blocked")]
