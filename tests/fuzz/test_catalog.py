"""The fuzzer finds no safety or liveness bug in any bundled protocol, at two sizes."""

import os

import pytest

from playground.catalog.catalog import names
from playground.testing import fuzz, load

SIZES = (
    "acceptors", "n", "servers", "participants", "clients", "holders", "readers", "senders",
    "voters", "K", "f", "balance",
)  # fmt: skip


def second_size(protocol):
    """Add one to the main size.  Most clusters become even, which tests their quorums."""
    defaults = {key: parameter.default for key, parameter in protocol.parameters.items()}
    return next({key: defaults[key] + 1} for key in SIZES if defaults.get(key))


@pytest.mark.parametrize("name", names())
def test_a_short_campaign_finds_nothing(name):
    fuzz(load(name), steps=200).check()


@pytest.mark.slow
@pytest.mark.parametrize("size", ["default", "larger"])
@pytest.mark.parametrize("name", names())
def test_a_long_campaign_finds_nothing(name, size):
    protocol = load(name)
    setup = second_size(protocol) if size == "larger" else {}
    fuzz(protocol, seconds=float(os.environ.get("FUZZ_SECONDS", "4")), setup=setup).check()
