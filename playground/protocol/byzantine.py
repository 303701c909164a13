"""The Byzantine generals problem: all loyal generals must agree on the commander's order.

Some generals, possibly including the commander, are traitors. A protocol derives its roles from
`Commander` and `Lieutenant`. The commander accepts `Command`, and every general outputs `Decided`;
the commander decides on its own order.

The properties depend only on the outputs of loyal generals, so they apply to any protocol for this
problem. There is no uniform variant, because a traitor's decision cannot be constrained. A crashed
general counts as a traitor that stays silent.
"""

from dataclasses import replace
from typing import Literal

from playground.protocol.events import Decision, Input, Pid
from playground.protocol.model import LOCK_STEP
from playground.protocol.observations import outputs
from playground.protocol.pictures import Cell, Table, grid, picture
from playground.protocol.properties import (
    Clash,
    Property,
    System,
    Verdict,
    always,
    at_most_one,
    between,
    eventually,
)
from playground.protocol.replies import answers
from playground.protocol.role import Role

Value = Literal["ATTACK", "RETREAT"]
ATTACK: Value = "ATTACK"
RETREAT: Value = "RETREAT"  # also the default for a missing or invalid order


class Command(Input):
    """Ask the commander to issue this order."""

    value: Value


@answers(Command, anywhere=True, final=True)
class Decided(Decision):
    """The order that a general has decided to follow."""

    value: Value


class Commander(Role):
    """The general that issues the order."""


class Lieutenant(Role):
    """A general that receives the order and compares it with what the other lieutenants relay."""


decisions = outputs(Decided, inner=False)


@always("IC1", sees=[decisions], needs=LOCK_STEP, label="Agreement")
def agreement(system: System) -> Verdict:
    """No two loyal lieutenants decide differently."""
    return _check_agreement(system, Lieutenant)


@always("IC2", sees=[decisions], needs=LOCK_STEP, label="Validity")
def validity(system: System) -> Verdict:
    """If the commander is loyal, every loyal lieutenant obeys its order."""
    return _check_obedience(system, Commander, Lieutenant)


def among(commander: type[Role], lieutenant: type[Role]) -> tuple[Property, Property]:
    """Return the properties `agreement` (IC1) and `validity` (IC2), checked only on the two given
    roles. Use this if a general contains other generals as layers, whose decisions must not count.
    """
    return (
        replace(agreement, check=lambda system: _check_agreement(system, lieutenant)),
        replace(validity, check=lambda system: _check_obedience(system, commander, lieutenant)),
    )


def _check_agreement(system: System, lieutenant: type[Role]) -> Verdict:
    return at_most_one("decided", _loyal_decisions(system, lieutenant))


def _check_obedience(system: System, commander: type[Role], lieutenant: type[Role]) -> Verdict:
    for _, order in _loyal_decisions(system, commander):
        for pid, value in _loyal_decisions(system, lieutenant):
            if value != order:
                return Clash(f"the loyal commander ordered {order}, but {pid} decided {value}")
    return True


@between(sees=[decisions], needs=LOCK_STEP, label="Irrevocability")
def irrevocable(before: System, after: System) -> Verdict:
    """No loyal general changes its decision."""
    decided = dict(_loyal_decisions(before, Role))
    for pid, value in _loyal_decisions(after, Role):
        if decided.get(pid, value) != value:
            return Clash(f"{pid} decided {decided[pid]} and {value}")
    return True


@eventually(sees=[decisions], lasting=False, label="Termination")
def decided(system: System) -> Verdict:
    """Every loyal general has decided."""
    done = {pid for pid, _ in system.seen(decisions)}
    return _loyal_nodes(system, Role) <= done


def _loyal_decisions(system: System, role: type[Role]) -> list[tuple[Pid, Value]]:
    loyal = _loyal_nodes(system, role)
    return sorted((pid, d.value) for pid, d in system.seen(decisions) if pid in loyal)


def _loyal_nodes(system: System, role: type[Role]) -> set[Pid]:
    return {g.pid for g in system.correct(role)} & {g.pid for g in system.up(role)}


@picture(sees=[decisions])
def orders(system: System) -> Table:
    """The decision of each loyal general."""
    pids = dict.fromkeys(general.pid for general in system.all(Role))  # a node may have layers
    traitors = pids.keys() - {general.pid for general in system.correct(Role)}
    facts = sorted(system.seen(decisions), key=repr)
    cells: dict[tuple[str, Pid], object] = {("decided", pid): d.value for pid, d in facts}
    cells |= {("decided", pid): Cell("traitor", "dim") for pid in traitors}
    return grid("", ["decided"], pids, cells)
