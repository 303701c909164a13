"""A doorman who admits one guest, with a slot for the code by which he remembers whom."""

import warnings
from pathlib import Path
from textwrap import indent

from playground.checking.audit.equality import find_conflated
from playground.checking.audit.hidden_state import find_changes, take_snapshot
from playground.checking.audit.trial import make_trial
from playground.session.session import Session
from playground.testing import load

SOURCE = """
from dataclasses import dataclass, field
from functools import cache, cached_property, lru_cache
from playground.protocol import *

class Come(Input): pass
class Knock(Message): pass
class Welcome(Message): pass
class Doze(Timer): pass
{top}

class Guest(Role):
    is_in: bool = False

    @upon(Come)
    def come(self): self.send(Knock(), to="d")

    @upon(Welcome)
    def enter(self, src): self.is_in = True

class Doorman(Role):
    admitted: Pid | None = stable(None)
{members}

    @upon(Knock)
    def answer(self, src):
{handler}
        if self.admitted is None:
            self.admitted = src
            self.send(Welcome(), to=src)

def setup(): return [Guest("a"), Guest("b"), Doorman("d")]
def model(nodes): return Model({model})
def workload(nodes): return [("a", Come()), ("b", Come())]

@always()
def alone(system): return sum(guest.is_in for guest in system.all(Guest)) < 2
"""


def write_doorman(folder, top="", handler="", members="", model="groups={Doorman: 1}"):
    path = folder / "doorman.py"
    parts = {"members": indent(members, " " * 4), "handler": indent(handler, " " * 8)}
    path.write_text(SOURCE.format(top=top, model=model, **parts), encoding="utf-8")
    return str(path)


def open_doorman(folder, *code, **parts):
    return Session(load(write_doorman(folder, *code, **parts)))


def list_remarks(session):
    """Return what the guards of hidden state and equality say after a trial."""
    before = take_snapshot(session)
    trial = make_trial(session)
    with warnings.catch_warnings(action="ignore", category=UserWarning):
        return [*find_changes(session, before, trial), *find_conflated(session, trial)]


def read_line(remark):
    return Path(remark.file).read_text(encoding="utf-8").splitlines()[remark.line - 1].strip()
