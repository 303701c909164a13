"""Ballots as Ongaro's lectures write them: 7.1 is round 7 of proposer p1, and 7.1 X a proposal.

If a set-up has renamed the nodes, `proposers` lists their names. A proposer is then written as the
number that ends its name, as in 7.1 for S1, or else as its name, as in 7.Alice.
"""

from collections.abc import Sequence

from playground.protocol import Map, Pid
from playground.protocol.given import ShortForm, is_ordinal
from protocols.consensus._paxos_history import Ballot, Proposal

NO_BALLOT: Ballot = (0, "none")


def read_ballot(typed: str, proposers: Sequence[Pid] = ()) -> Ballot:
    """Read a ballot. A bare number, as many exams use, is a round of the first proposer."""
    if typed in ("0", "none"):
        return NO_BALLOT
    number, dot, suffix = typed.partition(".")
    proposer = _find_proposer(suffix, proposers) if dot else _find_first(proposers)
    if not (is_ordinal(number) and proposer):
        wanted = f"among {', '.join(proposers)}" if proposers else "from 1 on"
        raise ValueError(f"{typed!r} is not a ballot, which is a round and a proposer {wanted}")
    return int(number), proposer


def write_ballot(n: Ballot, proposers: Sequence[Pid] = ()) -> str:
    suffix = _list_suffixes(proposers).get(n[1], n[1].removeprefix("p"))
    return "none" if n == NO_BALLOT else f"{n[0]}.{suffix}"


def read_proposal(typed: str, proposers: Sequence[Pid] = ()) -> Proposal | None:
    if typed == "none":
        return None
    words = typed.strip("()").replace(",", " ").split()
    if len(words) != 2 or not words[1].isalnum() or read_ballot(words[0], proposers) == NO_BALLOT:
        raise ValueError(f"{typed!r} is not a ballot followed by a value of letters and digits")
    return read_ballot(words[0], proposers), words[1]


def write_proposal(proposal: Proposal | None, proposers: Sequence[Pid] = ()) -> str:
    return "none" if proposal is None else f"{write_ballot(proposal[0], proposers)} {proposal[1]}"


def _find_first(proposers: Sequence[Pid]) -> Pid:
    return proposers[0] if proposers else "p1"


def _find_proposer(suffix: str, proposers: Sequence[Pid]) -> Pid | None:
    if proposers:
        suffixes = _list_suffixes(proposers)
        return next((pid for pid in proposers if suffix in (pid, suffixes[pid])), None)
    number = suffix.removeprefix("p")
    return f"p{int(number)}" if is_ordinal(number) else None


def _list_suffixes(proposers: Sequence[Pid]) -> dict[Pid, str]:
    numbers = {pid: pid.removeprefix(pid.rstrip("0123456789")) for pid in proposers}
    are_numbered = len({*numbers.values()} - {""}) == len(proposers)
    return numbers if are_numbered else {pid: pid for pid in proposers}


def make_forms(proposers: Sequence[Pid]) -> Map[str, ShortForm]:
    example = write_ballot((7, _find_first(proposers)), proposers)
    promised = ShortForm(
        lambda typed: read_ballot(typed, proposers), lambda n: write_ballot(n, proposers), example
    )
    accepted = ShortForm(
        lambda typed: read_proposal(typed, proposers),
        lambda proposal: write_proposal(proposal, proposers),
        f"{example} X",
    )
    return Map({"promised": promised, "accepted": accepted})


SHORT_FORMS = make_forms(())
