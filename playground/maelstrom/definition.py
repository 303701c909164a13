"""Combines a program and a workload into a module that looks like a protocol file."""

import re
from functools import cache
from itertools import cycle
from math import ceil, sqrt
from types import ModuleType
from typing import Any, Literal

from playground.maelstrom import sources
from playground.maelstrom.clients import (
    Client,
    Failed,
    GiveUp,
    LateReply,
    Ok,
    history,
    make_client_role,
)
from playground.maelstrom.identity import SHIMS_VERSION
from playground.maelstrom.messages import from_body
from playground.maelstrom.node import Alarm, Misbehaved, Node, Wake
from playground.maelstrom.reactions import Program
from playground.maelstrom.services import SERVICES, Answer, BoundedLwwKv, CatchUp, Lag
from playground.maelstrom.workloads import WORKLOADS
from playground.maelstrom.workloads.base import (
    DEFAULT_ASSUMPTIONS,
    History,
    Workload,
    first_clash,
    safety_property,
)
from playground.protocol import (
    Ask,
    Map,
    Model,
    Nodes,
    Pid,
    Property,
    Role,
    System,
    Verdict,
    always,
    outputs,
)
from playground.protocol.display import describe
from playground.protocol.model import Link

MAX_NODES = 25
MAX_CLIENTS = 99  # c0 to c98, because c99 sends init

Topology = Literal["grid", "line", "total", "tree", "tree2", "tree3", "tree4"]

_TREE_FAN_OUTS = {"tree": 2, "tree2": 2, "tree3": 3, "tree4": 4}

misbehaviour = outputs(Misbehaved)


@always(sees=[misbehaviour], needs=DEFAULT_ASSUMPTIONS)
def well_behaved(system: System) -> Verdict:
    """Every node keeps running, and follows Maelstrom's protocol."""
    return first_clash(sorted(f"{pid} {what.how}" for pid, what in system.seen(misbehaviour)))


@always(sees=[history], needs=DEFAULT_ASSUMPTIONS)
def quiescent(system: System) -> Verdict:
    """Messages do not cause further messages for ever."""
    return first_clash(
        "the nodes keep answering each other without any timeout or request (a message storm)"
        for _, event in system.told(history)
        if event == GiveUp(storm=True)
    )


def availability_property(workload: Workload) -> Property:
    def available(ops: History) -> Verdict:
        """Once the faults have stopped, every node answers requests."""
        return first_clash(
            f"after the faults stopped, {op.client} still got {op.error or 'no answer'} "
            f"for {describe(op.request)}"
            for op in ops
            if op.final and not workload.is_answered(op)
        )

    return safety_property(available)


def neighbours(nodes: tuple[Pid, ...], shape: Topology) -> Map[Pid, tuple[Pid, ...]]:
    """Return each node's neighbours. A grid is filled row by row, and a tree level by level.

    Six nodes as a grid:  0 - 1 - 2    and as "tree2":     0
                          |   |   |                      1   2
                          3 - 4 - 5                     3 4  5
    """
    side = ceil(sqrt(len(nodes)))

    def linked(low: int, high: int) -> bool:
        match shape:
            case "grid":
                is_below = high - low == side
                is_next_in_row = high - low == 1 and high % side != 0
                return is_below or is_next_in_row
            case "line":
                return high - low == 1
            case "tree" | "tree2" | "tree3" | "tree4":
                parent = (high - 1) // _TREE_FAN_OUTS[shape]
                return low == parent
            case "total":
                return True

    def list_neighbours(i: int) -> tuple[Pid, ...]:
        return tuple(pid for j, pid in enumerate(nodes) if i != j and linked(min(i, j), max(i, j)))

    return Map((pid, list_neighbours(i)) for i, pid in enumerate(nodes))


@cache
def _client_role(workload: str) -> type[Client]:
    """Return the client role of a workload.  Pickle finds it here by its qualified name."""
    role = make_client_role(WORKLOADS[workload].requests)
    role.__module__ = __name__
    role.__qualname__ = "Client_" + re.sub(r"\W", "_", workload)
    globals()[role.__qualname__] = role
    return role


def _make_model(loss: bool, duplicates: bool, crashes: bool) -> Model:
    allowed: dict[Link, bool] = {"lossy": loss, "duplicating": duplicates, "reordering": True}
    return Model(
        links=tuple(link for link, is_allowed in allowed.items() if is_allowed),
        crashes=1 if crashes else 0,
        partitions="drop" if loss else "hold",
    )


