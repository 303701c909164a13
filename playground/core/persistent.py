"""Persistent maps, in which every update returns a new map. Networks and sessions use them.

An update copies a small dict: the whole map, or one shard of a large one.
"""

from collections.abc import Iterator, Mapping
from itertools import chain
from typing import Any, cast

MAX_COPIED_SIZE = 100
"""The size up to which copying a whole dict is faster than finding and copying a shard."""

SHARD_COUNT = 251
"""A prime, so that keys at regular intervals spread over all shards."""


class PersistentMap[K, V](dict[K, V]):
    """A dict that is never changed. An update of a large one returns a ShardedMap, which has the
    same methods for reading and updating.
    """

    __slots__ = ("_hash",)

    _hash: int

    def set(self, key: K, value: V) -> PersistentMap[K, V]:
        if len(self) > MAX_COPIED_SIZE:
            return cast("PersistentMap[K, V]", ShardedMap.of(self).set(key, value))
        copy = PersistentMap(self)
        copy[key] = value
        return copy

    def delete(self, key: K) -> PersistentMap[K, V]:
        """Return a copy without the key. Raises KeyError if it is missing."""
        if len(self) > MAX_COPIED_SIZE:
            return cast("PersistentMap[K, V]", ShardedMap.of(self).delete(key))
        copy = PersistentMap(self)
        del copy[key]
        return copy

    def __hash__(self) -> int:  # type: ignore[override]  # a dict has no hash
        try:
            return self._hash
        except AttributeError:
            self._hash = hash(frozenset(self.items()))
            return self._hash

    def __reduce__(self) -> tuple[Any, ...]:
        """Omit the cached hash, which differs between processes."""
        return PersistentMap, (dict(self),)


class ShardedMap[K, V](Mapping[K, V]):
    """A large persistent map, split into dicts by key hash. It equals a PersistentMap with the same
    items.
    """

    __slots__ = ("_shards", "_size")

    def __init__(self, shards: list[dict[K, V]], size: int) -> None:
        self._shards = shards
        self._size = size

    @classmethod
    def of(cls, items: Mapping[K, V]) -> ShardedMap[K, V]:
        shards: list[dict[K, V]] = [{} for _ in range(SHARD_COUNT)]
        for key, value in items.items():
            shards[hash(key) % SHARD_COUNT][key] = value
        return cls(shards, len(items))

    def set(self, key: K, value: V) -> ShardedMap[K, V]:
        shards = self._shards.copy()
        at = hash(key) % SHARD_COUNT
        size = self._size if key in shards[at] else self._size + 1
        shards[at] = {**shards[at], key: value}
        return ShardedMap(shards, size)

    def delete(self, key: K) -> ShardedMap[K, V]:
        """Return a copy without the key. Raises KeyError if it is missing."""
        shards = self._shards.copy()
        at = hash(key) % SHARD_COUNT
        shards[at] = shards[at].copy()
        del shards[at][key]
        return ShardedMap(shards, self._size - 1)

    def get(self, key: K, default: Any = None) -> Any:
        return self._shards[hash(key) % SHARD_COUNT].get(key, default)

    def __getitem__(self, key: K) -> V:
        return self._shards[hash(key) % SHARD_COUNT][key]

    def __iter__(self) -> Iterator[K]:
        return chain.from_iterable(self._shards)

    def __len__(self) -> int:
        return self._size

    def __eq__(self, other: object) -> bool:
        if isinstance(other, ShardedMap):
            return self._shards == other._shards  # quick where they are shared
        return super().__eq__(other)

    def __hash__(self) -> int:
        return hash(frozenset(self.items()))

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle without the shards, because key hashes differ between processes."""
        return PersistentMap, (dict(self),)
