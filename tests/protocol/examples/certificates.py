"""Certificates: a notary shows the signatures of a majority, whom nobody has to trust then."""
# ruff: noqa: E701

from playground.protocol import (
    Ask,
    Decision,
    Digest,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    Signed,
    System,
    Verdict,
    always,
    digest,
    majority,
    outputs,
    pids,
    upon,
)


# fmt: off
class Certify(Input): text: str
class Request(Message): text: str
class Vote(Message, signed=True): d: Digest
class Certificate(Message): votes: frozenset[Signed[Vote]]
class Certified(Decision): d: Digest
# fmt: on


class Witness(Role):
    witnesses: tuple[Pid, ...]

    @upon(Request)
    def vote(self, src: Pid, text: str) -> None:
        self.send(Vote(digest(text)), to=src)

    @upon(Certificate)
    def believe(self, src: Pid, votes: frozenset[Signed[Vote]]) -> None:
        """Different witnesses have signed the same."""
        signers = {vote.by for vote in votes} & set(self.witnesses)
        said = {vote.body.d for vote in votes}
        if len(said) == 1 and len(signers) >= majority(self.witnesses):
            self.output(Certified(*said))


class Notary(Role):
    witnesses: tuple[Pid, ...]
    votes: frozenset[Signed[Vote]] = frozenset()

    @upon(Certify)
    def ask(self, text: str) -> None:
        self.send(Request(text), to=self.witnesses)

    @upon(Vote)
    def collect(self, src: Pid, d: Digest) -> None:
        self.votes |= {self.original()}
        if len(self.votes) == majority(self.witnesses):
            self.send(Certificate(self.votes), to=self.witnesses)


def setup(witnesses: int = 3) -> Nodes:
    w = pids("w", witnesses)
    return [Notary("n", w), *(Witness(pid, w) for pid in w)]


def model(nodes: Nodes) -> Model:
    return Model(auth="sig", byzantine=1)


def workload(nodes: Nodes) -> list[Ask]:
    return [("n", Certify("hello"))]


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    votes = [Signed(Vote(digest("no")), by) for by in ("w2", "w3")]
    return [("n", "w1", Certificate(frozenset(votes)))]


@always(sees=[outputs(Certified)])
def asked(system: System) -> Verdict:
    """Only what was asked is certified."""
    return all(certified.d == digest("hello") for _, certified in system.seen(outputs(Certified)))
