"""Runs in which a wrong subclass replaces a role, to see whether a property notices it."""

from __future__ import annotations

from dataclasses import replace
from functools import wraps
from types import ModuleType
from typing import Any

from playground.catalog.catalog import load
from playground.catalog.injection import inject_bug
from playground.protocol import Role
from playground.session.session import Session


def play_planted(protocol: str, wrong: type[Role], script: str, **setup: Any) -> Session:
    """Play commands, separated by semicolons, with `wrong` in place of its base class."""
    original = load(protocol)

    @wraps(original.module.setup)
    def set_up(*args: Any, **options: Any) -> Any:
        return inject_bug(wrong.__name__, wrong, original.module.setup(*args, **options))

    module = ModuleType(original.module.__name__)
    vars(module).update(vars(original.module), setup=set_up)
    run = Session(replace(original, module=module), setup)
    for line in script.split("; "):
        run.say(line)
    return run


def list_failures(protocol: str, wrong: type[Role], script: str, **setup: Any) -> set[str]:
    """Return the properties that fail with `wrong`, but not in the same run of the correct code."""

    def find_failed(run: Session) -> set[str]:
        verdicts = run.verdicts().items()
        return {name for name, said in verdicts if said in ("violated", "blocked", "livelock")}

    correct = Session(load(protocol), setup)
    for line in script.split("; "):
        correct.say(line)
    return find_failed(play_planted(protocol, wrong, script, **setup)) - find_failed(correct)
