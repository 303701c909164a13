"""The property that ties a detector's outputs to its set of suspects.

Completeness and accuracy read that set, but the layer above a detector has only the outputs.
"""

from collections.abc import Iterable

from playground.protocol import Clash, Pid, System, Verdict, always
from playground.protocol.detector import Detector, Recovered, Suspect, Trust
from playground.protocol.steps import Emit, NodeStep, Observation


class _Misreports(Observation[str]):
    """The differences between a step's outputs and its changes to the set of suspects.

    The start of a process adds an empty text, so that a search does not call the check vacuous.
    """

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, str]]:
        pid, before, after = node_step.pid, node_step.before, node_step.after
        if node_step.interrupted:
            return ()
        if not (isinstance(before, Detector) and isinstance(after, Detector)):
            return ()
        if node_step.event is None:
            return [(pid, "")]
        reported = _apply_outputs(before.suspected, node_step)
        unreported = [f"suspects {who}" for who in after.suspected - reported]
        unreported += [f"trusts {who}" for who in reported - after.suspected]
        return [(pid, f"{pid} {fact}, but has reported the opposite") for fact in unreported]


def _apply_outputs(suspects: frozenset[Pid], node_step: NodeStep) -> frozenset[Pid]:
    for effect in node_step.effects:
        match effect:
            case Emit(Suspect(who)):
                suspects |= {who}
            case Emit(Trust(who) | Recovered(who)):
                suspects -= {who}
    return suspects


_misreports = _Misreports(Detector)


@always(sees=[_misreports], label="Faithful outputs")
def outputs_faithful(system: System) -> Verdict:
    """A process outputs each suspicion and each withdrawal, and none that it has not made."""
    mistakes = [mistake for _, mistake in system.seen(_misreports) if mistake]
    return not mistakes or Clash(min(mistakes))
