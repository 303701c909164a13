"""Known bugs of the CRDTs."""

from playground.protocol import breaks
from protocols.available.crdt import Dot, GCounter, LwwRegister, OrSet, State, Verb


@breaks(
    "merges",
    "as_meant",
    search="--set type=g_counter --ask 'p1 Update verb=increment value=1' --duplicates 1",
    needs="type=g_counter",
)
class AddMerge(GCounter):
    """Merge adds the entries instead of taking the maximum, so a duplicate counts twice."""

    def merged(self, one: State, other: State) -> State:
        return one | {pid: n + one.get(pid, 0) for pid, n in other.items()}


@breaks(
    "merges",
    "convergent",
    search="--set type=lww_register --ask 'p1 Update verb=assign value=A' "
    "--ask 'p2 Update verb=assign value=B' --timers 2",
    needs="type=lww_register",
)
class NoName(LwwRegister):
    """Equal timestamps have no tie-breaker, so each replica keeps its own value."""

    def name(self) -> str:
        return ""


@breaks(
    "grows",
    "as_meant",
    search="--ask 'p1 Update verb=add value=milk' --ask 'p2 Update verb=remove value=milk' "
    "--duplicates 1",
)
class EarlyGc(OrSet):
    """A remove leaves no tombstone, so merging an old state brings the element back."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        entries, removed = super().updated(dot, verb, value)
        if verb == "remove":
            entries, removed = frozenset(e for e in entries if e[0] != value), frozenset()
        return entries, removed
