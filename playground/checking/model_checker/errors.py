"""The exceptions that end a search."""

from playground.core import Action
from playground.protocol import Pid
from playground.protocol.containment import EndlessLoop


class SearchError(Exception):
    """The request or the protocol is invalid. The message explains why in one sentence."""


def unsupported_action(action: Action) -> SearchError:
    return SearchError(f"a search can't take the action {action}; use inputs and forgeries")


class Raised(SearchError):
    """A handler of the protocol raised an exception.

    moment   the actions of the failing step
    actions  the whole trace from the start of the search, ending with `moment`
    """

    def __init__(self, message: str, moment: Action) -> None:
        super().__init__(message)
        self.moment: tuple[Action, ...] = (moment,)
        self.actions: tuple[Action, ...] = ()

    @property
    def is_endless(self) -> bool:
        """Whether the handler was stopped in a loop, which takes time whenever it is repeated."""
        return isinstance(getattr(self.__cause__, "cause", None), EndlessLoop)


class PropertyRaised(SearchError):
    """A property's check raised an exception."""


class AsymmetricNodes(SearchError):
    """Two nodes that were assumed to be interchangeable behave differently."""

    def __init__(self, message: str, pair: tuple[Pid, Pid]) -> None:
        super().__init__(message)
        self.pair = pair


class AsymmetricProperty(Exception):
    """The verdict of the property `name` changes when interchangeable nodes are swapped."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.name = name


class UnsupportedModel(Exception):
    """The prover does not support this model. The message explains why."""


class CoreMismatch(AssertionError):
    """The search and `core.step` disagree, which is a bug in the search."""


class Stopped(Exception):
    """Raised by a progress callback to end the search, which then reports what it has covered."""
