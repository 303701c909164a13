"""System models. An action that violates an assumption is allowed, and the run records it."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Any, Literal, NamedTuple, get_args

from playground.values import Instant, Map

Timing = Literal["async", "rounds", "timed"]
Link = Literal["lossy", "duplicating", "reordering", "fifo"]
Auth = Literal["none", "channel", "mac", "sig"]
Partitions = Literal["hold", "drop"]
Assumption = Literal[
    "synchrony",
    "drift",
    "reliable links",
    "no duplication",
    "fifo",
    "crash bound",
    "byzantine bound",
    "auth",
    "stable memory",
    "crash-stop",
    "operator",
]
"""An assumption that an action can violate, named as in a scenario's `outside = ["auth"]`."""

LINKS: tuple[Link, ...] = get_args(Link)
"""All values of `Link`."""

AUTHS: tuple[Auth, ...] = get_args(Auth)
"""All values of `Auth`, from weakest to strongest."""


TRUST: frozenset[Assumption] = frozenset({"auth", "stable memory", "byzantine bound", "operator"})
"""The assumptions that an asynchronous crash-tolerant protocol needs for safety. None concerns
the loss, duplication, order or timing of messages.
"""

LOCK_STEP: frozenset[Assumption] = TRUST | {
    "synchrony",
    "reliable links",
    "crash bound",
    "crash-stop",
}
"""The assumptions that a synchronous protocol needs for safety, since it draws conclusions from the
absence of messages.
"""

EVERYTHING: frozenset[Assumption] = frozenset(get_args(Assumption))
"""All assumptions, which is what a goal needs by default."""


CARRIED: dict[Link, Assumption] = {
    "lossy": "reliable links",
    "duplicating": "no duplication",
    "reordering": "fifo",
}
"""For each link fault, the assumption that a transport can provide in spite of it."""

PROVIDED: tuple[Assumption, ...] = (*CARRIED.values(), "synchrony")
"""The assumptions that a transport can provide. One that provides synchrony signals the end of each
round to the layers above it.
"""


class CrashGroup(NamedTuple):
    """Some nodes, and how many of them may be down at the same time."""

    members: Collection[str]
    crashes: int


