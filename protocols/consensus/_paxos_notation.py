"""Ballots as Ongaro's lectures write them: 7.1 is round 7 of proposer p1, and 7.1 X a proposal."""

from playground.protocol import Map
from playground.protocol.given import ShortForm, is_ordinal
from protocols.consensus._paxos_history import Ballot, Proposal

NO_BALLOT: Ballot = (0, "none")


def read_ballot(typed: str) -> Ballot:
    """Read a ballot. A bare number, as many exams use, is a round of p1."""
    if typed in ("0", "none"):
        return NO_BALLOT
    number, dot, proposer = typed.partition(".")
    proposer = proposer.removeprefix("p") if dot else "1"
    if not (is_ordinal(number) and is_ordinal(proposer)):
        raise ValueError(f"{typed!r} is not a ballot, which is a round and a proposer from 1 on")
    return int(number), f"p{int(proposer)}"


def write_ballot(n: Ballot) -> str:
    return "none" if n == NO_BALLOT else f"{n[0]}.{n[1].removeprefix('p')}"


def read_proposal(typed: str) -> Proposal | None:
    if typed == "none":
        return None
    words = typed.strip("()").replace(",", " ").split()
    if len(words) != 2 or not words[1].isalnum() or read_ballot(words[0]) == NO_BALLOT:
        raise ValueError(f"{typed!r} is not a ballot followed by a value of letters and digits")
    return read_ballot(words[0]), words[1]


def write_proposal(proposal: Proposal | None) -> str:
    return "none" if proposal is None else f"{write_ballot(proposal[0])} {proposal[1]}"


SHORT_FORMS = Map(
    {
        "promised": ShortForm(read_ballot, write_ballot, "7.1"),
        "accepted": ShortForm(read_proposal, write_proposal, "7.1 X"),
    }
)
