"""Serialises a search for a worker.

Values are pickled and functions are referenced by module and name, so no code is sent. A job is
unpickled only after its protocol has been loaded.
"""

import pickle
import sys
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from importlib import import_module
from types import ModuleType

from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.faults import Faults
from playground.core import World
from playground.protocol import Property

Modules = Mapping[str, ModuleType]
ModuleLoader = Callable[[], Modules]
"""A picklable function that loads, on a worker, the modules that cannot be imported by name. It
returns them under the names that their pickled values use.
"""

SAME_FILES_HINT = "it needs the same packages and files as this machine"

main_imports: list[str] = []
"""The user's script, in a worker that imports it. That must not start workers of its own."""


def load_nothing() -> Modules:
    """The default `ModuleLoader`, for protocols that a worker can import."""
    return {}


@dataclass(frozen=True)
class Job:
    """The input of a search. `start` records only the observations that the properties read."""

    start: World
    properties: tuple[Property, ...]
    faults: Faults
    exact: bool
    copies: bool

    def serialise(self, load: ModuleLoader, homes: Iterable[ModuleType]) -> bytes:
        """Pickle the job. `homes` are the modules that may define the properties. Raises
        SearchError if a worker could not find some part by name.
        """
        names = [_locate_property(p, homes) for p in self.properties]
        try:
            inner = pickle.dumps((names, self.start, self.faults, self.exact, self.copies))
        except (pickle.PicklingError, AttributeError, TypeError) as error:
            raise SearchError(f"this can't be sent to another process: {error}") from error
        # If the pickle may refer to a class of the user's script, the worker must import that too.
        script = getattr(sys.modules["__main__"], "__file__", "") if b"__main__" in inner else ""
        # The pickle is nested so that a worker can run `load` before it unpickles the rest.
        return pickle.dumps((script, load, inner))


def _locate_property(p: Property, homes: Iterable[ModuleType]) -> tuple[str, str]:
    """Return the module and the top-level name of a property."""
    own = sys.modules.get(p.check.__module__)
    for home in (*homes, *((own,) if own else ())):
        for name, value in vars(home).items():
            if value is p:
                return home.__name__, name
    raise SearchError(
        f"the property {p.name} can't be found by a worker; give it a name at the top of a module"
    )


def unpickle_job(sent: bytes) -> Job:
    """Unpickle a job on a worker. Raises SearchError if it cannot be loaded there."""
    try:
        script, load, inner = pickle.loads(sent)
        if script:
            main_imports.append(script)
            import_module("multiprocessing.spawn").import_main_path(script)
        sys.modules.update(load())
        names, start, faults, exact, copies = pickle.loads(inner)
        properties = tuple(getattr(import_module(module), name) for module, name in names)
    except (ImportError, OSError, AttributeError, pickle.UnpicklingError) as error:
        raise SearchError(f"can't load the protocol: {error}; {SAME_FILES_HINT}") from error
    return Job(start, properties, faults, exact, copies)
