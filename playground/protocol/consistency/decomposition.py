"""Splits the string that a read returned into the values that were written or appended.

With the written pieces "a", "b" and "bc", the string "abc" has one decomposition, so it shows what
was appended and in which order. If "c" was written too, it has two and shows neither.

The decompositions are counted by dynamic programming: those of a prefix are the sum, over each
piece that it ends with, of those of the shorter prefix before that piece. The counts for a prefix
do not depend on what follows it, so they are kept for the next string that starts alike.
"""

AMBIGUOUS = 2
"""The cap on counts, since it only matters whether there is no decomposition, one, or several."""


class Decomposer:
    """Decomposes strings into `pieces`, each of which may occur any number of times. The object's
    `initial` string may also be the first piece. Strings in sorted order share the most work.
    """

    def __init__(self, pieces: frozenset[str], initial: str) -> None:
        self._pieces = pieces
        self._initial = initial
        self._piece_lengths = sorted(set(map(len, pieces)))
        self._text = ""
        # Both lists have an entry for each prefix of the text, by its length.
        self._counts = [1]  # the number of its decompositions
        self._last_lengths = [0]  # the length of its last piece, if it has only one decomposition

    def decompose(self, text: str) -> tuple[int, tuple[str, ...], frozenset[int]]:
        """Return the number of decompositions and, if it is 1, the pieces and their boundaries."""
        self._keep_common_prefix(text)
        self._count_remaining_prefixes()
        if self._counts[-1] != 1:
            return self._counts[-1], (), frozenset()
        end = len(text)
        boundaries = [end]
        pieces = []
        while end:
            start = end - self._last_lengths[end]
            pieces.append(text[start:end])
            boundaries.append(start)
            end = start
        return 1, tuple(reversed(pieces)), frozenset(boundaries)

    def _keep_common_prefix(self, text: str) -> None:
        """Move on to `text`, keeping the entries for the prefix that it shares with the last."""
        shared = min(len(text), len(self._text))
        if text[:shared] != self._text[:shared]:
            shared = next(i for i in range(shared) if text[i] != self._text[i])
        del self._counts[shared + 1 :]
        del self._last_lengths[shared + 1 :]
        self._text = text

    def _count_remaining_prefixes(self) -> None:
        text = self._text
        counts = self._counts
        for end in range(len(counts), len(text) + 1):
            count = 0
            last_length = 0
            for length in self._piece_lengths:
                start = end - length
                if start >= 0 and counts[start] and text[start:end] in self._pieces:
                    count += counts[start]
                    last_length = length
            if end == len(self._initial) and text.startswith(self._initial):
                count += 1
                last_length = end
            counts.append(min(count, AMBIGUOUS))
            self._last_lengths.append(last_length)
