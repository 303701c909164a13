"""The fuzzer finds no safety or liveness bug in any bundled protocol, at two sizes.

Before a release, run longer campaigns:

    FUZZ_STEPS=100000 make slow ARGS=tests/fuzz/test_catalog.py
"""

import os
from typing import NamedTuple

import pytest

from playground.catalog.catalog import names
from playground.testing import fuzz, load

STEPS = int(os.environ.get("FUZZ_STEPS", "5000"))

SIZES = (
    "acceptors", "n", "servers", "participants", "clients", "holders", "readers", "senders",
    "voters", "K", "f",
)  # fmt: skip

SECOND_SIZES = {
    "coordination/maekawa_mutex": {"n": 7},
    "impossibility/atm_bank": {"balance": 100},
    "incentives/rational_actors": {"n": 6},
    "replication/viewstamped_replication": {"n": 5},
}
"""These protocols refuse a size that is one above their default."""


class OpenBug(NamedTuple):
    """A property that the fuzzer violates with seed 0 within so many steps."""

    property: str
    steps: int
    reason: str


EARLY_ORDER = "an Order forged before the inner consensus has begun"

OPEN_BUGS = {
    ("synchronous/bg_from_c", "default"): OpenBug(
        "validity", 3_000, f"{EARLY_ORDER} makes a loyal general disobey a loyal commander"
    ),
    ("synchronous/bg_from_c", "second"): OpenBug(
        "validity", 5_000, f"{EARLY_ORDER} makes a loyal general disobey a loyal commander"
    ),
    ("synchronous/ic_from_c", "default"): OpenBug(
        "one_vector", 3_000, f"{EARLY_ORDER} makes loyal generals learn different vectors"
    ),
    ("synchronous/ic_from_c", "second"): OpenBug(
        "one_vector", 5_000, f"{EARLY_ORDER} makes loyal generals learn different vectors"
    ),
    ("coordination/leader_by_consensus", "second"): OpenBug(
        "elected", 14_000, "the goal is promised even if the elected leader crashes permanently"
    ),
    ("coordination/token_mutex", "second"): OpenBug(
        "served",
        25_000,
        "after a NewView input, a client in the critical section waits for an answer to it, "
        "and never issues its Leave",
    ),
}


def second_size(protocol):
    """Add one to the main size.  Most clusters become even, which tests their quorums."""
    if protocol.name in SECOND_SIZES:
        return SECOND_SIZES[protocol.name]
    defaults = {key: parameter.default for key, parameter in protocol.parameters.items()}
    return next({key: defaults[key] + 1} for key in SIZES if defaults.get(key))


def campaign(name, size):
    bug = OPEN_BUGS.get((name, size))
    marks = (
        [pytest.mark.xfail(reason=bug.reason, raises=AssertionError, strict=True)] if bug else []
    )
    return pytest.param(name, size, marks=marks)


@pytest.mark.parametrize("name", names())
def test_a_short_campaign_finds_nothing(name):
    fuzz(load(name), steps=200).check()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "size"), [campaign(name, size) for name in names() for size in ("default", "second")]
)
def test_a_long_campaign_finds_nothing(name, size):
    protocol, bug = load(name), OPEN_BUGS.get((name, size))
    setup = second_size(protocol) if size == "second" else {}
    result = fuzz(protocol, bug.steps if bug else STEPS, setup=setup, seed=0)
    if bug and result.violation and result.violation.property.name != bug.property:
        pytest.fail(f"this is not the expected bug: {result}")
    result.check()
