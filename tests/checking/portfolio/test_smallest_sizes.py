"""`search --auto` accuses no bundled protocol at its smallest sizes, where it gets furthest."""

import inspect

import pytest

from playground.catalog import catalog
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio.check import check_protocol
from playground.checking.search.options import SearchOptions
from playground.search import Bounds
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.advice import describe_violation

GROUPS = {"n", "servers", "participants", "acceptors", "members", "voters"}
CALLERS = {"clients", "proposers", "holders", "readers", "writers", "senders", "receivers"}


def is_allowed(protocol, setup):
    try:
        session = Session(protocol, setup)
        parse_inputs(session)
    except BadInput:
        return False
    return not session.outside()


def shrink(protocol, least):
    """Return the set-up with the fewest nodes, but at least `least` peers, inside the model."""
    setup = {}
    for key, parameter in inspect.signature(protocol.module.setup).parameters.items():
        if key in GROUPS | CALLERS and type(parameter.default) is int:
            sizes = range(least if key in GROUPS else 1, parameter.default)
            allowed = (size for size in sizes if is_allowed(protocol, setup | {key: size}))
            setup[key] = next(allowed, parameter.default)
    return setup


@pytest.mark.slow
@pytest.mark.parametrize("name", catalog.names())
def test_auto_finds_no_bug_at_the_smallest_sizes(name, brief_auto):
    protocol = catalog.load(name)
    alone, in_pairs = shrink(protocol, 1), shrink(protocol, 2)
    for setup in [alone] if alone == in_pairs else [alone, in_pairs]:
        session = Session(protocol, setup)
        options = SearchOptions(auto=True, asks=parse_inputs(session), bounds=Bounds(states=500))
        assert check_protocol(session, options).result.violation is None, describe_violation(
            name, setup
        )
