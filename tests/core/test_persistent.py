"""Tests that the pure Python fallback behaves like `immutables.Map`."""

from __future__ import annotations

import pickle
import subprocess
import sys

from hypothesis import given
from hypothesis import strategies as st

from playground.core.persistent import MAX_COPIED_SIZE, CopiedMap, PersistentMap

Changes = st.lists(st.tuples(st.booleans(), st.integers(0, 5), st.integers(0, 2)))


@given(st.sampled_from([0, MAX_COPIED_SIZE - 1, 3 * MAX_COPIED_SIZE]), Changes)
def test_copied_maps_behave_like_the_c_implementation(
    size: int, changes: list[tuple[bool, int, int]]
) -> None:
    others = dict.fromkeys(range(-size, 0), 0)
    copied, shared = CopiedMap(others), PersistentMap(others)
    for sets, key, value in changes:
        before = dict(copied)
        if sets or key not in copied:
            after, shared = copied.set(key, value), shared.set(key, value)
        else:
            after, shared = copied.delete(key), shared.delete(key)
        assert copied == before and after == CopiedMap(shared)
        assert hash(after) == hash(CopiedMap(reversed([*after.items()])))
        assert (len(after), after.get(key)) == (len(shared), shared.get(key))
        assert (after == copied) == (dict(after) == before)
        copied = after
    assert pickle.loads(pickle.dumps(copied)) == copied


def test_a_scenario_plays_identically_with_the_fallback() -> None:
    play = (
        "import sys; sys.modules.update({}); from playground.cli.run import run; run(sys.argv[1:])"
    )
    without = play.replace("{}", "immutables=None")
    told = [
        subprocess.run(
            [sys.executable, "-c", code, "play", "px_duel"], capture_output=True, check=True
        ).stdout
        for code in (play, without)
    ]
    assert told[0] == told[1] and b"All 40 expectations are met." in told[0]
