"""The keys of long kafka and txn-rw-register runs, distributed as Maelstrom's are."""

from itertools import accumulate, count
from random import Random

ACTIVE_KEYS = 10
MAX_WRITES_PER_KEY = 16

_CUMULATIVE_WEIGHTS = tuple(accumulate(2**slot for slot in range(ACTIVE_KEYS)))


class KeyPool:
    """Each slot is twice as likely as the one before.  A new key replaces one that is used up."""

    def __init__(self, random: Random) -> None:
        self._random = random
        self._keys = list(range(ACTIVE_KEYS))
        self._writes = [0] * ACTIVE_KEYS
        self._fresh_keys = count(ACTIVE_KEYS)

    def draw_key(self) -> int:
        return self._keys[self._draw_slot()]

    def draw_write(self) -> tuple[int, int]:
        """Return a key, and a value that has not been written to it."""
        while self._writes[slot := self._draw_slot()] == MAX_WRITES_PER_KEY:
            self._keys[slot] = next(self._fresh_keys)
            self._writes[slot] = 0
        self._writes[slot] += 1
        return self._keys[slot], self._writes[slot]

    def _draw_slot(self) -> int:
        return self._random.choices(range(ACTIVE_KEYS), cum_weights=_CUMULATIVE_WEIGHTS)[0]
