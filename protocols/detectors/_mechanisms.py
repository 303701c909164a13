"""Properties of how the detectors work. They apply only to nodes that keep a role's design.

No finite run shows that false suspicions end for good. But it can show the reasons why they do.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from playground.protocol import Clash, Pid, Property, System, Timer, Verdict, always
from playground.protocol.detector import Detector
from playground.protocol.steps import NodeStep, Observation, SetTimer, keeps_design

_GROWS_EARLY = "lengthens a timeout when it expires, before the mistake is known"


@dataclass(frozen=True)
class _ShortTimeouts(Observation[str]):
    """The steps in which a process of role `kind` fails to wait longer after a false suspicion.

    The start of a process adds an empty text, so that a search does not call the check vacuous.
    """

    kind: type[Any]
    check: type[Any] = field(kw_only=True)

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, str]]:
        pid = node_step.pid
        old: Any = node_step.before
        new: Any = node_step.after
        if node_step.event is None:
            return [(pid, "")] if keeps_design(new, self.kind) else ()
        if node_step.interrupted or not keeps_design(new, self.kind):
            return ()
        if any(new.patience(who) > old.patience(who) for who in new.suspected - old.suspected):
            return [(pid, _GROWS_EARLY)]
        timers = {e.timer: e.after for e in node_step.effects if isinstance(e, SetTimer)}
        return [
            (pid, f"{pid} has suspected {who} falsely, but waits no longer for it than before")
            for who in old.suspected - new.suspected
            if new.known(who) == old.known(who)
            and timers.get(self.check(who), new.patience(who)) <= old.patience(who)
        ]


def require_growth(role: type[Detector], check: type[Timer]) -> Property:
    """Return the property for a role whose timer `check(who)` runs for `patience(who)`."""
    short = _ShortTimeouts(role, check=check)

    @always(sees=[short], label="Growing timeouts")
    def timeouts_grow(system: System) -> Verdict:
        """Each false suspicion lengthens the timeout for the suspected process.
        This applies only to a process with no further variable, disk or kind of event.
        """
        facts = system.seen(short)
        mistakes = [fact for pid, fact in facts if fact and (pid, _GROWS_EARLY) not in facts]
        return not mistakes or Clash(min(mistakes))

    return timeouts_grow
