"""Finds the overwritten votes through which a run of Paxos reaches the acceptors' last votes.

An acceptor keeps only its last vote, so a reachable state can look as if it violated P2c. With
a1 = 1.1 Y, a2 = 3.1 Y and a3 = 4.1 X, every majority seems to force Y on ballot 4.1. But a3 may
have accepted 2.1 X before, which the majority {a1, a3} then reported.

Any votes can be cast, one ballot after another, if each ballot's value satisfies P2c ("The
Part-Time Parliament", condition B3). So the search goes through the ballots in order, and keeps
every arrangement of the acceptors' latest votes that some choice of overwritten votes leads to. A
given vote discards the arrangements that do not permit its value. If none is left, no run exists.
"""

from collections.abc import Iterator, Mapping
from itertools import combinations

from playground.protocol import Pid, majority
from playground.protocol.consensus import Value
from playground.protocol.given import Unreachable

Ballot = tuple[int, Pid]
Proposal = tuple[Ballot, Value]
Votes = tuple[tuple[Pid, Proposal], ...]

Arrangement = tuple[tuple[frozenset[Pid], Value], ...]
"""The acceptors that have voted, grouped by their latest vote, from the oldest to the newest.
Ballot numbers are left out, because P2c depends only on their order.
"""

Histories = dict[Arrangement, Votes]
"""Overwritten votes, as few as were found, that lead to each arrangement."""

MAX_ARRANGEMENTS = 100_000
"""How many arrangements may be tried, which takes a few seconds."""


def explain_votes(
    last: Mapping[Pid, Proposal], promised: Mapping[Pid, Ballot], rounds: Mapping[Pid, int]
) -> Votes:
    """Return overwritten votes that explain the last ones, given each acceptor's last vote and
    promise, and each proposer's highest round. Raises Unreachable, and ValueError.

    An exam that numbers its ballots 1, 2, 3 has none between them, but here they are all p1's, and
    those of p2 lie between. So a state of p1's ballots alone is refused if it needs such a one.
    """
    owners = {n[1] for n in promised.values() if n[0]} | {n[1] for n, _ in last.values()}
    if owners != {"p1"} or len(rounds) == 1:
        return HistorySearch(last, promised, rounds).find_overwritten()
    try:
        return HistorySearch(last, promised, {"p1": rounds["p1"]}).find_overwritten()
    except Unreachable:
        votes = HistorySearch(last, promised, rounds).find_overwritten()
    number, leader = next(n for _, (n, _) in votes if n[1] != "p1")
    raise ValueError(
        f"it needs a ballot between those of p1, such as round {number} of {leader}. If ballots "
        "are plain numbers, set proposers = 1; otherwise make them p2's, as in 7.2"
    )


