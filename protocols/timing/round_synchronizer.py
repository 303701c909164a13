"""Round synchronizer: protocols for lock-step rounds, run where time is uncertain.

Promise  Whatever is written for rounds runs here unchanged: in each round it hears what the others
         have sent in that round, and nothing else.  Whom it does not hear, it takes for dead, and
         that is where the rules differ.
How      In each round a process sends everybody one parcel, with all that its protocol wants to
         say, or empty.  A rule says when a round may end.  What comes early waits for its round;
         what comes late is thrown away, for the round has been lived without it.
Rules    With wait=all it waits for everybody.  It never errs, but one that is down holds up all
         until it comes back: this masks faults that are repaired.  With wait=all_or_suspected it
         waits for those that are not suspected.  Nobody is held up by the dead, but a wrong
         suspicion may break what the protocol promises.  With wait=n_minus_f it waits for all but
         f.  Nobody is ever held up if no more than f crash, but somebody slow is missed even if
         nothing fails.  Only a protocol that is made for that can bear it, such as Ben-Or's.
Why      In an asynchronous system nobody can tell the slow from the dead, so each rule risks
         something: to wait for ever, or to go on without somebody who is there (FLP).
Recovery A process logs what it used of each round.  When it comes back, it lives through them once
         more.
Roles    p1.. over a protocol for rounds that takes `Propose`: FloodSet, unless you choose another.
         `suspect p2 p1` and `trust p2 p1` make you the failure detector.
Cost     n(n-1) messages and 1 delay per round.
Model    Asynchronous; no message is lost, except to those that are down.
Source   Awerbuch, "Complexity of Network Synchronization" (1985); Chase, "Distributed Systems,
         Failures, and Consensus" (lecture, Duke University).
"""

from typing import Any, Literal

from playground.protocol import Ask, Input, Layers, Map, Message, Model, Nodes, Output, Pid, Role
from playground.protocol import Tick, consensus, layer, stable, upon
from playground.protocol.channels import Arrived, Transmit
from playground.protocol.consensus import Propose, Value
from playground.protocol.detector import Accuse, Clear
from playground.protocol.display import Pane, as_list, label_as, layer_pane
from playground.protocol.roles import stack

Rule = Literal["all", "all_or_suspected", "n_minus_f"]
Said = tuple[Any, ...]  # by a protocol to somebody in a round


# fmt: off
class Parcel(Message, label="R"):    r: int; said: Said
class Again(Message, label="AGAIN"): r: int
class Begin(Input):                  pass  # another round
class Finish(Input):                 pass  # the protocol has said all that it has to say in it
class CatchUp(Input):                pass
class Over(Output):                  pass  # the round
# fmt: on


