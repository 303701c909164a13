"""Tests whether the cache of a function, as made by `functools.cache`, holds state.

A cache grows in every search, which is harmless while each result in it equals a fresh one. That
ends if the code changes a result, as in `storage(pid)["vote"] = src`.
"""

from __future__ import annotations

import gc
from contextlib import suppress
from functools import partial
from itertools import islice
from typing import Any

from playground.audit.contents import is_frozen, is_own, read_contents
from playground.protocol.containment import bounded

MAX_RESULTS = 8
"""The most results of one function to compute again."""


def find_changed_result(cached: Any) -> bool:
    """Check whether the cache of a user's function has a result that the function does not give."""
    function = cached.__wrapped__
    if not is_own(function):
        return False
    for key in _list_keys(cached):
        with suppress(Exception):  # the function may depend on more than its arguments
            arguments, keywords = _split_key(key, cached.cache_parameters()["typed"])
            kept = bounded(partial(cached, *arguments, **keywords))
            if is_frozen(kept):
                continue
            fresh = bounded(partial(function, *arguments, **keywords))
            contents = read_contents(kept)
            if contents.opaque or contents.find_difference(read_contents(fresh)) is not None:
                return True
    return False


def _list_keys(cached: Any) -> list[Any]:
    """Return the first keys of the cache, which only the garbage collector can reach."""
    size = cached.cache_info().currsize
    tables = [each for each in gc.get_referents(cached) if type(each) is dict]
    # A bounded cache refers to its results first, which may be dicts too.
    caches = [table for table in tables if table is not vars(cached) and len(table) == size]
    return [*islice(caches[-1], MAX_RESULTS)] if caches else []


def _split_key(key: Any, is_typed: bool) -> tuple[tuple[Any, ...], dict[str, Any]]:
    """Return the arguments of a call from its key in the cache.

    A key is a single number or string, or else a tuple: the positional arguments, then a mark and
    the names and values of any others, and in a typed cache the type of each value.
    """
    if type(key) is not tuple:
        return (key,), {}
    mark = next((at for at, part in enumerate(key) if type(part) is object), None)
    if mark is None:
        return key[: len(key) // 2] if is_typed else key, {}
    named = key[mark + 1 :]
    count = (len(named) - mark) // 3 if is_typed else len(named) // 2
    return key[:mark], {named[2 * at]: named[2 * at + 1] for at in range(count)}
