"""What the fuzzer may do to a protocol, and what it checks."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from playground.checking.fuzz.runs.inputs import Inputs
from playground.checking.model_checker.liveness.ruling import Exemption
from playground.core import Action, Envelope, World
from playground.core.past import Past
from playground.protocol import Pid, Property, Role
from playground.protocol.projections import Projection

Acquittal = Exemption | Literal["other_inputs", "reachable", "unproved", "turned_down"]
"""Why a hang is no failure: the judge's outcome, or inputs that may not be enough for the goal."""


@dataclass(frozen=True)
class FuzzPlan:
    """The configuration of a fuzzing campaign. The faults are those of the model of `start`.

    perfect_detector  the oracle may suspect only crashed nodes
    traitors          the nodes that may be corrupted, each with its strategies, silence first
    forgeries         returns the prepared forgeries for a set of traitors
    reread            returns a forgery as its command sends it, or None if no command does
    workload_goals    names of the goals that are expected only in runs without further inputs
    projections       the views of the state that the protocol declares
    lemmas            for a change, whether a state violates each lemma (see `violated_lemmas`)
    prefixes          if there are any, every run begins like one of these
    reboots           a node with stable fields may crash even if the model's bound is 0
    restarted         the nodes that restart just after an event, at one of `restart_rates`
    per_request_goals names of the goals that are promised for any requests (see `enough_inputs`)
    lacks_requests    the past and the workload leave out a part of the protocol's own workload
    past              the run before `start`
    only_proven       the runs are for the goals, which fail only in a dead end that is a bug
    """

    start: World
    properties: tuple[Property, ...]
    inputs: Inputs
    perfect_detector: bool
    traitors: Mapping[Pid, Sequence[type[Role]]]
    forgeries: Callable[[frozenset[Pid]], Sequence[Envelope]]
    reread: Callable[[Envelope], Envelope | None]
    projections: tuple[Projection, ...] = ()
    lemmas: tuple[Projection, ...] = ()
    prefixes: tuple[tuple[Action, ...], ...] = ()
    reboots: bool = True
    restarted: frozenset[Pid] = frozenset()
    workload_goals: frozenset[str] = frozenset()
    restart_rates: Sequence[float] = (0,)
    per_request_goals: frozenset[str] = frozenset()
    lacks_requests: bool = False
    past: Past = Past()
    only_proven: bool = False
