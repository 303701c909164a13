"""The problem of leader election: one process is to be the leader, and all know which.

A process is asked to `Elect`: it has noticed that there is no leader.  Each process outputs
`Elected` when it knows the new one.  Nobody need want to be the leader, and any process will do;
what is hard is that there is only one.

This is consensus on a name.  A failure detector such as Omega promises less: its leaders may
change, and there may be several at the same time, but not for ever.
"""

from __future__ import annotations

from playground.protocol.events import Decision, Input, Pid
from playground.protocol.observations import outputs
from playground.protocol.pictures import Cell, Table, grid, of_nodes, picture
from playground.protocol.properties import Clash, System, Verdict, always, at_most_one, eventually
from playground.protocol.replies import answers
from playground.protocol.roles import Role


class Elect(Input):
    """There is no leader; find one."""


@answers(Elect, anywhere=True)
class Elected(Decision):
    leader: Pid


class Candidate(Role):
    """A process that may become the leader; each protocol keeps whom it follows in a field."""

    @property
    def leader(self) -> Pid | None:
        return None


results = outputs(Elected)


@always("LE.S1")
def one_leader(system: System) -> Verdict:
    """No two processes that are up are leaders."""
    leaders = [p.pid for p in system.up(Candidate) if p.leader == p.pid]
    return len(leaders) < 2 or Clash(f"{' and '.join(leaders)} both lead")


@always("LE.S2", sees=[results])
def agreement(system: System) -> Verdict:
    """All are told of the same leader."""
    return at_most_one("follows", ((pid, told.leader) for pid, told in system.seen(results)))


@eventually("LE.L1", lasting=False)
def elected(system: System) -> Verdict:
    """All processes that are up follow the same leader, which is one of them."""
    up = system.up(Candidate)
    leaders = {p.leader for p in up}
    return len(leaders) == 1 and leaders <= {p.pid for p in up}


@picture()
def followers(system: System) -> Table:
    """Whom each process follows."""
    leads = Cell("itself", "good") if one_leader(system) else Cell("itself ✗", "bad")
    cells = {
        (p.pid, "its leader"): leads if p.leader == p.pid else p.leader or Cell("none", "dim")
        for p in system.up(Candidate)
    }
    return of_nodes(system, grid("", [p.pid for p in system.all(Candidate)], ["its leader"], cells))