class ProgramProtocol(ModuleType):
    """Has the attributes of a protocol file: setup, model, workload, roles and properties."""

    def __init__(self, program: Program, requests: Workload) -> None:
        mode = ", in real time and forward only" if program.language == "native" else ""
        super().__init__(
            "program",
            f"{program}: {requests.name}{mode}\n\n"
            "A Maelstrom program runs on every node. A node's clock stands still until you fire a "
            "timer: Alarm runs it to the next deadline, and Wake until the node sends a message. "
            "`finish` stops all faults, lets the cluster settle, and checks every node.",
        )
        self.__file__ = str(program.path)
        self.program = program
        self.requests = requests
        self._client = _client_role(requests.name)
        for kind in requests.requests:  # the notation knows their messages before any is sent
            fields = dict.fromkeys(name.rstrip("_") for name in (*kind.names(), "msg_id"))
            program.kinds[type(from_body({"type": kind.__type__, **fields}))] = None
        roles = Node, self._client, *SERVICES.values()
        events = *requests.requests, GiveUp, Ok, Failed, LateReply, Misbehaved, Alarm, Wake, Answer
        properties = *requests.properties, availability_property(requests), well_behaved, quiescent
        members: list[Any] = [*roles, *events, Lag, CatchUp, *properties, *requests.pictures]
        # The catalog finds these among a module's attributes, whatever their names.
        vars(self).update((f"member_{index}", member) for index, member in enumerate(members))

    def setup(
        self,
        nodes: int = 3,
        services: str = "auto",
        topology: Topology = "grid",
        loss: bool = True,
        duplicates: bool = False,
        crashes: bool = False,
        real_time: bool = False,
        seed: int = 0,
        clients: int = 0,
        shims: int = SHIMS_VERSION,
    ) -> Nodes:
        """`services` is auto (each starts when it is needed), none, all, or names joined by +.
        `loss`, `duplicates` and `crashes` are the faults that the program should tolerate.
        `real_time` runs it without virtual time, and so only forward. Each node has a client, and
        further `clients` are spread over the nodes. `shims` is the version of the random values,
        process ids, clocks and services that the program sees; a saved run keeps its own."""
        if not 1 <= shims <= SHIMS_VERSION:
            raise ValueError(f"shims must be from 1 to {SHIMS_VERSION}; later ones need an upgrade")
        if not 1 <= nodes <= MAX_NODES:
            raise ValueError(f"nodes must be from 1 to {MAX_NODES}")
        if not 0 <= clients <= MAX_CLIENTS:
            raise ValueError(f"there can be at most {MAX_CLIENTS} clients")
        # Maelstrom counts from 0, whatever its documents say, and programs rely on that.
        names = tuple(f"n{i}" for i in range(nodes))
        client_names = tuple(f"c{i}" for i in range(max(nodes, clients)))
        wanted = self._select_services(services)
        model = _make_model(loss, duplicates, crashes)
        layout = neighbours(names, topology) if self.requests.topology else None
        real_time = real_time or self.program.language == "native"
        roles = SERVICES if shims > 2 else SERVICES | {"lww-kv": BoundedLwwKv}
        available: dict[Pid, Role] = {
            name: roles[name](name, frozenset((*names, *client_names)))
            for name in (SERVICES if services == "auto" else wanted)
        }
        others = frozenset((*client_names, *available))
        running = [available.pop(name) for name in wanted]
        standby = Map(available)  # the other services start when a node first sends to them
        common = self.program, names, others, layout, seed, shims, real_time, model, standby
        return [
            *(Node(pid, *common) for pid in names),
            *map(self._client, client_names, cycle(names)),
            *running,
        ]

    def _select_services(self, wanted: str) -> tuple[str, ...]:
        known = tuple(SERVICES)
        if wanted == "auto":
            return sources.find_services(self.program.path, known)
        names = {"none": (), "all": known}.get(wanted, tuple(wanted.split("+")))
        for name in names:
            if name not in known:
                choices = f"auto, none, all, or some of {'+'.join(known)}"
                raise ValueError(f"unknown service {name!r}; choose {choices}")
        return tuple(dict.fromkeys(names))

    def model(self, nodes: Nodes) -> Model:
        first = nodes[0]
        assert isinstance(first, Node)
        return first.model

    def workload(self, nodes: Nodes) -> list[Ask]:
        return [("c0", self.requests.example)]
