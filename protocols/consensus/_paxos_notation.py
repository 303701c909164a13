"""Ballots as Ongaro's lectures write them: 7.1 is round 7 of proposer p1, and 7.1 X a proposal."""

from collections.abc import Sequence
from string import digits

from playground.protocol import Map, Pid
from playground.protocol.given import ShortForm, is_ordinal
from protocols.consensus._paxos_history import Ballot, Proposal

NO_BALLOT: Ballot = (0, "none")


class Notation:
    """The notation for proposers with these names, or by default for p1, p2 and so on.

    A proposer is written as the number that ends its name, as in 7.1 for S1, or else as its name.
    """

    def __init__(self, proposers: Sequence[Pid] = ()) -> None:
        numbers = {pid: pid.removeprefix(pid.rstrip(digits)) for pid in proposers}
        are_numbered = len({*numbers.values()} - {""}) == len(proposers)
        self.suffixes = numbers if are_numbered else {pid: pid for pid in proposers}
        self.first = proposers[0] if proposers else "p1"

    def read_ballot(self, typed: str) -> Ballot:
        """Read a ballot. A bare number, as many exams use, is a round of the first proposer."""
        if typed in ("0", "none"):
            return NO_BALLOT
        number, dot, suffix = typed.partition(".")
        proposer = self.find_proposer(suffix) if dot else self.first
        if not (is_ordinal(number) and proposer):
            wanted = f"among {', '.join(self.suffixes)}" if self.suffixes else "from 1 on"
            raise ValueError(f"{typed!r} is not a ballot, which is a round and a proposer {wanted}")
        return int(number), proposer

    def find_proposer(self, suffix: str) -> Pid | None:
        if self.suffixes:
            return next((pid for pid, own in self.suffixes.items() if suffix in (pid, own)), None)
        number = suffix.removeprefix("p")
        return f"p{int(number)}" if is_ordinal(number) else None

    def write_ballot(self, n: Ballot) -> str:
        suffix = self.suffixes.get(n[1], n[1].removeprefix("p"))
        return "none" if n == NO_BALLOT else f"{n[0]}.{suffix}"

    def read_proposal(self, typed: str) -> Proposal | None:
        if typed == "none":
            return None
        words = typed.strip("()").replace(",", " ").split()
        if len(words) != 2 or not words[1].isalnum() or self.read_ballot(words[0]) == NO_BALLOT:
            raise ValueError(f"{typed!r} is not a ballot followed by a value of letters and digits")
        return self.read_ballot(words[0]), words[1]

    def write_proposal(self, proposal: Proposal | None) -> str:
        return "none" if proposal is None else f"{self.write_ballot(proposal[0])} {proposal[1]}"

    def make_forms(self) -> Map[str, ShortForm]:
        example = self.write_ballot((7, self.first))
        promised = ShortForm(self.read_ballot, self.write_ballot, example)
        accepted = ShortForm(self.read_proposal, self.write_proposal, f"{example} X")
        return Map({"promised": promised, "accepted": accepted})
