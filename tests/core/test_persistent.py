"""Persistent maps behave like copies of a dict."""

import pickle

from hypothesis import given
from hypothesis import strategies as st

from playground.core.persistent import MAX_COPIED_SIZE, PersistentMap

Changes = st.lists(st.tuples(st.booleans(), st.integers(0, 5), st.integers(0, 2)))


@given(st.sampled_from([0, MAX_COPIED_SIZE - 1, 3 * MAX_COPIED_SIZE]), Changes)
def test_an_update_gives_what_it_would_make_of_a_dict(size, changes):
    expected = dict.fromkeys(range(-size, 0), 0)
    current = PersistentMap(expected)
    for sets, key, value in changes:
        before = dict(expected)
        if sets or key not in current:
            after = current.set(key, value)
            expected[key] = value
        else:
            after = current.delete(key)
            del expected[key]
        assert current == before and after == PersistentMap(expected)
        assert hash(after) == hash(PersistentMap(reversed([*after.items()])))
        assert (len(after), after.get(key)) == (len(expected), expected.get(key))
        assert (after == current) == (expected == before)
        current = after
    assert pickle.loads(pickle.dumps(current)) == current
