"""Given states of Raft: logs as rows of terms, as in figures 7 and 8 of the paper.

The checks are necessary conditions. A state that passes them may still be unreachable.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import combinations, pairwise

from playground.protocol import Map, Nodes, Pid, majority
from playground.protocol.given import Alternative, GivenStates, Past, ShortForm, Stated
from playground.protocol.given import Unreachable, is_ordinal
from playground.protocol.logs import Committed, Slot, Submit
from protocols.replication._raft_basic import BasicServer, Beat, Entry, Term, _given_command

Servers = list[BasicServer]

MAX_SLOTS = 100


def read_log(typed: str) -> Map[Slot, Entry]:
    """Read a row of terms. Entries with the same slot and term are equal, as Log Matching says."""
    words = (
        [] if typed == "empty" else typed.strip("[]").replace(",", " ").replace("|", " ").split()
    )
    for word in words:
        if not is_ordinal(word):
            raise ValueError(f"{word!r} is not a term: terms start at 1, and a log has no gaps")
    if len(words) == 1 and len(words[0]) > 2:
        raise ValueError(f"{typed!r} would be one entry; put spaces between the terms")
    if len(words) > MAX_SLOTS:
        raise ValueError(f"a given log has at most {MAX_SLOTS} entries")
    terms = map(int, words)
    return Map((slot, (term, _given_command(term))) for slot, term in enumerate(terms, start=1))


def write_log(log: Map[Slot, Entry]) -> str:
    return " ".join(str(log[slot][0]) for slot in sorted(log)) or "empty"


def complete(nodes: Nodes, stated: Stated) -> Nodes:
    """Fill in terms, votes and the state of leaders, and refuse a state that contradicts itself."""
    servers = [node for node in nodes if isinstance(node, BasicServer)]
    for server in servers:
        check_values(server, servers)
    servers = fill_terms(servers, stated)
    servers = [fill_commit_index(server, servers, stated) for server in servers]
    for server in servers:
        check_log(server)
        check_commit_index(server, servers, stated)
    for one, other in combinations(servers, 2):
        check_first_slots(one, other)
    servers, stated = fill_own_votes(servers, stated)
    for term in list_led_terms(servers):
        servers = fill_votes(servers, term, stated)
    servers = fill_last_candidate(servers, stated)
    done = {s.pid: fill_leader(s) if s.state == "leader" else s for s in servers}
    return [done.get(node.pid, node) for node in nodes]


def check_values(server: BasicServer, servers: Servers) -> None:
    pid = server.pid
    if server.state not in ("follower", "leader"):
        raise ValueError(f"{pid} would have requests in flight; use fire {pid} ElectionTimeout")
    if server.voted_for not in (None, *(each.pid for each in servers)):
        raise ValueError(f"{pid} has voted for {server.voted_for}, which is not a server")
    if min(server.term, server.commit_index) < 0:
        raise ValueError(f"the term and commit index of {pid} must not be negative")
    if sorted(server.log) != list(range(1, len(server.log) + 1)):
        raise Unreachable(f"the log of {pid} has a gap, but entries are stored only in order")


def fill_terms(servers: Servers, stated: Stated) -> Servers:
    """Put the servers into the highest term, or an election would reuse one that has had a leader.

    If a server may be behind, what follows depends on who else is. Then the user must say that.
    """
    highest = max(max(server.term, server.last()[0]) for server in servers)
    unknown = [server for server in servers if (server.pid, "term") not in stated]
    for server in servers:
        if server in unknown and server.state == "leader" and server.last()[0] < highest:
            raise ValueError(
                f"{server.pid} may lead term {highest} or an earlier one; give {server.pid}.term"
            )
        if unknown and server not in unknown and server.last()[0] <= server.term < highest:
            raise ValueError(
                f"{server.pid} is behind term {highest}, so others may be too; "
                f"give the term of {', '.join(each.pid for each in unknown)}"
            )
    return [replace(server, term=highest) if server in unknown else server for server in servers]


def list_terms(server: BasicServer) -> list[Term]:
    return [server.term_at(slot) for slot in sorted(server.log)]


def check_log(server: BasicServer) -> None:
    for slot, (earlier, later) in enumerate(pairwise(list_terms(server)), start=2):
        if later < earlier:
            raise Unreachable(
                f"{server.pid} has term {later} in slot {slot}, after term {earlier}, but a leader "
                "appends only entries of its own term, which is the highest in its log"
            )
    if (newest := server.last()[0]) > server.term:
        raise Unreachable(
            f"{server.pid} is in term {server.term} and has an entry of term {newest}, but a "
            "server adopts the term of the leader whose entries it stores"
        )


def find_acknowledgeable(leader: BasicServer, follower: BasicServer) -> list[Slot]:
    """Return the slots of the leader's own entries that a follower stores."""
    own = (slot for slot in sorted(leader.log) if leader.term_at(slot) == leader.term)
    return [slot for slot in own if follower.log.get(slot) == leader.log[slot]]


