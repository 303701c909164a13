"""Leader election: exactly one process becomes leader, and all processes learn which.

A process receives `Elect` when it notices that there is no leader, and outputs `Elected` when it
knows the new one. Any process may win; the difficulty is to ensure that only one does.

This is consensus on a process identifier. A failure detector such as Omega guarantees less: its
leader may change, and there may temporarily be several.
"""

from playground.protocol.events import Decision, Input, Pid
from playground.protocol.observations import outputs
from playground.protocol.pictures import Cell, Table, grid, of_nodes, picture
from playground.protocol.properties import Clash, System, Verdict, always, at_most_one, eventually
from playground.protocol.replies import answers
from playground.protocol.results import each_result
from playground.protocol.role import Role
from playground.protocol.steps import is_listed


class Elect(Input):
    """Start an election, because there is no leader."""


@answers(Elect, anywhere=True)
class Elected(Decision):
    """The process has learned the new leader."""

    leader: Pid


class Candidate(Role):
    """A process that may become leader. A subclass overrides `leader` with a field."""

    @property
    def leader(self) -> Pid | None:
        return None


results = outputs(Elected)


@always("LE.S1", label="Unique Leader")
def one_leader(system: System) -> Verdict:
    """At most one running process considers itself leader."""
    leaders = [p.pid for p in system.up(Candidate) if p.leader == p.pid]
    return len(leaders) < 2 or Clash(f"{' and '.join(leaders)} are both leaders").between(leaders)


@always("LE.S2", sees=[results], label="Agreement")
def agreement(system: System) -> Verdict:
    """All processes elect the same leader."""
    return at_most_one("follows", ((pid, result.leader) for pid, result in system.seen(results)))


@each_result(Candidate, Elected)
def results_correct(process: Candidate, result: Elected) -> bool:
    """A process reports the leader that it follows."""
    return result.leader == process.leader


@eventually("LE.L1", lasting=False, label="Termination")
def elected(system: System) -> Verdict:
    """All running processes follow the same leader, and that leader is running."""
    up = system.up(Candidate)
    leaders = {p.leader for p in up}
    return len(leaders) == 1 and leaders <= {p.pid for p in up}


def check_reported(system: System, role: type[Candidate]) -> Verdict:
    """Check that each running process of a role has output the leader that it follows.

    A goal that calls this lists `results` in its `sees`. If it does not, the check passes.
    """
    if is_listed(system, results):
        reported = {(pid, result.leader) for pid, result in system.seen(results)}
        for p in system.up(role):
            if p.leader is not None and (p.pid, p.leader) not in reported:
                return Clash(f"{p.pid} has not output that {p.leader} is the leader")
    return True


@picture()
def followers(system: System) -> Table:
    """The leader that each process follows."""
    leads = Cell("itself", "good") if one_leader(system) else Cell("itself ✗", "bad")
    cells: dict[tuple[Pid, str], Cell | Pid] = {}
    for process in system.up(Candidate):
        if process.leader == process.pid:
            cells[process.pid, "its leader"] = leads
        else:
            cells[process.pid, "its leader"] = process.leader or Cell("none", "dim")
    return of_nodes(system, grid("", [p.pid for p in system.all(Candidate)], ["its leader"], cells))