def minority_of(members: Collection[str]) -> CrashGroup:
    """Return a group in which a majority must be up."""
    return CrashGroup(members, max(0, (len(members) - 1) // 2))


@dataclass(frozen=True)
class Model:
    """The system model: a protocol's assumptions about timing, links and faults. `timing` is
    `"async"`, `"rounds"` or `"timed"`, and `links` is a tuple of `"lossy"`, `"duplicating"`,
    `"reordering"` and `"fifo"`.

    timing      whether nodes have no notion of time, run in synchronous rounds, or have clocks
    links       the link faults that may occur; reordering is allowed unless links are "fifo"
    crashes     how many nodes may be down at the same time
    byzantine   how many nodes may be Byzantine; each crash beyond `crashes` counts as one
    auth        how a receiver authenticates a sender
    partitions  whether messages across a partition are held or dropped
    recovery    whether a crashed node may recover, with its stable fields
    delay       in timed models, the maximum message delay (None: unbounded)
    drift       in timed models, the maximum deviation of a clock's rate from 1
    resilience  k in the requirement n > kf, such as 3 for n > 3f; 0 if there is no such bound
    gives_up    properties of the problem that are not guaranteed, even within the model
    provides    the assumptions that a transport provides to the layers above it, such as "fifo"
    capacity    how many messages of one type a link holds (None: unbounded); a node does not handle
                an event that would make it send on a full link
    graph       the network topology; by default the complete graph
    among       the role whose faults are counted, such as Replica; by default all nodes. Any number
                of other nodes may crash, or be Byzantine if some replicas may be
    groups      a crash bound for each role, node or tuple of nodes: {Broker: 1, "zk": 0}. Nodes
                with a bound of 0 never fail, and `crashes` bounds the nodes that are not listed.
                If the bounds depend on the current membership, a function from the System to its
                `CrashGroup`s. Other nodes may then crash freely. The function is ignored unless
                `crashes` is the lowest bound of the initial groups, so a scenario can still set a
                fixed bound
    partitionable  whether a partition may hold a message beyond its round or the delay bound
    fail_stop   whether failure detection is assumed to be perfect: suspecting a running node then
                breaks the assumption "operator"
    offsets     in timed models, how far each node's clock is ahead of real time at the start, as in
                {"p1": -3}; by default 0
    clock_error  in timed models, how far a clock may be from real time. If this is set, clocks may
                jump or run at any rate within it, and exceeding it breaks the assumption "drift"
    wait_free   whether the goals are promised even if the crashed nodes never recover, however
                many they are
    """

    timing: Timing = "async"
    links: tuple[Link, ...] = ()
    crashes: int = 0
    byzantine: int = 0
    auth: Auth = "channel"
    partitions: Partitions = "hold"
    recovery: bool = True
    delay: Instant | None = None
    drift: Fraction = Fraction(0)
    resilience: int = 0
    gives_up: tuple[str, ...] = ()
    provides: tuple[Assumption, ...] = ()
    among: type[Any] | None = None
    capacity: int | None = None
    graph: Map[str, tuple[str, ...]] | None = None
    groups: Callable[[Any], Iterable[CrashGroup]] | Mapping[Any, int] | None = None
    partitionable: bool = False
    fail_stop: bool = False
    offsets: Mapping[str, Instant] = Map()
    clock_error: Instant | None = None
    wait_free: bool = False

    def __post_init__(self) -> None:
        self._check_choices()
        self._check_network()
        self._check_clocks()
        # A model is hashed, so its mappings are replaced by immutable ones.
        offsets = Map((pid, Instant(offset)) for pid, offset in self.offsets.items())
        object.__setattr__(self, "offsets", offsets)
        self._check_fault_bounds()
        if isinstance(self.groups, Mapping):
            object.__setattr__(self, "groups", Map(self.groups) or None)

    def _check_choices(self) -> None:
        allowed = {"timing": get_args(Timing), "auth": AUTHS, "partitions": get_args(Partitions)}
        for name, choices in allowed.items():
            if getattr(self, name) not in choices:
                known = ", ".join(choices)
                raise ValueError(f"{name} must be one of {known}, not {getattr(self, name)!r}")

    def _check_network(self) -> None:
        if self.capacity is not None and (self.capacity < 1 or self.timing == "rounds"):
            raise ValueError("capacity must be at least 1, and cannot be combined with rounds")
        if not set(LINKS).issuperset(self.links):
            raise ValueError(f'links must be a tuple of {", ".join(LINKS)}, as in ("lossy",)')
        if not set(PROVIDED).issuperset(self.provides):
            known = ", ".join(PROVIDED)
            raise ValueError(f'provides must be a tuple of {known}, as in ("fifo",)')

    def _check_clocks(self) -> None:
        if self.offsets and self.timing != "timed":
            raise ValueError('offsets need clocks; add timing="timed"')
        if self.clock_error is not None and (self.timing != "timed" or self.clock_error < 0):
            raise ValueError('clock_error must be at least 0, and needs timing="timed"')

    def _check_fault_bounds(self) -> None:
        for name in ("crashes", "byzantine"):
            if isinstance(getattr(self, name), Mapping):
                raise ValueError(
                    f"{name} must be a number; write groups={{Server: 1}} for crashes per role, "
                    "and among=Server for the role that may be Byzantine"
                )
        groups = self.groups
        is_table = isinstance(groups, Mapping) and all(map(_is_bound, groups.items()))
        if not (is_table or groups is None or callable(groups)):
            raise ValueError(
                'groups must map roles or node names to numbers, as in {Server: 1, "disk": 0}, '
                "or be a function"
            )

    @property
    def fixed_groups(self) -> Mapping[Any, int]:
        """The crash bound of each role, node or tuple of nodes, unless `groups` is a function."""
        return self.groups if isinstance(self.groups, Mapping) else {}

    @property
    def declares_crashes(self) -> bool:
        """Whether the model has a crash bound other than a plain 0."""
        return bool(self.crashes or self.groups)

    @property
    def fifo(self) -> bool:
        return "fifo" in self.links

    def over(self, below: Model) -> Model:
        """Return the model of a stack with this model on top of `below`.

        It makes every assumption that either makes. Raises ValueError if they are incompatible.
        """
        if {self.timing, below.timing} == {"rounds", "timed"}:
            raise ValueError("cannot combine a layer that uses rounds with one that uses clocks")
        both = (self, below)
        timed = [model for model in both if model.timing == "timed"]
        return replace(
            self,
            timing=self.timing if self.timing != "async" else below.timing,
            links=_merge_links(self, below),
            crashes=min(self.crashes, below.crashes),
            byzantine=min(self.byzantine, below.byzantine),
            auth=max(self.auth, below.auth, key=AUTHS.index),
            recovery=self.recovery and below.recovery,
            delay=min((model.delay for model in timed if model.delay is not None), default=None),
            drift=min((model.drift for model in timed), default=Fraction(0)),
            resilience=max(self.resilience, below.resilience),
            provides=tuple(each for each in PROVIDED if each in self.provides + below.provides),
            among=self.among if self.among is below.among else None,
            capacity=min((model.capacity for model in both if model.capacity), default=None),
            graph=self.graph or below.graph,
            groups=self.groups if callable(self.groups) else _merge_groups(both),
            partitionable=_is_partitionable(both),
            fail_stop=self.fail_stop or below.fail_stop,
            offsets={**below.offsets, **self.offsets},
            clock_error=_merge_clock_errors(timed),
            wait_free=self.wait_free and below.wait_free,
        )

    def carried(self, transport: Model) -> Model:
        """Return the model of this protocol when it runs over `transport`: the network no longer
        needs to satisfy the assumptions that the transport provides, such as FIFO order.
        """
        masked = {
            fault for fault, assumption in CARRIED.items() if assumption in transport.provides
        }
        # `links` lists the faults that are tolerated, so those that the transport masks are added.
        links = {*self.links, *masked}
        if "fifo" in transport.provides:
            links.discard("fifo")
        weaker = replace(self, links=_sort_links(links))
        if self.timing == "rounds" and "synchrony" in transport.provides:
            return replace(weaker, timing="async", recovery=transport.recovery)
        return weaker

    def makes(self, assumption: Assumption) -> bool:
        """Return whether the model makes this assumption.

        A property that needs any other assumption is not guaranteed: the two generals could agree,
        but only over reliable links.
        """
        if assumption in self.provides:
            return True
        match assumption:
            case "synchrony":
                return self.timing == "rounds" or self.delay is not None
            case "drift":
                return self.timing == "timed"
            case "reliable links":
                return "lossy" not in self.links
            case "no duplication":
                return "duplicating" not in self.links
            case "fifo":
                return self.fifo
            case "crash-stop":
                return not self.recovery
            case _:
                return True


def _is_bound(entry: tuple[Any, Any]) -> bool:
    """Return whether an entry of `groups` maps a role, node or several nodes to a number."""
    nodes, most = entry
    names = nodes if isinstance(nodes, tuple | frozenset) else [nodes]
    named = isinstance(nodes, type) or all(isinstance(name, str) for name in names)
    return named and type(most) is int and most >= 0


def _sort_links(links: Collection[Link]) -> tuple[Link, ...]:
    return tuple(link for link in LINKS if link in links)


def _merge_links(upper: Model, lower: Model) -> tuple[Link, ...]:
    """Return the link faults that both models tolerate, and "fifo" if either needs it."""
    links = set(upper.links) & set(lower.links)
    if upper.fifo or lower.fifo:
        links.discard("reordering")
        links.add("fifo")
    return _sort_links(links)


def _is_partitionable(models: Sequence[Model]) -> bool:
    """Return whether some of the models assume synchrony, and all of those allow partitions."""
    synchronous = [model for model in models if model.makes("synchrony")]
    return bool(synchronous) and all(model.partitionable for model in synchronous)


def _merge_clock_errors(timed: Sequence[Model]) -> Instant | None:
    """Return the lowest bound on the error of clocks, if all the models have one. Such a bound lets
    clocks jump, which a model without one does not tolerate.
    """
    errors = [model.clock_error for model in timed if model.clock_error is not None]
    return min(errors, default=None) if len(errors) == len(timed) else None


def _merge_groups(models: Sequence[Model]) -> dict[Any, int]:
    """Return the groups of all models, each with the lowest bound that any of them gives it. A
    model without groups gives every group its `crashes`.
    """
    ungrouped = [model.crashes for model in models if not model.fixed_groups]
    merged: dict[Any, int] = {}
    for model in models:
        for nodes, bound in model.fixed_groups.items():
            merged[nodes] = min(bound, merged.get(nodes, bound), *ungrouped)
    return merged