def fill_commit_index(server: BasicServer, servers: Servers, stated: Stated) -> BasicServer:
    """A leader has committed the entries of its term that a majority has acknowledged."""
    pid = server.pid
    if server.match_index and server.state != "leader":
        raise ValueError(f'only a leader has a match index; add {pid}.state = "leader"')
    followers = {each.pid: each for each in servers if each.pid in server.others()}
    for other, slot in server.match_index.items():
        if other not in followers:
            raise ValueError(f"{other} is not a follower of {pid}")
        if slot and (slot not in server.log or followers[other].log.get(slot) != server.log[slot]):
            raise ValueError(f"{other} has acknowledged slot {slot}; give it that entry of {pid}")
    own = find_acknowledgeable(server, server) if server.match_index else []
    committed = max(filter(server.is_stored, own), default=0)
    if committed > server.commit_index and (pid, "commit_index") in stated:
        raise Unreachable(
            f"a majority has acknowledged slot {committed}, so {pid} has committed it"
        )
    return replace(server, commit_index=max(committed, server.commit_index))


def check_commit_index(server: BasicServer, servers: Servers, stated: Stated) -> None:
    slot = server.commit_index
    if slot > len(server.log):
        raise Unreachable(f"{server.pid} has committed slot {slot}, which is beyond its log")
    holders = [each.pid for each in servers if each.log.get(slot) == server.log.get(slot)]
    unknown = [each.pid for each in servers if (each.pid, "log") not in stated]
    quorum = majority([*server.founders])
    committed = f"{server.pid} has committed slot {slot}"
    if len({*holders, *unknown}) < quorum:
        raise Unreachable(f"{committed}, but no majority stores that entry")
    if len(holders) < quorum:
        raise ValueError(f"{committed}; give the logs of a majority that stores that entry")


def check_first_slots(one: BasicServer, other: BasicServer) -> None:
    """All entries of a term come from one leader's log, so they begin in one slot everywhere."""
    mine = list_terms(one)
    theirs = list_terms(other)
    # Where two logs have the same term in a slot, Log Matching gives the better explanation.
    matching = {a for a, b in zip(mine, theirs, strict=False) if a == b}
    for term in sorted((set(mine) & set(theirs)) - matching):
        raise Unreachable(
            f"term {term} begins in slot {mine.index(term) + 1} at {one.pid} and in slot "
            f"{theirs.index(term) + 1} at {other.pid}, but both must have copied its one leader"
        )


def fill_own_votes(servers: Servers, stated: Stated) -> tuple[Servers, Stated]:
    """A server that has received a vote was a candidate, and so has voted for itself. Return the
    servers with those votes, which then count as stated.
    """
    by_pid = {server.pid: server for server in servers}
    for voter in servers:
        candidate = by_pid.get(voter.voted_for or "")
        if candidate is None or candidate.term > voter.term:
            continue
        pid = candidate.pid
        vote = f"{voter.pid} has voted for {pid} in term {voter.term}"
        if candidate.term < voter.term:
            raise Unreachable(f"{vote}, which {pid} has not reached")
        if (pid, "voted_for") in stated and candidate.voted_for != pid:
            raise Unreachable(f"{vote}, but a candidate votes for itself")
        by_pid[pid] = replace(candidate, voted_for=pid)
        stated |= {(pid, "voted_for")}
    return [*by_pid.values()], stated


def fill_last_candidate(servers: Servers, stated: Stated) -> Servers:
    """Some server has begun the highest term and voted for itself. That matters only if another
    can still reach that term, and ask for its vote.
    """
    highest = max(server.term for server in servers)
    ahead = [server for server in servers if server.term == highest]
    if len(ahead) == len(servers) or any(server.voted_for == server.pid for server in ahead):
        return servers
    free = [server for server in ahead if (server.pid, "voted_for") not in stated]
    begun = f"some server has begun term {highest} and voted for itself"
    if not free:
        raise Unreachable(f"{begun}, but none has that vote")
    if len(free) > 1:
        raise ValueError(f'{begun}; say which, as in {free[0].pid}.voted_for = "{free[0].pid}"')
    return [replace(s, voted_for=s.pid) if s in free else s for s in servers]