class HistorySearch:
    def __init__(
        self,
        last: Mapping[Pid, Proposal],
        promised: Mapping[Pid, Ballot],
        rounds: Mapping[Pid, int],
    ) -> None:
        self.last = last
        self.promised = promised
        self.rounds = rounds
        self.quorum = majority([*promised])
        self.tried = 0

    def find_overwritten(self) -> Votes:
        """Return overwritten votes that explain the last ones, in order. Raises Unreachable."""
        for (n, value), (m, other) in combinations(sorted(set(self.last.values())), 2):
            if n == m:
                raise Unreachable(f"ballot {n[0]} of {n[1]} has two values, {value} and {other}")
        for most_voters in (0, 1):  # nearly all states need none or few, which is far quicker
            try:
                return self.search(most_voters)
            except Unreachable:
                continue
        return self.search(len(self.last))

    def search(self, most_voters: int) -> Votes:
        """Search with at most this many overwritten votes in each ballot."""
        histories: Histories = {(): ()}
        previous: Ballot = (0, "")
        for n, value in sorted(set(self.last.values())):
            newest = histories  # the older ones have had their turn, with no fewer acceptors
            for unseen in self.list_ballots_between(previous, n):
                further = self.add_ballot(newest, unseen, most_voters)
                newest = {each: votes for each, votes in further.items() if each not in histories}
                if not newest:
                    break
                histories = histories | newest
            histories = self.add_given_ballot(histories, (n, value), most_voters)
            previous = n
        return min(histories.values(), key=len)

    def list_ballots_between(self, low: Ballot, high: Ballot) -> Iterator[Ballot]:
        for number in range(max(low[0], 1), high[0] + 1):
            for pid in sorted(self.rounds):
                if number <= self.rounds[pid] and low < (number, pid) < high:
                    yield number, pid

    def add_ballot(self, histories: Histories, n: Ballot, most_voters: int) -> Histories:
        """Return the outcomes of a ballot of which no vote is left."""
        further: Histories = {}
        values = sorted({value for later, value in self.last.values() if later > n})
        for arrangement, votes in histories.items():
            for value in values:
                if self.permits(arrangement, (n, value)):
                    self.cast(further, arrangement, votes, (n, value), most_voters)
        return further

    def add_given_ballot(
        self, histories: Histories, given: Proposal, most_voters: int
    ) -> Histories:
        further: Histories = {}
        for arrangement, votes in histories.items():
            if self.permits(arrangement, given):
                self.cast(further, arrangement, votes, given, most_voters)
        if not further:
            (number, leader), value = given
            raise Unreachable(
                f"no majority can have permitted ballot {number} of {leader} to propose {value} "
                f"(P2c), whatever was accepted before in the ballots of {', '.join(self.rounds)}"
            )
        return further

    def permits(self, arrangement: Arrangement, proposal: Proposal) -> bool:
        """Return whether a majority can promise the ballot, and report this value or none."""
        n, value = proposal
        able = {pid for pid, promised in self.promised.items() if promised >= n}
        for voters, voted in reversed(arrangement):
            if voted == value and able & voters and len(able) >= self.quorum:
                return True
            able -= voters  # a majority with one of them would report their value
        return len(able) >= self.quorum

    def cast(
        self, found: Histories, before: Arrangement, votes: Votes, proposal: Proposal, most: int
    ) -> None:
        """Record the arrangements after a proposal, for each set of overwritten votes for it."""
        keepers = {pid for pid, last in self.last.items() if last == proposal}
        later = [pid for pid, (n, _) in self.last.items() if n > proposal[0]]
        for size in range(min(most, len(later)) + 1):
            for overwritten in combinations(later, size):
                self.count_arrangement()
                after = add_votes(before, frozenset({*keepers, *overwritten}), proposal[1])
                if not overwritten or self.keeps_later_values(after, proposal[0]):
                    history = (*votes, *((pid, proposal) for pid in overwritten))
                    found[after] = min(found.get(after, history), history, key=len)

    def keeps_later_values(self, arrangement: Arrangement, n: Ballot) -> bool:
        """Return whether the values of the given votes after ballot n can still be proposed.

        A value that no majority permits never returns. Each value that no acceptor holds takes a
        further voter, and needs a majority without any vote.
        """
        needed = {value for later, value in self.last.values() if later > n}
        missing = needed - {value for _, value in arrangement}
        blank = len(self.promised) - sum(len(voters) for voters, _ in arrangement)
        if missing:
            return blank - (len(missing) - 1) >= self.quorum
        return all(self.permits(arrangement, (n, value)) for value in needed)

    def count_arrangement(self) -> None:
        self.tried += 1
        if self.tried > MAX_ARRANGEMENTS:
            raise ValueError("it has too many different votes to tell whether a run reaches it")


def add_votes(before: Arrangement, voters: frozenset[Pid], value: Value) -> Arrangement:
    """Return the arrangement after a vote. Adjacent groups with one value are merged."""
    groups: list[tuple[frozenset[Pid], Value]] = []
    for group, voted in [*((group - voters, voted) for group, voted in before), (voters, value)]:
        if groups and groups[-1][1] == voted:
            groups[-1] = (groups[-1][0] | group, voted)
        elif group:
            groups.append((group, voted))
    return tuple(groups)
