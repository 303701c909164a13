"""Properties of the results that a node outputs."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from importlib import import_module
from inspect import cleandoc
from typing import Any

from playground.protocol.events import Emit, Output, Pid
from playground.protocol.labels import describe_in_full
from playground.protocol.observations import NodeStep, OfOutputs
from playground.protocol.properties import Clash, Property, System, Verdict
from playground.protocol.role import Role


@dataclass(frozen=True)
class _WrongResults(OfOutputs[Any]):
    """Records only the outputs that fail a check, so a correct protocol has no more states.

    If the check raises, it records the arguments instead, and the property repeats that call.
    """

    role: type[Role] = field(kw_only=True)
    check: Callable[[Any, Any], bool] = field(kw_only=True)

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Any]]:
        node = node_step.after
        found = list[Any]()
        if node_step.interrupted or not isinstance(node, self.role):
            return ()
        for output in (e.output for e in node_step.effects if type(e) is Emit):
            try:
                if isinstance(output, self.kind) and not self.run_check(node, output):
                    found.append(output)
            except Exception:  # noqa: BLE001 - the check is protocol code
                found.append((node, output))
        return [(node.pid, fact) for fact in found]

    def run_check(self, node: Role, output: Output) -> Verdict:
        """Call the check as that of a property, so that it is supervised and its result checked."""
        return Property(self.check.__name__, "always", self.check).run_check(node, output)

    def __getstate__(self) -> dict[str, Any]:
        """Replace the check by its module and name, from which `_find_check` recovers it. Pickle
        cannot do that itself, because the decorator has given the name to the property.
        """
        place = self.check.__module__, self.check.__qualname__
        if _find_check(*place) is not self.check:
            return vars(self)
        return vars(self) | {"check": place}

    def __setstate__(self, state: dict[str, Any]) -> None:
        check = state["check"]
        vars(self).update(state, check=check if callable(check) else _find_check(*check))


def _find_check(module: str, name: str) -> Callable[[Any, Any], bool] | None:
    """Return the function from which `each_result` has made the property of this name."""
    declared = getattr(import_module(module), name, None)
    observed = declared.sees if isinstance(declared, Property) else ()
    return next((each.check for each in observed if isinstance(each, _WrongResults)), None)


def each_result(
    role: type[Role], kind: type[Output], label: str = "Correct results"
) -> Callable[[Callable[[Any, Any], bool]], Property]:
    """Declare a safety property of each output of a kind, given its node's state after the handler.

    Write `@each_result(Replica, Answer)` above `def f(replica, answer)`. A step that a crash cuts
    short is not checked, because it has no such state.
    """

    def declare(check: Callable[[Any, Any], bool]) -> Property:
        wrong = _WrongResults(kind, role=role, check=check)

        def find_wrong(system: System) -> Verdict:
            facts = system.seen(wrong)
            for _, fact in facts:
                if type(fact) is tuple:  # the check raised on these arguments, and does so again
                    wrong.run_check(*fact)
            clashes = [
                f"{pid} output {describe_in_full(output)}, which contradicts its state"
                for pid, output in facts
            ]
            return not clashes or Clash(min(clashes))

        doc = cleandoc(check.__doc__ or "")
        return Property(check.__name__, "always", find_wrong, sees=(wrong,), doc=doc, label=label)

    return declare
