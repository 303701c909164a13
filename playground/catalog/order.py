"""The teaching order of the bundled lessons and comparisons, from scenarios/order.txt."""

from functools import cache

from playground.catalog import scenarios
from playground.files.encodings import try_read_text


@cache
def read_positions() -> dict[str, int]:
    """Return the position of each listed script, by its full name."""
    lines = try_read_text(scenarios.ROOT / "order.txt").splitlines()
    names = [line.strip() for line in lines if line.strip() and not line.startswith("#")]
    return {name: position for position, name in enumerate(names)}


def find_position(name: str) -> int:
    """Return a sort key for a script's full name. Those that are not listed come last."""
    positions = read_positions()
    return positions.get(name, len(positions))
