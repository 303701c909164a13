"""A branch of a session's history: a sequence of actions, stored in a few bytes each."""

from array import array
from collections.abc import Iterator
from dataclasses import dataclass, field

from playground.protocol import Pid
from playground.session.checkpoint import Checkpoint

NO_NODE = 0xFFFF
ALL_NODES = 0xFFFE
"""Stand-ins for a node number, for steps in which no node ran or several did."""


@dataclass(eq=False)
class Branch:
    """A sequence of actions that diverges from its parent after step `fork`.

    The trunk has no parent. `chosen_name` is empty unless the branch was given a name. One command
    of the user may take several steps, so `ends` records where each command ended. A branch stores
    only the steps after the fork; it owns those, and its ancestors own the rest. `codes` are their
    actions, as `History` encodes them.
    """

    number: int
    parent: Branch | None = None
    fork: int = 0
    chosen_name: str = ""
    first_command: str = ""
    codes: array[int] = field(default_factory=lambda: array("q"))
    ran: array[int] = field(default_factory=lambda: array("H"))  # the node that took each step
    ends: array[int] = field(default_factory=lambda: array("q"))  # steps that ended a command
    downs: dict[int, frozenset[Pid]] = field(default_factory=dict)  # crashed nodes, at each change
    cuts: dict[int, bool] = field(default_factory=dict)  # whether a link is cut, at each change
    checkpoints: dict[int, Checkpoint] = field(default_factory=dict)

    @property
    def tip(self) -> int:
        """The number of the branch's last step."""
        return self.fork + len(self.codes)

    @property
    def name(self) -> str:
        return self.chosen_name or f"branch {self.number}"

    def owner(self, step: int) -> Branch:
        """Return the branch that stores this step: this branch or an ancestor."""
        branch = self
        while step <= branch.fork and branch.parent:
            branch = branch.parent
        return branch

    def parts(self, first: int, last: int) -> Iterator[tuple[Branch, slice]]:
        """Yield the slices that store the steps after `first` up to `last`, latest first."""
        while first < last:
            owner = self.owner(last)
            begin = max(first, owner.fork)
            yield owner, slice(begin - owner.fork, last - owner.fork)
            last = begin

    def chain(self, step: int) -> Iterator[tuple[Branch, int]]:
        """Yield this branch and its ancestors, each with its last step on the path to `step`."""
        yield self, step
        if self.parent:
            yield from self.parent.chain(min(step, self.fork))

    def ends_until(self, step: int) -> list[int]:
        """Return the steps up to `step` that ended a command, in order."""
        return sorted({e for branch, last in self.chain(step) for e in branch.ends if e <= last})

    def join(self, first: int, last: int) -> bool:
        """Make the steps after `first` up to `last` one command, by removing the ends between them.

        With the ends 2, 3 and 5, `join(1, 5)` leaves the ends 1 and 5.

        Return whether that has changed anything.
        """
        has_changed = False
        # After a partial undo, no command has ended at `first` yet.
        if first > 0 and not self._has_end(first, last):
            self.ends.append(first)
            has_changed = True
        if last > first + 1:
            for branch, limit in self.chain(last):
                inner = range(first + 1, min(last, limit + 1))
                kept = array("q", (end for end in branch.ends if end not in inner))
                if len(kept) < len(branch.ends):
                    has_changed = True
                branch.ends = kept
        return has_changed

    def _has_end(self, step: int, last: int) -> bool:
        """Check whether a command ended at `step`, on the path to step `last`."""
        return any(step in branch.ends for branch, limit in self.chain(last) if step <= limit)

    def downs_until(self, step: int) -> Iterator[tuple[int, frozenset[Pid]]]:
        """Yield each step at which the set of crashed nodes changed, with the set, latest first."""
        for branch, last in self.chain(step):
            for since in sorted(branch.downs, reverse=True):
                if since <= last:
                    yield since, branch.downs[since]
        yield 0, frozenset()

    def cut(self, step: int) -> bool:
        """Check whether any link is cut after this step."""
        for branch, last in self.chain(step):
            if changed := [since for since in branch.cuts if since <= last]:
                return branch.cuts[changed[-1]]
        return False
