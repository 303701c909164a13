"""The fuzzer tries keys that the workload does not use."""

import pytest

from playground.testing import fuzz, load


@pytest.mark.slow
def test_a_bug_is_also_found_with_a_key_that_is_stored_elsewhere():
    """With the workload's key, the bug needs a failover, which most seeds find first."""
    setup = {"n": 2, "N": 1, "R": 1, "W": 1, "readers": 0, "bug": "forgets_hints"}

    def report(seed):
        with pytest.raises(AssertionError) as failure:
            fuzz(load("dynamo"), steps=20_000, setup=setup, seed=seed).check()
        return str(failure.value)

    assert any("key=x1" in report(seed) for seed in range(20))
