"""The bounds of a search in words, with which its verdict begins."""

from collections import Counter
from collections.abc import Iterable

from playground.nouns import format_count
from playground.protocol import Input

NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")

INPUT_NOUNS = {"Propose": "proposal", "Broadcast": "broadcast", "Read": "read", "Write": "write"}
"""The inputs that the literature has a noun for. Any other is named by its class."""

MAX_INPUT_KINDS = 3
"""The most kinds of input that are counted one by one."""


class ScopeBound(str):
    """An entry of `Result.untried`, such as "1 timeout", that belongs in the verdict itself.

    phrases    the same in words, such as "at most one timeout"
    is_inputs  it is the bound on the inputs
    """

    phrases: tuple[str, ...] = ()
    is_inputs = False

    @classmethod
    def of(cls, entry: str, *phrases: str, is_inputs: bool = False) -> ScopeBound:
        bound = cls(entry)
        bound.phrases = phrases or (entry,)
        bound.is_inputs = is_inputs
        return bound


def limit_count(most: int, one: str, many: str = "", suffix: str = "") -> ScopeBound:
    """Return the bound on the number of some fault in a run."""
    entry = format_count(most, one, many, zero="no") + suffix
    words = spell_count(most, one, many) + suffix
    return ScopeBound.of(entry, f"at most {words}" if most else words)


def limit_inputs(inputs: Iterable[Input], at_start: bool) -> ScopeBound:
    """Return the bound on the inputs, as in "one write" and "two reads"."""
    kinds = Counter(map(name_input, inputs))
    suffix = " at the start" if at_start and kinds else ""
    phrases = [spell_count(count, noun) for noun, count in kinds.items()]
    if not 0 < len(kinds) <= MAX_INPUT_KINDS:
        phrases = [spell_count(kinds.total(), "input")]
    phrases[-1] += suffix
    entry = format_count(kinds.total(), "input", zero="no") + suffix
    return ScopeBound.of(entry, *phrases, is_inputs=True)


def list_scope(untried: Iterable[str]) -> list[str]:
    """Return the phrases of the bounds among these entries, beginning with the inputs."""
    bounds = [entry for entry in untried if isinstance(entry, ScopeBound)]
    bounds.sort(key=lambda bound: not bound.is_inputs)
    return [phrase for bound in bounds for phrase in bound.phrases]


def name_input(given: Input) -> str:
    kind = type(given).__name__
    return INPUT_NOUNS.get(kind, f"{kind} input")


def spell_count(number: int, one: str, many: str = "") -> str:
    """Write a count in words, as in "no crashes" and "one proposal"."""
    word = NUMBERS[number] if 0 <= number < len(NUMBERS) else str(number)
    return f"{word} {one if number == 1 else many or one + 's'}"
