"""A parsed condition, and how conditions are combined.

`until` runs until one holds, and `way` searches for a path to one. So each condition has two forms:
`holds` reads a session's `State`, and `in_search` reads the `System` of a search, which has only
the nodes and the observations.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import partial
from typing import Any, Literal, NamedTuple

from playground.core import Ask
from playground.protocol import Pid, Property, System, Verdict
from playground.protocol.observations import NodeStep, Observation
from playground.session.playback.doubts import Doubt, negate_doubts, refuse_doubts
from playground.session.state import State
from playground.text.errors import BadInput

UNSEARCHABLE_REASON = "it sees when a message is sent, not how long it stays in flight"


class Condition(NamedTuple):
    """A parsed condition.

    words      the condition as the user typed it
    holds      evaluates it on a session's state
    in_search  evaluates it in a search from the current state; None if a search can't
    sees       the observations of past events that `in_search` reads
    why_not    why `in_search` is None
    plain      the condition as a sentence
    explain    says what is different in a state where it does not hold
    doubts     its parts that may be misspelt
    down       the nodes that some part wants down, and `up` those that one wants up
    ballots    each plain number that stands for a ballot, with that ballot: ("7", "7.1")
    """

    words: str
    holds: Callable[[State], bool]
    in_search: Callable[[System], Verdict] | None
    sees: tuple[Observation[Any], ...] = ()
    why_not: str = ""
    plain: str = ""
    explain: Callable[[State], str] = lambda _: ""
    doubts: tuple[Doubt, ...] = ()
    down: frozenset[Pid] = frozenset()
    up: frozenset[Pid] = frozenset()
    ballots: tuple[tuple[str, str], ...] = ()

    def goal(self) -> Property:
        """Return the condition as a property. Raises BadInput if a search can't evaluate it."""
        if self.in_search is None:
            raise BadInput(f"a search can't look for {self.words}: {self.why_not}")
        return Property(self.words, "always", self.in_search, sees=self.sees, doc=self.words)

    def check_answer(self, is_met: bool, asks: Iterable[Ask] = ()) -> None:
        """Raise BadInput if it may be due to a misspelling that runs with these inputs meet the
        condition, or that they do not.
        """
        refuse_doubts(self.doubts, asks, is_met)

    def refuse_texts(self) -> None:
        """Raise BadInput for any doubt that no input can settle. That suits a challenge's goal,
        which must be right before anybody has met it.
        """
        refuse_doubts((doubt for doubt in self.doubts if not doubt.word), (), is_met=False)


@dataclass(frozen=True)
class FutureObservation(Observation[Any]):
    """Observes the same events as another observation, but only from the current state on."""

    of: Observation[Any]

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Any]]:
        return self.of.see(node_step)


def negate(condition: Condition, plain: str = "") -> Condition:
    """Return the opposite of a condition. `plain` is its sentence, if there is a natural one."""
    check = condition.in_search
    obstacle = _find_search_obstacle([condition], condition.sees)
    return condition._replace(
        holds=lambda state: not condition.holds(state),
        in_search=None if check is None or obstacle else lambda system: not check(system),
        why_not=obstacle or "",
        plain=plain or f"it is false that {condition.plain}",
        explain=condition.explain if plain else lambda _: condition.plain,
        doubts=negate_doubts(condition.doubts),
        down=condition.up,
        up=condition.down,
    )


def join(words: str, parts: list[Condition], conjunction: Literal["and", "or"]) -> Condition:
    """Combine conditions with "and" or "or". `words` is the text of the whole."""
    if len(parts) == 1:
        return parts[0]
    combine = all if conjunction == "and" else any
    checks = [part.in_search for part in parts if part.in_search is not None]

    def in_search(system: System) -> Verdict:
        return combine(check(system) for check in checks)

    sees = tuple(dict.fromkeys(observation for part in parts for observation in part.sees))
    why_not = _find_search_obstacle(parts, sees)
    return Condition(
        words,
        holds=lambda state: combine(part.holds(state) for part in parts),
        in_search=in_search if why_not is None else None,
        sees=sees,
        why_not=why_not or "",
        plain=f" {conjunction} ".join(part.plain for part in parts),
        explain=partial(_explain_unmet, parts),
        doubts=tuple(doubt for part in parts for doubt in part.doubts),
        down=frozenset(pid for part in parts for pid in part.down),
        up=frozenset(pid for part in parts for pid in part.up),
        ballots=tuple(ballot for part in parts for ballot in part.ballots),
    )


def _explain_unmet(parts: list[Condition], state: State) -> str:
    unmet = (part.explain(state) for part in parts if not part.holds(state))
    return "; ".join(dict.fromkeys(unmet))


def _find_search_obstacle(parts: list[Condition], sees: Iterable[Observation[Any]]) -> str | None:
    """Return why a search can't evaluate a combination of conditions, or None if it can."""
    for part in parts:
        if part.in_search is None:
            return part.why_not
    # A message that was sent may have arrived by the time that the other parts hold.
    if any(isinstance(observation, FutureObservation) for observation in sees):
        return UNSEARCHABLE_REASON
    return None
