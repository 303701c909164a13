"""The fuzzer tries keys that the workload does not use."""

import pytest

from playground.testing import fuzz, load


@pytest.mark.slow
def test_a_bug_that_depends_on_where_a_key_is_stored_is_found():
    setup = {"n": 2, "N": 1, "R": 1, "W": 1, "readers": 0, "bug": "forgets_hints"}
    with pytest.raises(AssertionError, match="key=x1"):
        fuzz(load("dynamo"), steps=20_000, setup=setup).check()
