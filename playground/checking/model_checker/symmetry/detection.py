"""Detects interchangeable nodes. They are not user-declared, so every transition is verified.

The group is only a guess, made from the nodes' roles and fault budgets. It is verified during the
search: for every cached transition and each swap of two neighbours in the group, the renamed state
must react to the renamed event with the renamed result. Such swaps generate all permutations. If
one fails, the engine starts again and keeps that pair apart.

For example, a1 answers a Prepare from p1 with a Promise. With a1 and a2 swapped, a2 must answer
that Prepare, in the renamed state, with the renamed Promise. A protocol in which a1 alone is
special fails this test as soon as the search meets the difference.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from itertools import pairwise

from playground.checking.model_checker.errors import AsymmetricNodes, Raised
from playground.checking.model_checker.packed.behaviour import PackedReaction
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.symmetry.canonical import MAX_SMALL_GROUP, Symmetry, clients
from playground.checking.model_checker.symmetry.renaming import (
    Names,
    rename_action,
    rename_body,
    rename_envelope,
    rename_value,
)
from playground.core import Action, Forge
from playground.core.crash_bounds import budget_of
from playground.protocol import Instant, Pid

AUTO_SYMMETRY = "auto"
"""The symmetry option that selects the largest group of nodes that behave alike."""

BATCH_SIZE = 200
"""The number of transitions verified between two checks of the bounds."""


def detect_group(space: Space, unlike: Collection[tuple[Pid, Pid]]) -> tuple[Pid, ...]:
    """Return the largest group of nodes that appear interchangeable, or () if there is none.

    `unlike` lists pairs that are known to differ. A group has at most MAX_SMALL_GROUP nodes, so
    that all its permutations can be tried.
    """
    groups = list[list[Pid]]()
    special = clients(space) | space.start.corrupt  # an input or a corruption sets a node apart
    # Each node joins the first group whose members all resemble it, or else starts a new one.
    for pid in (pid for pid in space.pids if pid not in special):
        for group in groups:
            if all((other, pid) not in unlike and _are_alike(space, other, pid) for other in group):
                group.append(pid)
                if len(group) == MAX_SMALL_GROUP:
                    return tuple(group)
                break
        else:
            groups.append([pid])
    largest = max(groups, key=len) if groups else []
    return tuple(largest) if len(largest) > 1 else ()


def _are_alike(space: Space, a: Pid, b: Pid) -> bool:
    """Return whether two nodes have the same role and are subject to the same faults."""
    start = space.start
    faults = space.faults
    names = {a: b, b: a}
    if type(start.nodes[a]) is not type(start.nodes[b]):
        return False
    # Swapping them must leave all of these unchanged: the crash budgets, the groups with a bound on
    # crashes (`outages`), the partitions, the forgeable messages, and the single forgeries.
    crashes = budget_of(start, faults.crashes)
    return (
        crashes.get(a) == crashes.get(b)
        and all((a in group.members) == (b in group.members) for group, _ in space.outages)
        and rename_value(start.cuts, names) == start.cuts
        and {rename_envelope(e, names) for e in faults.forgeable} == set(faults.forgeable)
        and all(rename_action(x, names) == x for x in faults.extra if isinstance(x, Forge))
    )


class DetectedSymmetry(Symmetry):
    """An automatically detected symmetry, which is verified by rerunning every transition with two
    adjacent nodes of the group swapped.

    The reruns are verified in turn, so all permutations are eventually covered.
    """

    trials = 0  # no sampling, since every transition is verified
    _verified = 0  # the number of cached transitions that have passed

    def verify(self) -> Iterator[None]:
        """Verify all new transitions. Raises AsymmetricNodes."""
        # Verifying computes the renamed transitions. They are cached too, and make up the next
        # batch.
        while calls := self.space.behaviour.calls_since(self._verified):
            for call in calls:
                for a, b in pairwise(self._group):
                    if not self._commutes({a: b, b: a}, *call):
                        raise AsymmetricNodes(f"{a} and {b} can't be interchanged", (a, b))
                self._verified += 1
                if not self._verified % BATCH_SIZE:
                    yield  # the search may stop here

    def stop_caching(self, node: int) -> None:
        """Keep caching, because only cached transitions can be verified."""

    def _commutes(
        self, names: Names, i: int, body: int, action: Action, now: Instant | None
    ) -> bool:
        """Return whether renaming before this transition gives the same as renaming after it.

        The transition is that of the node with index `i` on `action`, in its state with the number
        `body`. `names` swaps two nodes. Node `j` is the one that `i` becomes, which is `i` itself
        unless it is one of the two.
        """
        behaviour = self.space.behaviour
        pids = self.space.pids
        j = pids.index(names.get(pids[i], pids[i]))

        def image(number: int) -> int:
            """Rename a state of node `i` to one of node `j`. Both are given by their numbers."""
            initial_role = behaviour.bodies[j][0].role
            state = rename_body(behaviour.bodies[i][number], initial_role, names)
            return behaviour.body_id(j, state)

        own = behaviour.react(i, body, action, now)
        expected = image(own.body), rename_value(own.facts, names), rename_value(own.traced, names)
        sent = Counter(rename_envelope(e, names) for e in own.sent)
        # A crash may cut a broadcast to a1, a2 short after a1. Renamed, only a2 gets the message,
        # which no crash point gives. But a later one sends both, and the message to a1 may then
        # count as lost. That is valid unless something waits for messages or counts them.
        cut_short = behaviour.bodies[i][body].crash_point is not None
        may_send_more = cut_short and not (self.space.awaits_messages or self.space.counts_messages)
        try:
            return any(
                (r.body, r.facts, r.traced) == expected
                and (sent <= Counter(r.sent) if may_send_more else sent == Counter(r.sent))
                for r in self._reactions(j, image(body), rename_action(action, names), now)
            )
        except Raised:  # the original transition did not raise
            return False

    def _reactions(
        self, i: int, body: int, action: Action, now: Instant | None
    ) -> Iterator[PackedReaction]:
        """Yield node `i`'s transition on `action`. If the node has a crash point, also yield the
        transitions for the other crash points, since renaming changes the order of its sends.
        """
        behaviour = self.space.behaviour
        yield behaviour.react(i, body, action, now)
        state = behaviour.bodies[i][body]
        if state.crash_point is not None:
            cleared = behaviour.body_id(i, state._replace(crash_point=None))
            effects = behaviour.react(i, cleared, action, now).effects
            # A crash point is the number of effects that happen before the crash.
            inner_points = self.space.faults.points(effects)[1:effects]
            for k in (*inner_points, effects):
                yield behaviour.react(i, behaviour.with_crash_point(i, cleared, k), action, now)
