"""The order in which delta debugging tries to remove items, for traces and for `why`."""

from collections.abc import Iterator, Sequence


class Chunks:
    """Yields ever smaller chunks of `items`, the last first, until no single item can be removed.

    The caller tries to do without each chunk, and calls `keep` if that works. With the items 0 to
    3, a `size` of 2 and no success, the chunks are {2, 3}, {0, 1}, {3}, {2}, {1} and {0}. The size
    is halved after each pass, and drops to 1 once at most `few` items are left.
    """

    def __init__(self, items: Sequence[int], size: int, few: int = 0) -> None:
        self.items = items
        self._size = max(size, 1)
        self._few = few
        self._has_shrunk = False

    def keep(self, items: Sequence[int]) -> None:
        """Continue with these items, because the last chunk could be removed."""
        self.items = items
        self._has_shrunk = True

    def __iter__(self) -> Iterator[set[int]]:
        size = self._size
        while True:
            end = len(self.items)
            self._has_shrunk = False
            while end > 0:
                begin = max(end - size, 0)
                yield set(self.items[begin:end])
                end = min(begin, len(self.items))
            if size == 1 and not self._has_shrunk:
                return
            left = len(self.items)
            halved = max(min(size, left) // 2, 1)
            size = halved if left > self._few else 1
