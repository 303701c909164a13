"""The options of `maelstrom test`, which `playground fuzz` takes for a program."""

from __future__ import annotations

import re
from dataclasses import dataclass
from math import isfinite
from typing import TYPE_CHECKING, Annotated

from playground.cli.options import option
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.maelstrom.timed.schedule import Load

DEFAULT_WORKLOAD = "lin-kv"
DEFAULT_NODES = 5
"""Maelstrom's defaults, which apply with --bin."""

MAX_REQUESTS = 200_000
MAX_SECONDS = 3_600
"""The limits of a timed run, which bound the history that has to be kept and checked."""

NEMESIS_SETTINGS = {"partition": "loss=true", "kill": "crashes=true"}


Bin = Annotated[
    str,
    option(
        "--bin PROGRAM",
        "Test this program with Maelstrom's defaults: a timed run, 5 nodes, and no partitions.",
    ),
]
TimeLimit = Annotated[
    float | None, option("--time-limit S", "Send requests for S seconds in a timed run.")
]
Rate = Annotated[
    float | None, option("--rate N", "Requests per second in a timed run; 5 by default.", min=0)
]
Concurrency = Annotated[
    str,
    option("--concurrency N", "Clients in a timed run; 2n is two for each node. 1n by default."),
]
Latency = Annotated[
    float | None, option("--latency MS", "Message delay between nodes in a timed run.", min=0)
]
Availability = Annotated[
    str,
    option(
        "--availability SHARE",
        "Share of a timed run's requests that must succeed: total, or 0 to 1.",
    ),
]
Topology = Annotated[
    str, option("--topology NAME", "For broadcast: grid, line, total, or tree2 to tree4.")
]
Nemesis = Annotated[
    str, option("--nemesis FAULTS", "Inject partition, kill (with a restart), or partition,kill.")
]
ConsistencyModels = Annotated[
    str, option("--consistency-models MODELS", "For txn-rw-register, such as read-committed.")
]


@dataclass(frozen=True)
class MaelstromOptions:
    """Unvalidated Maelstrom options. The methods raise BadInput for an invalid one."""

    bin: str = ""
    time_limit: float | None = None
    rate: float | None = None
    concurrency: str = ""
    latency: float | None = None
    availability: str = ""
    topology: str = ""
    nemesis: str = ""
    consistency_models: str = ""

    @property
    def wants_timed_run(self) -> bool:
        numbers = self.time_limit, self.rate, self.latency
        given = self.bin or self.concurrency or self.availability
        return bool(given) or any(each is not None for each in numbers)

    def select_workload(self, name: str) -> str:
        from playground.maelstrom.workloads import select_workload

        name = name or (DEFAULT_WORKLOAD if self.bin else "")
        if not (name and self.consistency_models):
            return name
        try:
            return select_workload(name, self.consistency_models)
        except ValueError as error:
            raise BadInput(str(error)) from None

    def list_faults(self) -> list[str]:
        named = list(map(str.strip, self.nemesis.split(","))) if self.nemesis else []
        for fault in named:
            if fault not in NEMESIS_SETTINGS:
                raise BadInput(f"--nemesis {fault!r} is not supported; choose from partition, kill")
        return [fault for fault in NEMESIS_SETTINGS if fault in named]

    def list_settings(self, nodes: int) -> list[str]:
        """Return the options as settings of the program's set-up, such as "loss=true"."""
        settings = [f"topology={self.topology}"] if self.topology else []
        settings += (NEMESIS_SETTINGS[fault] for fault in self.list_faults())
        if (clients := self._count_clients(nodes)) > nodes:
            settings.append(f"clients={clients}")
        return settings

    def make_load(self, nodes: int, seconds: float | None) -> Load:
        """Return the timed run. It lasts for --time-limit, or `seconds`, or Maelstrom's default."""
        from playground.maelstrom.timed.schedule import Load

        limit = next(s for s in (self.time_limit, seconds, Load.time_limit) if s is not None)
        rate = Load.rate if self.rate is None else self.rate
        latency = self.latency or 0
        if not 0 < limit <= MAX_SECONDS:
            raise BadInput(f"--time-limit must be above 0 and at most {MAX_SECONDS:,} seconds")
        if not (isfinite(rate) and isfinite(latency)):
            raise BadInput("--rate and --latency must be finite numbers")
        if rate * limit > MAX_REQUESTS:
            raise BadInput(f"--rate times --time-limit must be at most {MAX_REQUESTS:,} requests")
        return Load(limit, rate, latency, self._count_clients(nodes), self._parse_availability())

    def _count_clients(self, nodes: int) -> int:
        given = re.fullmatch(r"0*([1-9]\d{0,8})(n?)", self.concurrency or "1n", re.ASCII)
        if given is None:
            raise BadInput(
                f"--concurrency takes a number, or one like 2n, not {self.concurrency!r}"
            )
        number, per_node = given.groups()
        return int(number) * nodes if per_node else int(number)

    def _parse_availability(self) -> float:
        text = {"total": "1", "": "0"}.get(self.availability, self.availability)
        if not re.fullmatch(r"0?\.\d+|0|1(\.0*)?", text, re.ASCII):
            raise BadInput(f"--availability takes total, or a share from 0 to 1, not {text!r}")
        return float(text)