def list_led_terms(servers: Servers) -> list[Term]:
    """Return the terms that are known to have had a leader."""
    written = {term for server in servers for term in list_terms(server)}
    return sorted(written | {server.term for server in servers if server.state == "leader"})


def fill_votes(servers: Servers, term: Term, stated: Stated) -> Servers:
    """Let the servers that are still in a term have voted for its leader. Otherwise a server with
    an older term could win that term a second time.
    """
    for leader in list_possible_leaders(servers, term):
        voters = [s.pid for s in servers if may_have_voted(s, leader, term, servers, stated)]
        if leader.pid in voters and len(voters) >= majority([*leader.founders]):
            current = {s.pid for s in servers if s.pid in voters and s.term == term}
            return [replace(s, voted_for=leader.pid) if s.pid in current else s for s in servers]
    raise Unreachable(
        f"term {term} has had a leader, but no majority can have voted for it: a voter adopts the "
        "term, votes once in it, and refuses a log that is less up to date than its own (a server "
        "whose term is not given has the highest given term)"
    )


def list_possible_leaders(servers: Servers, term: Term) -> Servers:
    """Return the servers that may have led a term, beginning with the most likely."""
    holders = sorted(servers, key=lambda server: -list_terms(server).count(term))
    written = list_terms(holders[0]).count(term)
    given = [server for server in servers if server.state == "leader" and server.term == term]
    if given and not term:
        raise ValueError(f"give the term of the leader, as in {given[0].pid}.term = 1")
    if len(given) > 1:
        raise Unreachable(f"{given[0].pid} and {given[1].pid} are both leaders in term {term}")
    if given and list_terms(given[0]).count(term) < written:
        raise Unreachable(
            f"{given[0].pid} leads term {term} and lacks an entry of that term that "
            f"{holders[0].pid} has, but a leader never deletes its entries"
        )
    # Only a later leader can have deleted what this one wrote.
    return given or [s for s in holders if s.term > term or list_terms(s).count(term) == written]


def may_have_voted(
    voter: BasicServer, leader: BasicServer, term: Term, servers: Servers, stated: Stated
) -> bool:
    if voter.pid not in voter.founders:
        return False
    if voter.term != term:
        return voter.term > term
    if (voter.pid, "voted_for") in stated and voter.voted_for != leader.pid:
        return False
    # The logs show who refused the vote only if no later leader can have changed them.
    is_newest = leader.state == "leader" and all(each.term <= term for each in servers)
    if not is_newest or term in list_terms(voter):
        return True
    elected_with = [each for each in list_terms(leader) if each < term]
    return voter.last() <= (max(elected_with, default=0), len(elected_with))


def fill_leader(server: BasicServer) -> BasicServer:
    """A given leader knows of its followers' logs only what its match index says."""
    last = len(server.log)
    next_index: Map[Pid, Slot] = Map(
        (pid, server.match_index.get(pid, last) + 1) for pid in server.others()
    )
    return replace(server, leader=server.pid, next_index=next_index)


def list_alternatives(nodes: Nodes, stated: Stated) -> Iterator[Alternative]:
    """Figure 2 has no no-op, and a given leader may already have its followers' replies."""
    yield Alternative(Map({"noop": "false"}), "a new leader appends a no-op")
    servers = [node for node in nodes if isinstance(node, BasicServer)]
    for leader in (server for server in servers if server.state == "leader"):
        others = [server for server in servers if server.pid in leader.others()]
        stored = {each.pid: find_acknowledgeable(leader, each) for each in others}
        replies = [f"{pid}: {slots[-1]}" for pid, slots in stored.items() if slots]
        choices = [", ".join(replies)] if replies else []
        if len(replies) > 1 and (leader.pid, "commit_index") in stated:  # all may be too many
            choices += replies
        for each in choices:
            settings = Map({f"{leader.pid}.match_index": f"{{{each}}}"})
            yield Alternative(settings, f"{leader.pid} has received no acknowledgements yet")


def past(nodes: Nodes) -> Past:
    """Clients have submitted the commands, servers have output their commits, and a leader's
    heartbeat timer is set.
    """
    for server in (node for node in nodes if isinstance(node, BasicServer)):
        for slot in sorted(server.log):
            yield server.pid, Submit(server.command_at(slot))
        for slot in range(1, server.commit_index + 1):
            yield server.pid, Committed(slot, server.command_at(slot))
        if server.state == "leader":
            yield server.pid, Beat()


given_states = GivenStates(
    ("log", "term", "voted_for", "state", "commit_index", "match_index"),
    complete,
    past,
    Map({"log": ShortForm(read_log, write_log, "1 1 4")}),
    alternatives=list_alternatives,
)
