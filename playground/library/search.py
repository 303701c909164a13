"""The search as a library function, for the tests of a user's protocol."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from importlib import import_module
from time import monotonic
from types import ModuleType
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.catalog.lost_messages import warn_of_lost_messages
from playground.catalog.program_names import is_program
from playground.core import World, begin
from playground.core.client_programs import start_client
from playground.model_checker.driver import Driver, Finding, Start
from playground.model_checker.errors import Raised, SearchError
from playground.model_checker.faults import Faults
from playground.model_checker.result import Bounds, Progress, Result
from playground.portfolio.check import check_protocol
from playground.protocol import Ask, Layers, Map, Property
from playground.protocol.setups import Below
from playground.search.options import SearchOptions
from playground.search.second_pass import search_in_two_passes
from playground.search.traitors import select_forgeries
from playground.session.session import Session
from playground.session.verdicts import is_guaranteed
from playground.text.errors import BadInput

__all__ = ["Bounds", "Faults", "Progress", "Result", "SearchError", "search"]


def search(
    start: World | ModuleType | ProtocolFile,
    properties: Iterable[Property] | None = None,
    faults: Faults | None = None,
    bounds: Bounds = Bounds(seconds=60),
    *,
    setup: Mapping[str, Any] = Map(),
    asks: Iterable[Ask] | None = None,
    auto: bool = False,
    exact: bool = False,
    copies: bool = False,
    symmetry: str = "",
    fast: bool = False,
    walks: int = 0,
    seed: int = 0,
    cluster: str = "",
    progress: Callable[[Progress], None] = lambda _: None,
) -> Result:
    """Explore all runs within the bounds, from a world or from a protocol's set-up:

        from playground.search import Faults, search
        from protocols.consensus import paxos

        def test_paxos() -> None:
            search(paxos, faults=Faults(crashes=1, timers=1), setup={"acceptors": 2}).check()

    start       a protocol as `load` returns it, its module, or a world that observes what the
                properties see
    properties  by default all of the module's.  Goals that are selected explicitly are searched
                for dead ends and livelocks, as with `--property`. If the module has only goals,
                they are searched for dead ends within their own assumptions
    faults      by default one timeout and no other fault; crashes also happen in the middle of a
                step, unless `crash_points` is set
    setup       arguments of the module's setup(), and `bug`; for layers, the module that supplies
                them, or its name
    asks        inputs that may each occur once, at any time; by default the module's workload
    auto        raise the bounds that `faults` leaves at their defaults step by step, within the
                time limit, as `--auto` does. The result is that of the search that found a
                violation, or else of the largest one. Needs a module and its own properties
    exact       turn off reductions: explore even steps that can't affect a safety property
    copies      links duplicate: any sent message may arrive any number of times
    symmetry    a role whose nodes are interchangeable (not for walks)
    fast        has no effect; accepted for older programs
    walks       take this many random walks instead of searching exhaustively
    cluster     the address of a Dask scheduler.  Its workers must be able to import the protocol,
                and the properties must be defined at module level.  Needs the extra `cluster`

    Raises SearchError for invalid arguments, and Raised, with the run, if a handler raises.
    """
    if isinstance(start, ProtocolFile):
        if is_program(start.name):
            raise SearchError("a program is too slow for an exhaustive search; use fuzz")
        start = start.module
    elif not isinstance(start, World | ModuleType):
        raise SearchError(f"search takes a protocol as load() returns it, not {start!r}")
    if isinstance(start, ModuleType) and not start.__name__.startswith("protocols."):
        warn_of_lost_messages(start, ProtocolFile(start.__name__, start).roles)
    with suppress(BadInput):  # setting up reports it
        if isinstance(start, ModuleType):
            _ImportedProtocol(start.__name__, start).find_mask(setup).warn()
    options = SearchOptions(bounds=bounds, exact=exact, symmetry=symmetry, walks=walks, seed=seed)
    if copies:
        options = replace(options, duplicates=None, given=frozenset(["duplicates"]))
    if auto:
        options = replace(options, cluster=cluster, auto=True)
        return _raise_bounds(start, properties, faults or Faults(), options, setup, asks, progress)
    faults = Faults(timers=SearchOptions.timers) if faults is None else faults
    named, liveness = properties is not None, False
    checked = tuple(properties or ())
    forging: Session | None = None
    if isinstance(start, ModuleType):
        protocol = _ImportedProtocol(start.__name__, start)
        checked = checked if named else protocol.properties
        goals_only = all(p.kind == "eventually" for p in checked)
        liveness = named and (goals_only or any(p not in checked for p in protocol.properties))
        try:
            nodes = protocol.setup(setup)
            asks = protocol.workload(nodes) if asks is None else asks
            world = begin(nodes, protocol.model(nodes), (o for p in checked for o in p.sees))
            if faults.forgeries != 0 and not faults.forgeable:
                forging = Session(protocol, setup)
                faults = replace(faults, forgeable=select_forgeries(forging))
        except BadInput as error:
            raise SearchError(str(error)) from error
    else:
        world, liveness = start, not walks and all(p.kind == "eventually" for p in checked)
    extra = tuple(start_client(*ask) for ask in asks or ())
    first = Start(world, replace(faults, extra=(*faults.extra, *extra)))
    local = options.make_driver(lambda: [first], progress)
    with _use_cluster(cluster, local, [start] if isinstance(start, ModuleType) else []) as driver:
        model = world.rules.model

        def ask(asked: Driver) -> Finding:
            return asked.verify(checked, liveness, lambda p: named or is_guaranteed(model, p))

        if forging is None:
            found = driver.retry_past_failures(ask)
        else:
            found = search_in_two_passes(forging, driver, ask)
        result = driver.review(found.result)
    if result.stopped == "cluster":
        covered = f"no violation in the {result.states:,} states until then"
        raise SearchError("; ".join((*result.cluster_problems, covered)))
    return replace(result, odds=0.0) if fast else result


def _raise_bounds(
    start: World | ModuleType, properties: Iterable[Property] | None, faults: Faults,
    options: SearchOptions, setup: Mapping[str, Any], asks: Iterable[Ask] | None,
    progress: Callable[[Progress], None],
) -> Result:  # fmt: skip
    """Run the series of searches of `--auto` in a session, which can choose traitors."""
    if not isinstance(start, ModuleType):
        raise SearchError("auto needs a protocol's module, not a world")
    protocol, named = _ImportedProtocol(start.__name__, start), tuple(properties or ())
    if foreign := [p.name for p in named if p not in protocol.properties]:
        raise SearchError(f"auto checks only the module's own properties; add {foreign[0]} to it")
    changed = {name: each for name, each in vars(faults).items() if each != getattr(Faults, name)}
    if other := {"crash_points", "extra", "forgeable"}.intersection(changed):
        raise SearchError(f"auto can't be combined with Faults.{min(other)}; leave it out")
    given = {"horizon" if name == "until" else name: value for name, value in changed.items()}
    try:
        session = Session(protocol, setup)
        asks = protocol.workload(session.nodes) if asks is None else asks
        options = replace(
            options, properties=[p.name for p in named], given=options.given.union(given),
            asks=tuple(start_client(*ask) for ask in asks), **given,
        )  # fmt: skip
        found = check_protocol(session, options, progress)
    except BadInput as error:
        cause = error.__cause__
        raise cause if isinstance(cause, Raised) else SearchError(str(error)) from None
    if (broken := found.result.violation) is None:
        return found.result
    whole = replace(broken, trace=found.actions)  # with the choice of traitors
    return replace(found.result, start=session.world, violation=whole)


@contextmanager
def _use_cluster(address: str, driver: Driver, homes: list[ModuleType]) -> Iterator[Driver]:
    """Connect the driver to the cluster at this address, if one is given."""
    if not address:
        yield driver
        return
    from playground.model_checker.cluster.connection import connect
    from playground.model_checker.cluster.distribute import search as distribute

    with connect(address, driver.symmetry) as cluster:
        there = partial(distribute, cluster, homes=homes)
        driver = replace(driver, distribute=there, workers=len(cluster.workers))
        yield replace(driver, review=cluster.review, began=monotonic())


class _ImportedProtocol(ProtocolFile):
    """A protocol module passed to `search`, whose set-up arguments may be any Python values."""

    def _convert_argument(self, name: str, given: Any, kind: Any) -> Any:
        if isinstance(given, str | list | dict) and kind not in (None, Any):
            with suppress(BadInput):
                read = super()._convert_argument(name, given, kind)
                return given if type(read) is type(given) else read
        return given

    def _load_layers(self, layers: ModuleType | Layers | str) -> Below:
        if isinstance(layers, ModuleType):
            module, name = layers, layers.__name__
        else:
            name = layers.protocol if isinstance(layers, Layers) else layers
            root = self.module.__name__.partition(".")[0]
            try:  # a package of protocols need not be registered with the catalog
                module = import_module(f"{root}.{name.replace('/', '.')}")
            except ModuleNotFoundError:
                return super()._load_layers(layers)
        below = _ImportedProtocol(name, module)
        return Below(name, below.parameters, below.setup)
