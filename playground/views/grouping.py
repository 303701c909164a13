"""Groups items by a key, and nodes by a fact that they share."""

from collections.abc import Callable, Hashable, Iterable

from playground.protocol import Pid


def group_by[T, K: Hashable](key: Callable[[T], K], items: Iterable[T]) -> dict[K, list[T]]:
    """Group items by a key, in order of appearance."""
    groups: dict[K, list[T]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups


def list_nodes_by_fact[K: Hashable](facts: Iterable[tuple[Pid, K]]) -> dict[K, list[Pid]]:
    nodes: dict[K, list[Pid]] = {}
    for pid, fact in facts:
        nodes.setdefault(fact, []).append(pid)
    return nodes


def group_by_fact[K: Hashable](facts: Iterable[tuple[Pid, K]]) -> list[tuple[str, K]]:
    """Group the nodes that share a fact: ("l1,l2", "r 1 → 2")."""
    return [(",".join(pids), fact) for fact, pids in list_nodes_by_fact(facts).items()]
