"""Connects to a cluster for a search, and loads the protocol on its workers."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from types import ModuleType
from typing import TYPE_CHECKING, Any

from playground.catalog import catalog
from playground.catalog.catalog import ProtocolFile
from playground.checking.model_checker.cluster.job import SAME_FILES_HINT
from playground.checking.model_checker.cluster.sources import hash_new_modules
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.result import Bounds
from playground.core import World
from playground.extras import describe_missing_extra
from playground.protocol import Property
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.checking.model_checker.cluster.connection import Cluster
    from playground.checking.model_checker.cluster.distribute import DistributedSearch


@contextmanager
def connect_cluster(address: str, symmetry: str) -> Iterator[Cluster | None]:
    """Connect to the cluster at `address`, or yield None if that is "". Raises BadInput if it is
    unreachable or does not support `symmetry`.
    """
    if not address:
        yield None
        return
    from playground.checking.model_checker.cluster.connection import connect

    require_dask(address)
    try:
        with connect(address, symmetry) as cluster:
            yield cluster
    except SearchError as error:
        raise BadInput(str(error)) from error


def require_dask(address: str) -> None:
    """Raise BadInput if the cluster at `address` needs Dask, and that is not installed."""
    from playground.checking.model_checker.cluster.schedulers import Scheduler

    if address == Scheduler.address:
        return
    if advice := describe_missing_extra("cluster", "a search on a cluster"):
        raise BadInput(advice)


def search_on(
    cluster: Cluster, protocol: ProtocolFile, start: World, properties: Iterable[Property],
    faults: Faults, bounds: Bounds, **how: Any,
) -> DistributedSearch:  # fmt: skip
    """Run `distribute.search` on a protocol that the workers load by name."""
    from playground.checking.model_checker.cluster.distribute import search

    load_it = make_loader(protocol)
    homes = [protocol.module]
    return search(cluster, start, properties, faults, bounds, load=load_it, homes=homes, **how)


def make_loader(protocol: ProtocolFile) -> partial[dict[str, ModuleType]]:
    """Return a picklable function that loads a protocol on a worker."""
    hash_new_modules()  # before the user can edit them
    return partial(load, protocol.place)


def load(place: str) -> dict[str, ModuleType]:
    """Load a protocol on a worker, and return those of its modules that can't be imported by name.
    Raises SearchError if the protocol is missing or broken.
    """
    try:
        protocol = catalog.load(place, again=False).whole()
    except BadInput as error:
        raise SearchError(f"can't load the protocol: {error}; {SAME_FILES_HINT}") from error
    name = protocol.module.__name__
    names = (name, f"{name}_wrong", f"{name}_traitor") if place.lower().endswith(".py") else ()
    return {name: sys.modules[name] for name in names if name in sys.modules}
