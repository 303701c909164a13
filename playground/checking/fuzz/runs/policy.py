"""Random settings that a run keeps, and passes on to the runs that continue it."""

from collections.abc import Callable, Hashable, Sequence
from random import Random
from typing import Any

from playground.core import Envelope

WEIGHTS = (0, 0.3, 1, 1, 3)
"""The weights that a kind of tactic, timer or input may get. Switching some kinds off leaves more
steps for the others."""

INHERITED_SHARES = (0, 0.7, 1)
"""The share of its settings that a run may pass on: none, for a change of course; most; or all."""

SPEEDS = range(100)
"""The speeds of the kinds of message. Only their order matters, and ties should be rare."""


class Policy:
    """Settings by name, each drawn when it is first needed.

    Settings that led to a rare state are likely to lead further, so continuations inherit them.
    """

    def __init__(self, random: Random) -> None:
        self._random = random
        self._settings: dict[Hashable, Any] = {}

    def get[T](self, name: Hashable, options: Sequence[T]) -> T:
        """Return a setting, which is drawn from `options` the first time."""
        if name not in self._settings:
            self._settings[name] = self._random.choice(options)
        setting: T = self._settings[name]
        return setting

    def get_speed(self, envelope: Envelope) -> int:
        """Return the speed of a message's kind, which decides a race between messages."""
        return self.get(("speed", type(envelope.message)), SPEEDS)

    def select_kind[T](self, things: Sequence[T], kind_of: Callable[[T], type]) -> list[T]:
        """Draw a kind by its weight and return the things of that kind, if any has a weight."""
        kinds = list(dict.fromkeys(map(kind_of, things)))
        weights = [self.get(kind, WEIGHTS) for kind in kinds]
        drawn = self._random.choices(kinds, weights)[0] if any(weights) else None
        return [thing for thing in things if kind_of(thing) is drawn]

    def mutate(self) -> Policy:
        """Return a policy with all, most or none of these settings."""
        random = self._random
        share = random.choice(INHERITED_SHARES)
        child = Policy(random)
        child._settings = {
            name: setting for name, setting in self._settings.items() if random.random() < share
        }
        return child
