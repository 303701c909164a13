"""Tests whether a cache of `functools` holds state.

A cache grows in every search, which is harmless while each result in it equals a fresh one. That
ends if the code changes a result, as in `storage(pid)["vote"] = src`, or if a result depends on
more than the arguments, as a `cached_property` that reads a node's variables does.
"""

import gc
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from itertools import islice
from typing import Any

from playground.checking.audit.contents import (
    is_frozen,
    is_own,
    list_cached_properties,
    read_contents,
)
from playground.protocol import Role
from playground.protocol.containment import bounded

MAX_RESULTS = 8
"""The most results of one function to compute again."""

MAX_LINES = 20_000
"""The most lines to run for one fresh result. A function may be cached because it is slow."""


def has_stale_result(cached: Any) -> bool:
    """Check whether the cache of a user's function has a result that the function does not give."""
    function = cached.__wrapped__
    if not is_own(function):
        return False
    with suppress(Exception):  # it takes too long, or fails outside a handler
        for key in _list_keys(cached):
            arguments, keywords = _split_key(key, cached.cache_parameters()["typed"])
            kept = bounded(partial(cached, *arguments, **keywords), lines=MAX_LINES)
            if _is_stale(kept, partial(function, *arguments, **keywords)):
                return True
    return False


def find_stale_properties(nodes: Iterable[Role]) -> Iterator[tuple[type[Role], str]]:
    """Yield the roles and names of the cached properties whose result in some node is stale."""
    decided: set[tuple[type[Role], str]] = set()
    for node in nodes:
        role: Any = type(node)
        for name, cached in list_cached_properties(role).items():
            key = role, name
            if name not in vars(node) or key in decided:
                continue
            try:
                is_stale = _is_stale(vars(node)[name], partial(cached.func, node))
            except Exception:  # noqa: BLE001 - it takes too long, or fails outside a handler
                decided.add(key)
                continue
            if is_stale:
                decided.add(key)
                yield key


def _is_stale(kept: object, compute: Callable[[], object]) -> bool:
    contents = read_contents(kept)
    if contents.opaque or any(isinstance(code, type) for code in contents.code):
        return False  # to compute it again would open a second file, or define a second class
    fresh = bounded(compute, lines=MAX_LINES)
    if is_frozen(kept) and kept == fresh:
        return False
    return contents.find_difference(read_contents(fresh)) is not None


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
