"""Why a search can't go on."""

from __future__ import annotations

from playground.core import Action
from playground.protocol import Pid


class SearchError(Exception):
    """What was asked of a search, or the protocol that it searches, makes no sense: one sentence
    that names it."""


class Raised(SearchError):
    """A handler of the protocol raised.

    moment   what was put to the node then, and how it came to that
    actions  the whole run, from where the search began; it ends with `moment`
    """

    def __init__(self, said: str, moment: Action) -> None:
        super().__init__(said)
        self.moment: tuple[Action, ...] = (moment,)
        self.actions: tuple[Action, ...] = ()


class PropertyRaised(SearchError):
    """The check of a property raised."""


class Unlike(SearchError):
    """Two nodes that were taken for interchangeable do different things."""

    def __init__(self, said: str, pair: tuple[Pid, Pid]) -> None:
        super().__init__(said)
        self.pair = pair


class Asymmetric(Exception):
    """A property tells interchangeable nodes apart; the message is its name."""


class Unfit(Exception):
    """This model is not for arrays, or has no proof; the message says why."""


class Mismatch(AssertionError):
    """The search and `core.step` disagree: a bug of the search."""


class Stopped(Exception):
    """Whoever hears of the progress of a search may raise it to end the search; what it has covered
    by then is told."""
