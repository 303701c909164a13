"""Finds what became of each fault, by the rules for its kind."""

from __future__ import annotations

from collections import Counter
from typing import assert_never

from playground.session.long_run import Slices
from playground.session.session import Session
from playground.why.faults import Fault, list_faults
from playground.why.replay import Replayer
from playground.why.run import RecordedRun
from playground.why.survival import arrivals, outages
from playground.why.survival.evidence import Evidence
from playground.why.survival.findings import Fate
from playground.why.survival.ledger import read_ledger
from playground.why.survival.losses import follow_loss
from playground.why.unanswered import never_reached

MAX_REPLAYS = 4
"""How many faults are tested with a replay, which takes as long as the run itself."""


def list_fates(session: Session, run: RecordedRun) -> Slices[list[Fate]]:
    """Return the fate of each fault of the session's run."""
    evidence = Evidence(session, (yield from read_ledger(run)))
    duplicates: Counter[int] = Counter()
    fates = []
    for fault in list_faults(run):
        yield 0
        fates.append(_follow(evidence, fault, duplicates))
    if any(map(evidence.is_program, evidence.world.nodes)):  # programs are not replayed
        return fates
    replayer = Replayer(run, never_reached, blocked=False)
    effective = [place for place, fate in enumerate(fates) if fate.outcome == "took effect"]
    for place in effective[:MAX_REPLAYS]:
        fates[place] = yield from arrivals.check_absorption(evidence, replayer, fates[place])
    return fates


def _follow(evidence: Evidence, fault: Fault, duplicates: Counter[int]) -> Fate:
    """Follow a fault. `duplicates` counts those of each message so far, by its number."""
    match fault.kind:
        case "drop":
            return follow_loss(evidence, fault)
        case "duplicate":
            assert fault.move.flight is not None
            number = fault.move.flight.number
            duplicates[number] += 1
            return arrivals.follow_duplicate(evidence, fault, duplicates[number])
        case "forge" | "edit" | "replay":
            return arrivals.follow_injection(evidence, fault)
        case "reorder":
            return arrivals.follow_arrival(evidence, fault, fault.position)
        case "crash" | "crash point":
            return outages.follow_crash(evidence, fault)
        case "partition":
            return outages.follow_partition(evidence, fault)
        case "corrupt":
            return outages.follow_corruption(evidence, fault)
        case "detector":
            return outages.follow_report(evidence, fault)
        case "amnesia" | "clock" | "timing":
            return outages.follow_disturbance(evidence, fault)
        case _:
            assert_never(fault.kind)
