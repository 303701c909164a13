"""User-defined models, written as a Python file:

    initial = ()

    def push(stack, value):
        return (*stack, value), None

    def pop(stack):
        return (stack[:-1], stack[-1]) if stack else (stack, None)

`initial` is the initial state, and states are immutable. Each function is an operation: it takes
the state and optionally the call's `:value`, and returns the next state and the result. If the
result is None, the response is expected to echo the call's value.
"""

import inspect
from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from types import ModuleType
from typing import Any, ClassVar

from playground.catalog.modules import import_file, report_errors
from playground.formats.jepsen.edn import Keyword, Symbol
from playground.formats.jepsen.entries import HistoryEntry
from playground.formats.jepsen.model import HistoryModel, parse_initial_state
from playground.protocol.consistency.history import Invocation, Operation
from playground.protocol.consistency.objects import Sequential
from playground.protocol.written_types import read_signature
from playground.text.errors import BadInput
from playground.values import Map, text


def load_model(path: str) -> type[HistoryModel]:
    """Load a model from a Python file. Raises BadInput if the file does not define one."""
    module = import_file(Path(path))
    functions = _find_operations(module)
    if not hasattr(module, "initial") or not functions:
        raise BadInput(
            f"{path} needs `initial`, the first state, and a function for each operation, such as "
            "`def pop(state): return state[1:], state[0]`"
        )
    _require_hashable(module.initial, path, "initial")
    takes_value = {name: len(read_signature(f).parameters) > 1 for name, f in functions.items()}

    class FileModel(_OwnModel):
        name = module.__name__
        calls = tuple(call.replace("_", "-") for call in functions)
        default = UserObject(module.initial, module, functions, takes_value)

    return FileModel


def _find_operations(module: ModuleType) -> dict[str, Callable[..., Any]]:
    """Return the public functions that a file defines itself."""
    public = ((name, value) for name, value in vars(module).items() if not name.startswith("_"))
    return {
        name: value
        for name, value in public
        if inspect.isfunction(value) and value.__module__ == module.__name__
    }


class _OwnModel(HistoryModel):
    """The base of users' models. `default` is the object that starts in the file's `initial`."""

    default: ClassVar[UserObject]

    def start(self, init: Hashable) -> Sequential[Any]:
        if init is None and not self._starts_with_nil():
            return self.default
        return replace(self.default, initial=to_python(init))

    def _starts_with_nil(self) -> bool:
        """Return whether `--init` is nil itself. Keys that are missing from an `--init` map start
        with the model's `initial` instead.
        """
        return self.init is not None and parse_initial_state(self.init) is None

    def argument(self, entry: HistoryEntry) -> Hashable:
        return to_python(entry.value) if entry.type == "invoke" else None

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        # A function that returns None answers with the call's value, but a history may have nil
        # there instead, as in `:invoke :push 1` and `:ok :push nil`.
        return op.value if entry.value is None else to_python(entry.value)


@dataclass(frozen=True)
class UserObject(Sequential[Hashable]):
    """A sequential specification whose operations are the functions of a user's file."""

    module: ModuleType
    functions: Mapping[str, Callable[..., Any]]
    takes_value: Mapping[str, bool]
    name = "object"

    def apply(self, state: Hashable, call: Invocation) -> tuple[Hashable, Any]:
        name = call.f.replace("-", "_")
        arguments = (state, call.value) if self.takes_value[name] else (state,)
        with report_errors(self.module, name):
            found = self.functions[name](*arguments)
        if not isinstance(found, tuple) or len(found) != 2:
            raise BadInput(
                f"{self.module.__file__}: {name}() must return the next state and the answer, "
                f"not {text(found)}"
            )
        after, answer = found
        _require_hashable(after, str(self.module.__file__), f"the state after {name}()")
        return after, call.value if answer is None else answer


def _require_hashable(state: Any, file: str, what: str) -> None:
    try:
        hash(state)
    except TypeError:
        raise BadInput(
            f"{file}: {what} must be immutable, such as a tuple or a frozenset, not a "
            f"{type(state).__name__}"
        ) from None


def to_python(value: Hashable) -> Any:
    """Convert an EDN value to plain Python. A keyword becomes its name."""
    match value:
        case Symbol("true") | Symbol("false"):
            return value.name == "true"
        case Keyword(name) | Symbol(name):
            return name
        case tuple():
            return tuple(map(to_python, value))
        case frozenset():
            return frozenset(map(to_python, value))
        case Map():
            return Map((to_python(key), to_python(held)) for key, held in value.items())
    return value
