"""Reads exact numbers, refusing those whose digits would take too long to compute."""

from fractions import Fraction
from sys import float_info

from playground.text.errors import BadInput
from playground.values import Map

MAX_EXPONENT = float_info.max_10_exp
MAX_LENGTH = 1000
"""The most digits of a number, well below the number that Python refuses to convert."""

MAX_COUNT_DIGITS = 20
"""Enough for any 64-bit number."""


def parse_fraction(word: str) -> Fraction:
    """Parse a time or a rate: 10, 0.5, 1/3 or 1e3. Raises BadInput."""
    if len(word) > MAX_LENGTH:
        raise BadInput(f"a number may have at most {MAX_LENGTH} digits")
    try:
        exponent = int(word.lower().partition("e")[2] or 0)
        if abs(exponent) <= MAX_EXPONENT:  # checked first, since Fraction computes the power
            number = Fraction(word)
            if abs(number) <= 10**MAX_EXPONENT:
                return number
    except ValueError, ZeroDivisionError:
        raise BadInput(f"{word} is not a number, such as 10, 0.5 or 1/3") from None
    raise BadInput(f"{word} is out of range; stay between 1e-{MAX_EXPONENT} and 1e{MAX_EXPONENT}")


def is_count(word: str) -> bool:
    """Check whether a word is a natural number of at most `MAX_COUNT_DIGITS` digits."""
    return word.isdecimal() and len(word) <= MAX_COUNT_DIGITS


def parse_by_role(option: str, given: str) -> int | Map[str, int]:
    """Parse a total such as "2", or a number per role such as "acceptor=1,client=2"."""
    if is_count(given):
        return int(given)
    pairs = [pair.partition("=") for pair in given.split(",")]
    if not all(role.strip() and is_count(number.strip()) for role, _, number in pairs):
        raise BadInput(f"{option} should be a number, or acceptor=1 for a role, not {given!r}")
    return Map((role.strip(), int(number)) for role, _, number in pairs)
