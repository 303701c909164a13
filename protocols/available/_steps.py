"""Checks of a single step of a node, such as a reply that must follow its request at once."""

from collections.abc import Iterable

from playground.protocol import Clash, Message, Output, Pid, System, Verdict
from playground.protocol.steps import Emit, NodeStep, Observation, Send


class StepCheck(Observation[str]):
    """An observation of the steps that handle an event of some kind. It records only faults, so a
    correct protocol has no more states.

    A search calls a property vacuous if all its observations stay empty, so the property also lists
    an observation of the requests.
    """

    def find_fault(self, step: NodeStep) -> str:
        """Describe what is wrong with the step, or return ""."""
        raise NotImplementedError

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, str]]:
        fault = self.find_fault(node_step) if isinstance(node_step.event, self.kind) else ""
        return [(node_step.pid, fault)] if fault else []

    def judge(self, system: System) -> Verdict:
        faults = [f"{pid} {fault}" for pid, fault in system.seen(self)]
        return not faults or Clash(min(faults))


def list_messages(step: NodeStep) -> list[Message]:
    return [effect.message for effect in step.effects if isinstance(effect, Send)]


def list_outputs(step: NodeStep) -> list[Output]:
    return [effect.output for effect in step.effects if isinstance(effect, Emit)]
