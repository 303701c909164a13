"""Runs of a highly available protocol in which one role is replaced by a wrong subclass."""

from copy import copy

from playground.catalog.catalog import load
from playground.catalog.injection import inject_bug
from playground.session.session import Session


def play_planted(name, wrong, *lines, setup=None):
    protocol, setup = copy(load(name)), setup or {}
    nodes = inject_bug(wrong.__name__, wrong, protocol.setup(setup))
    object.__setattr__(protocol, "setup_to_start", lambda _: nodes)
    run = Session(protocol, setup)
    for line in lines:
        run.say(line)
    return run
