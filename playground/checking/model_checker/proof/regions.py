"""The base class of the region searches for asynchronous and round-based models.

A region stands for every world that combines one state per node. So a property that holds in all
reachable regions holds in every run; the package's docstring has the argument.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from typing import NoReturn

from playground.checking.model_checker.errors import UnsupportedModel
from playground.checking.model_checker.packed.forgeries import Forgery
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.automaton import Automaton, Closure
from playground.checking.model_checker.proof.budgets import Budgets
from playground.checking.model_checker.proof.checker import RegionChecker
from playground.checking.model_checker.proof.effort import REGION_COST, ProofEffort
from playground.checking.model_checker.proof.messages import Messages
from playground.protocol import Property

# Approximate sizes in bytes.
REGION_BYTES = 700
STATE_BYTES = 80
VERDICT_BYTES = 200


class Regions(ABC):
    """A search of all reachable regions.

    count     the number of regions found
    steps     the number of transitions between them
    nodes     the transition graph of each node
    checkers  those of all safety properties, and of the goals that no region has reached yet
    """

    def __init__(
        self,
        space: Space,
        properties: Iterable[Property],
        forgeries: Iterable[Forgery],
        effort: ProofEffort,
    ) -> None:
        self.space = space
        self.effort = effort
        self.count = 0
        self.steps = 0
        self.messages = Messages(space.start, forgeries)
        self.budgets = Budgets(space)
        self.nodes = [Automaton(space, i, self.messages, effort) for i in range(len(space.pids))]
        self.checkers = [
            RegionChecker(p, space, self.nodes, self.budgets, effort) for p in properties
        ]
        self.begin()

    @abstractmethod
    def begin(self) -> None:
        """Create the initial region."""

    @abstractmethod
    def explore(self) -> None:
        """Check all regions. Raises UnsupportedModel if there is no proof, or SliceExpired, after
        which it can be called again.
        """

    @property
    def bytes(self) -> int:
        states = STATE_BYTES * sum(node.held for node in self.nodes)
        verdicts = VERDICT_BYTES * sum(checker.held for checker in self.checkers)
        return REGION_BYTES * self.count + states + verdicts + self.space.behaviour.bytes

    def check_region(self, shared: int, region: Sequence[Closure]) -> None:
        """Give up if a property may be violated here, and drop the goals that may hold."""
        self.effort.spend(REGION_COST)
        for checker in [each for each in self.checkers if each.has_witness(shared, region)]:
            if checker.property.kind != "eventually":
                self.give_up(checker.property)
            self.checkers.remove(checker)

    def give_up(self, broken: Property) -> NoReturn:
        raise UnsupportedModel(
            f"{broken.name} may be violated, though perhaps only beyond these bounds"
        )