class Synchronizer(Role):
    """Carries the messages of a protocol, round by round."""

    processes: tuple[Pid, ...]
    f: int
    wait: Rule
    r: int = 0
    out: Map[Pid, Said] = Map()
    told: Map[int, Map[Pid, Said]] = stable(Map())  # what it has said in each round
    used: Map[int, Map[Pid, Said]] = stable(Map())  # what it has heard in rounds that are over
    heard: Map[tuple[int, Pid], Said] = Map()  # in this round, or early
    suspected: frozenset[Pid] = frozenset()

    @upon(Begin)
    def begin(self) -> None:
        self.r += 1
        self.out = Map((p, ()) for p in self.processes)

    @upon(Transmit)
    def collect(self, to: Pid, body: Any) -> None:
        self.out |= {to: (*self.out[to], body)}

    @upon(Finish)
    def send_all(self) -> None:
        """One parcel for each, even if it is empty: who hears nothing must wait."""
        self.told |= {self.r: self.out}
        for p, said in self.out.items():
            self.send(Parcel(self.r, said), to=p)

    @upon(Parcel)
    def hear(self, src: Pid, r: int, said: Said) -> None:
        """What comes late is of no use."""
        if r >= self.r:
            self.heard |= {(r, src): said}
            self.look()

    def look(self) -> None:
        """May the round end?  If it is a memory, it ends as it did."""
        now = Map((p, said) for (r, p), said in self.heard.items() if r == self.r)
        if self.pid in now and (self.r in self.used or self.enough({*now})):
            self.used |= {self.r: self.used.get(self.r, now)}
            self.heard = Map((key, said) for key, said in self.heard.items() if key[0] > self.r)
            for src, said in self.used[self.r].items():
                for body in said:
                    self.output(Arrived(src, body))
            self.output(Over())

    def enough(self, heard: set[Pid]) -> bool:
        missing = {*self.processes} - heard
        match self.wait:
            case "all":
                return not missing
            case "all_or_suspected":
                return missing <= self.suspected
            case "n_minus_f":
                return len(missing) <= self.f

    @upon(Accuse)
    def suspect(self, who: Pid) -> None:
        self.suspected |= {who}
        self.look()

    @upon(Clear)
    def trust(self, who: Pid) -> None:
        self.suspected -= {who}

    @upon(CatchUp)
    def ask_again(self) -> None:
        """What was said while it was down is lost."""
        self.send(Again(1 + max(self.used, default=0)), to={*self.processes} - {self.pid})

    @upon(Again)
    def repeat(self, src: Pid, r: int) -> None:
        for old, out in self.told.items():
            if old >= r:
                self.send(Parcel(old, out[src]), to=src)

    def __pane__(self) -> Pane:
        return Pane(
            f"process · round {self.r}",
            arrived=as_list(pid for r, pid in self.heard if r == self.r),
            suspected=self.suspected,
        )


class Process(Role):
    """Runs a protocol for rounds, which notices nothing."""

    f: int
    rounds: Role = layer()
    app: Role = layer(over="rounds")
    proposal: Value | None = stable(None)
    ticks: int = 0

    @upon(Propose)
    def propose(self, value: Value) -> None:
        if self.proposal is None:
            self.proposal = value
            self.run(value)

    def run(self, value: Value) -> None:
        self.request("app", Propose(value))
        self.tick()

    @upon(Over)
    def tick(self) -> None:
        """The protocol hears a tick, and says what it has to say in the next round.  It needs f+1
        rounds, and the tick that ends the last one."""
        self.ticks += 1
        if self.ticks <= self.f + 1:
            self.request("rounds", Begin())
            self.request("app", Tick())
            self.request("rounds", Finish())
        elif self.ticks == self.f + 2:
            self.request("app", Tick())

    def recover(self) -> None:
        """Live through the past again, and then ask what was said meanwhile."""
        if self.proposal is not None:
            self.run(self.proposal)
        self.request("rounds", CatchUp())

    def __pane__(self) -> Pane:
        app = list(layer_pane(self, "app").rows.items())
        return layer_pane(self, "rounds").plus(**dict(app[:3]))


label_as(Parcel, lambda m: f"round {m.r} · {as_list(m.said)}")
label_as(Again, "round {r}")


def setup(
    n: int = 3, f: int = 1, wait: Rule = "all", app: Layers = Layers("synchronous/flood_set")
) -> Nodes:
    """n processes, of which f may crash."""
    p = tuple(app)
    return [Process(pid, f, Synchronizer(pid, p, f, wait), app[pid]) for pid in p]


def model(nodes: Nodes) -> Model:
    """To the protocol above it looks as if there were rounds.  If not everybody is waited for, that
    is only half the truth, and the protocol may break."""
    [(f, wait)] = {
        (s.f, s.wait) for node in nodes for _, s in stack(node) if isinstance(s, Synchronizer)
    }
    broken = () if wait == "all" else ("agreement",)
    return Model(
        links=("duplicating", "reordering"), crashes=f, provides=("synchrony",), gives_up=broken
    )


def workload(nodes: Nodes) -> list[Ask]:
    """p1 wants A, all others B."""
    first, *others = nodes
    return [(first.pid, Propose("A")), *((node.pid, Propose("B")) for node in others)]


agreement = consensus.agreement
validity = consensus.validity
irrevocable = consensus.irrevocable
decided = consensus.termination(Process).unless("permanent crash")
proposed_and_decided = consensus.proposed_and_decided
