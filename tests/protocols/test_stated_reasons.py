"""What the included protocols say about their steps and waits, and that saying it is harmless."""

from contextlib import suppress
from random import Random

import pytest

from playground.checking.model_checker.exhaustive.coverage import LineTracer
from playground.core.monitor import Monitor
from playground.protocol.execution import copy_for_display
from playground.protocol.reasons import listen
from playground.session.reasons import find_wait, list_reasons, list_waiters
from playground.session.schedule import Odds, RandomSchedule
from playground.session.simulate import workload
from playground.session.transitions import advance
from playground.text.errors import BadInput
from tests.helpers import played
from tests.tampering import attacks

MAX_LENGTH = 70
"""A longer sentence does not fit on a screen of 80 columns."""

ORDERED = "ask c Command value=ATTACK; tick"
RELAYED = "run fifo 3; tick; run fifo 6"
TWO_FACED = "corrupt c two_faced; tick"
FLOODED = "ask p1 Propose value=A; ask p2 Propose value=B; tick"
PLANNED = "ask A Start plan=dawn; run fifo 2"
VOTED = "ask c Begin; run fifo 6"
BEGUN = "ask p1 Begin"
JOINING = "ask p4 Join; deliver Request p4>p1"
SEQUENCED = "ask p1 Broadcast m=a; ask p1 Broadcast m=b"
PROPOSED = "ask p1 Propose value=A"
DUEL = f"{PROPOSED}; ask p2 Propose value=B; deliver Prepare p2>a1; deliver Prepare p1>a1"
PREEMPTED = f"{DUEL}; deliver PrepareRefused a1>p1"
ONE_VOTE = f"{PROPOSED}; run fifo 6; deliver Accept p1>a1"
ONE_ESTIMATE = f"{PROPOSED}; run fifo 4; deliver Impose p1>p2"
PREPARED = "ask c Begin; run fifo 3"
COMMITTED = "ask c Begin; run fifo 6"
ELECTED = "fire p1 ElectionTimeout; run fifo 8; fire p1 Beat; run fifo 4"
PRE_VOTED = "fire p1 ElectionTimeout; run fifo 12"
ISOLATED = f"{ELECTED}; cut {{p1}} | {{p2,p3}}; ask p1 Submit command=C"
REPLACED = f"{ISOLATED}; fire p2 ElectionTimeout; run fifo 4; heal; fire p2 Beat"
MISSED = "drop AppendEntries p1>p3; run fifo 2"
LAGGING = f"{ELECTED}; crash p3; ask p1 Submit command=A; {MISSED}; recover p3"
CALLED = "ask c1 Call f=write value=A"
SPLIT = f"{CALLED}; cut {{r0,r1}} | {{r2,r3}}; run fifo 3"
WRITTEN = "ask w1 Write value=A; run fifo 50"
UPDATED = "ask c1 Write value=A; deliver Update c1>s1"
BOTH = "ask p1 Enter; ask p2 Enter; deliver Request p1>p2"
SIDES = "cut {c1,S1} | {c2,S2,S3}; ask c1 Write value=A; run fifo 2"
LED = "leader * p1; run fifo 50"
ADDING = f"{LED}; ask c1 Call f=add value=1"
SUBMITTED = "ask p1 Submit command=A"
AMNESIA = "crash p1; crash p2; recover p1; recover p2; run fifo 50"
PUT = "ask w1 Put key=x value=A; run fifo 1"
BOOKED = "ask s1 Book who=ann hours=(10,11); ask s2 Book who=bob hours=(10,11)"
HELD = "ask c1 Store value=A; run fifo 2; fire c1 Act; hold Write c1>s"
OUTLIVED = f"{HELD}; crash c1; ask c2 Read; run live 40"

# Each row has a protocol with its settings, a script, and a sentence about the last command.
REASONS = [
    (
        "om",
        f"{TWO_FACED}; {RELAYED}; tick",
        "l3 decides ATTACK as c's order, by a majority of 2 to 1",
    ),
    ("om", f"{TWO_FACED}; {RELAYED}; tick", "l3 overrules the RETREAT that it holds for c"),
    (
        "om n=3",
        f"{ORDERED}; run fifo 2; crash l2; tick; tick",
        "l1 decides RETREAT as c's order: the default in a tie",
    ),
    ("om", "crash c; tick; tick", "l1 has counted each missing order, from c, as RETREAT"),
    (
        "sm",
        f"{TWO_FACED}; run fifo 2; tick; run fifo 2; tick",
        "l1 decides RETREAT by default: it has both orders from c",
    ),
    (
        "sm",
        f"{ORDERED}; tick; deliver Order c>l1",
        "l1 rejects ATTACK: it needs one other signer per round, 2 by now",
    ),
    (
        "sm",
        f"{ORDERED}; corrupt l2; forge Order l2>l1 order=Signed(RETREAT, l2); deliver Order l2>l1",
        "l1 rejects RETREAT: its first signer is l2, not the commander",
    ),
    (
        "flood_set",
        f"{FLOODED}; run fifo 6; tick; tick",
        "p3 decides A, the smallest of {A,B}, after f+1 rounds",
    ),
    (
        "flood_set",
        f"{FLOODED}; drop Vals p1>p2; run fifo 5; tick; deliver Vals p3>p2",
        "p2 learns A only in round 2, from p3's relay",
    ),
    (
        "two_generals",
        f"{PLANNED}; fire A Deadline",
        "A attacks on message 2, not knowing if its reply has arrived",
    ),
    (
        "two_generals",
        f"{PLANNED}; fire B Deadline",
        "B stays: message 3, which it needs, has not come in time",
    ),
    (
        "three_phase_commit",
        f"{VOTED}; tick",
        "c commits: with no PreAck from p1, p2 and p3, it presumes a crash",
    ),
    (
        "three_phase_commit",
        "ask c Begin; run fifo 3; crash c; tick; tick; run fifo 4; tick",
        "p1 aborts: it finds no precommit, and presumes silent sites crashed",
    ),
    (
        "three_phase_commit termination=quorum",
        f"{VOTED}; tick",
        "c resends PreCommit: only a majority of PreAcks lets it commit",
    ),
    (
        "paxos_commit",
        f"crash p3; {BEGUN}; run fifo 6; fire l1 Timeout; run fifo 6",
        "l1 proposes aborted for p3: a majority reports no vote",
    ),
    (
        "paxos_commit faster=true",
        f"{BEGUN}; run fifo 15",
        "p2 commits: a majority reports prepared for every participant",
    ),
    ("omega_consensus", f"{PROPOSED}; leader p1 p2", "p1 holds back A: its Omega names p2"),
    (
        "omega_consensus",
        f"{PROPOSED}; leader p1 p1; leader p1 p2",
        "p1 stays in its ballot until that ends, whomever Omega names",
    ),
    (
        "group_membership",
        "suspect p2 p1",
        "p2 acts as leader for as long as it suspects every earlier member",
    ),
    (
        "group_membership",
        "suspect p1 p2; suspect p1 p3",
        "p1 may not form a new view: no majority of view 1 would stay",
    ),
    (
        "abcast_sequencer",
        f"{SEQUENCED}; drop m2; deliver Order p1>p3",
        "p3 holds back #2: it delivers by number, and lacks #1",
    ),
    (
        "abcast_sequencer uniform=true",
        f"{SEQUENCED}; run fifo 8",
        "p1 declares #1 stable: it has an Ack from every member",
    ),
    (
        "fixed_timeout",
        "crash p3; run live 30",
        "p1 suspects p3, slow or crashed: no new Heartbeat came in time",
    ),
    (
        "fixed_timeout retries=2",
        "crash p3; run live 30",
        "p1 still trusts p3: this is timeout 1 of 2 in a row",
    ),
    (
        "eventually_perfect",
        "crash p3; run live 30",
        "p1 suspects p3, slow or crashed: no new Heartbeat within 12",
    ),
    (
        "eventually_perfect",
        "cut {p1} | {p2,p3}; run live 14; heal; run live 20",
        "p1 trusts p2 on a new Heartbeat, and raises its timeout to 17",
    ),
    (
        "ricart_agrawala",
        f"{BOTH}; deliver Request p2>p1",
        "p1 defers its Reply: its (1,p1) precedes (1,p2)",
    ),
    ("ricart_agrawala", BOTH, "p2 replies at once: (1,p1) precedes its (1,p2)"),
    ("paxos", PREEMPTED, "p1 gives up ballot (1,p1): a1 reports a promise to (1,p2)"),
    (
        "paxos",
        f"{PREEMPTED}; fire p1 Retry",
        "p1 starts the higher ballot (2,p1): round 1 is used up",
    ),
    (
        "paxos",
        f"{PROPOSED}; crash p1; recover p1; {PROPOSED}",
        "p1 starts the higher ballot (2,p1): round 1 is used up",
    ),
    (
        "paxos",
        f"{PROPOSED}; run fifo 5",
        "p1 may propose A: a majority (a1 and a2) reports no value",
    ),
    (
        "paxos",
        f"{ONE_VOTE}; ask p2 Propose value=B; deliver Prepare p2>a1; deliver Prepare p2>a2; "
        "deliver Promise a1>p2; deliver Promise a2>p2",
        "p2 adopts A, the highest vote reported: it may already be chosen",
    ),
    (
        "synod_ofcons",
        f"{PROPOSED}; duplicate Read p1>p2; run fifo 50",
        "p2 refuses a Read of ballot 1: it has seen that ballot before",
    ),
    (
        "synod_ofcons skip_first_read=true",
        PROPOSED,
        "p1 skips the Read: no ballot is lower than its ballot 1",
    ),
    (
        "omega_consensus",
        f"{PROPOSED}; leader p1 p1; run fifo 50",
        "p1 may impose A: a majority (p1 and p2) reports no value",
    ),
    (
        "two_phase_commit",
        f"{PREPARED}; deliver Vote p1>c; fire c VoteTimeout",
        "c aborts on its timeout: it has no vote from p2 and p3",
    ),
    (
        "two_phase_commit",
        f"{PREPARED}; crash c; recover c",
        "c aborts: its log has no decision, and votes are only in memory",
    ),
    (
        "two_phase_commit",
        f"{PREPARED}; crash p1; recover p1",
        "p1 asks for the outcome: a prepared participant may not decide alone",
    ),
    (
        "two_phase_commit presume=commit",
        f"{COMMITTED}; fire p1 DecisionTimeout; deliver Inquire p1>c",
        "c answers commit by presumption: it remembers no outcome",
    ),
    (
        "two_phase_commit presume=abort",
        f"{PREPARED}; crash c; recover c",
        "c presumes abort: its log has neither a start record nor COMMIT",
    ),
    (
        "two_phase_commit cooperative=true",
        f"{PREPARED}; fire p1 DecisionTimeout; deliver Inquire p1>p2",
        "p2 cannot help p1: its own log has no outcome",
    ),
    (
        "raft",
        f"{REPLACED}; run fifo 8",
        "p1 overwrites its uncommitted C: the leader's slot 2 differs",
    ),
    (
        "raft",
        f"{ELECTED}; ask p2 Submit command=A",
        "p2 forwards A just once, to p1, its leader",
    ),
    (
        "raft",
        f"{ELECTED}; ask p1 Submit command=A; run fifo 4",
        "p1 commits A, as a majority (p1 and p2) stores slot 2",
    ),
    (
        "raft",
        f"{LAGGING}; fire p1 Beat",
        "p1 sends p3 its log from slot 2 on, until p3 acknowledges it",
    ),
    (
        "raft",
        f"{LAGGING}; fire p3 ElectionTimeout; run fifo 4",
        "p2 denies p3 its vote: p3 reports a log behind its own",
    ),
    (
        "raft",
        "fire p1 ElectionTimeout; fire p2 ElectionTimeout; run fifo 8",
        "p3 denies p2 its vote: in term 1 it has voted for p1",
    ),
    (
        "raft",
        f"{ELECTED}; fire p2 ElectionTimeout; fire p1 Beat; deliver AppendEntries p1>p2",
        "p2 rejects p1's old term 1: it is already in term 2",
    ),
    (
        "raft",
        f"{LAGGING}; fire p2 ElectionTimeout; run fifo 14",
        "p3 rejects AppendEntries: it lacks slot 2, and allows no gaps",
    ),
    (
        "raft prevote=true",
        f"{PRE_VOTED}; fire p3 ElectionTimeout; run fifo 4",
        "p2 denies p3 a pre-vote: its own wait for a leader has not run out",
    ),
    (
        "raft spare=2",
        f"{ELECTED}; ask p1 AddServer server=p4; ask p1 AddServer server=p5",
        "p1 ignores the membership change: the last one is not committed yet",
    ),
    *(
        (name, f"{ELECTED}; ask p2 Confirm number=1", "p2 ignores read 1: it is not the leader")
        for name in ("raft", "raft_joint", "raft_snapshots")
    ),
    ("raft_lease", "ask p2 Confirm number=1", "p2 ignores read 1: it is not the leader"),
    (
        "master_lease",
        "leader p1 p1; run fifo 50; leader p2 p2; deliver Read p2>p3",
        "p3 refuses (1,p2): its lease to p1 has not expired",
    ),
    (
        "master_lease",
        "crash p3; recover p3; leader p1 p1; deliver Read p1>p3",
        "p3 refuses (1,p1): it may have granted a lease before its restart",
    ),
    (
        "pbft",
        f"{CALLED}; run fifo 50",
        "r1 executes write A: it has a quorum of 3 matching Commits",
    ),
    (
        "pbft",
        f"{SPLIT}; fire r1 Timeout",
        "r1 leaves view 0: a request has not been executed in time",
    ),
    (
        "pbft",
        f"{SPLIT}; fire r1 Timeout; fire r1 Timeout",
        "r1 repeats its ViewChange: it has 1, a quorum needs 3",
    ),
    (
        "abd_atomic",
        f"{WRITTEN}; ask w1 Write value=B; run fifo 50; replay m1; run fifo 50",
        "S1 keeps B: only a timestamp above 2 overwrites it",
    ),
    (
        "abd_atomic skip_unanimous=true",
        f"{WRITTEN}; ask r1 Read; run fifo 50",
        "r1 skips the write-back: the replies of its majority all agree",
    ),
    (
        "chain_replication",
        f"crash m; {UPDATED}; run fifo 50",
        "s3 answers the write of A: it has reached the tail",
    ),
    (
        "chain_replication",
        f"{UPDATED}; drop Forward s1>s2; fire c1 Retry; run fifo 50",
        "s1 neither applies nor forwards A again: it assumes reliable links",
    ),
    (
        "lamport_mutex",
        f"{BOTH}; run fifo 50",
        "p1 enters: first in its queue, it has a later message from all others",
    ),
    (
        "abd_mwmr",
        f"{WRITTEN}; ask w2 Write value=B; run fifo 50",
        "w2 stamps B with (2,w2), above its last and a majority's stamps",
    ),
    (
        "abd_mwmr",
        f"{WRITTEN}; crash S1; ask r1 Read; run fifo 50",
        "r1 writes back A, the newest that a majority reports",
    ),
    (
        "abd_regular",
        f"{WRITTEN}; crash S1; ask r1 Read; run fifo 50",
        "r1 picks A, the newest that a majority (S2 and S3) reports",
    ),
    (
        "causal_store",
        "ask p1 Put key=x value=A; ask p2 Get key=x",
        "p2 returns none from its own store: a read asks no other replica",
    ),
    (
        "causal_store",
        "ask p1 Put key=x value=A; ask p2 Put key=x value=B; run fifo 50",
        "p2 keeps x=B, not A: only a higher timestamp overwrites",
    ),
    (
        "rowaa",
        f"{SIDES}; fire c1 Silence",
        "c1 has written A without S2 and S3, which it presumes crashed",
    ),
    (
        "rowaa",
        "crash S1; recover S1; ask c1 Read; run fifo 1",
        "S1 ignores c1's read: it may have missed a write while it was down",
    ),
    (
        "rowaa quorum=true",
        f"{SIDES}; fire c1 Silence",
        "c1 retries: without S2 and S3, too few servers are left",
    ),
    ("state_machine", f"{ADDING}; run fifo 1", "p1 may answer add 1 only once the log commits it"),
    (
        "state_machine",
        f"{ADDING}; run fifo 9",
        "p1 decides add 1 in slot 1 on Acks from p1 and p2, a majority",
    ),
    (
        "multi_paxos omega=detectors/scripted",
        f"{LED}; {SUBMITTED}; deliver Impose p1>p2; crash p1; leader p2 p2; run fifo 50",
        "p2 adopts A, the highest vote for slot 1: it may be chosen",
    ),
    (
        "master_lease",
        f"{LED}; ask p2 Submit command=A",
        "p2 forwards A just once, to p1, its leader",
    ),
    (
        "primary_backup detector=detectors/scripted",
        "suspect p2 p1",
        "p2 takes over in epoch 1: it suspects every earlier replica",
    ),
    ("primary_backup n=2 lease=10", SUBMITTED, "p1 discards A: it holds no valid lease"),
    (
        "viewstamped_replication",
        "fire p2 ViewTimeout; run fifo 12",
        "p2 starts view 1 with the most recent of a majority's logs",
    ),
    ("viewstamped_replication", AMNESIA, "p2 cannot help p1 recover: its own status is recovering"),
    (
        "dynamo",
        f"{PUT}; fire n1 Again",
        "n1 asks n4 in place of the silent owner n2: quorums are sloppy",
    ),
    ("dynamo", f"{PUT}; run fifo 50", "n1 answers the write on Stored from n1 and n2, as W=2"),
    (
        "bayou",
        f"{BOOKED}; fire s2 Meet; run fifo 2",
        "s2 takes hour 10 from bob: it replays its log in a new order",
    ),
    (
        "lease_service",
        "ask h1 Acquire; ask h2 Acquire; run fifo 2",
        "g denies h2: by its own clock, h1's term is not over",
    ),
    (
        "lease_service",
        "crash g; recover g; ask h1 Acquire; run fifo 1",
        "g denies h1: a lease from before its restart may still be valid",
    ),
    (
        "fencing",
        f"{OUTLIVED}; release Write c1>s; deliver Write c1>s",
        "s refuses c1's token 1: it has served the higher 2",
    ),
]

WAITS = [
    ("om", ORDERED, "l1 waits for an order from c until its round 1 ends"),
    (
        "flood_set",
        "tick; tick; tick",
        "p1 has nothing to decide: it knew no value when its last round ended",
    ),
    (
        "round_synchronizer",
        PROPOSED,
        "p1 cannot end round 1 yet: it has no Parcel from p2 and p3",
    ),
    ("two_generals", PLANNED, "B lacks message 3, and may not attack without it; nobody resends"),
    (
        "three_phase_commit",
        f"{VOTED}; crash p1; recover p1",
        "p1 is in doubt, and needs a Decision, or Inquire from c, p2 and p3",
    ),
    (
        "three_phase_commit termination=quorum",
        VOTED,
        "c has 0 of the 2 PreAcks that it needs to commit",
    ),
    (
        "paxos_commit",
        BEGUN,
        "p1 waits for the outcome: prepared, it may not decide alone or unlock",
    ),
    (
        "paxos_commit colocated=full",
        f"{BEGUN}; fire p1 Timeout",
        "p1 has 1 of the 2 promises that it needs from the acceptors",
    ),
    (
        "omega_consensus",
        "leader p1 p1",
        "p1 is the leader by its Omega, but has no value to propose",
    ),
    (
        "group_membership",
        JOINING,
        "p1 needs a Pack from p2, p3 and p4, or a suspicion; nobody resends",
    ),
    (
        "group_membership",
        "suspect p1 p2; suspect p1 p3",
        "p1 trusts only p1, and a new view needs a majority of view 1",
    ),
    (
        "abcast_sequencer uniform=true",
        SEQUENCED,
        "p1 needs an Ack from p2 and p3, or a new view; nobody resends",
    ),
    (
        "abcast_sequencer direct=true",
        "ask p1 Broadcast m=a; deliver Number p1>p2",
        "p2 has the Number #1, but not p1's Data; nobody resends",
    ),
    ("ricart_agrawala", BOTH, "p2 needs a Reply from p1 to enter; nobody resends"),
    ("paxos", ONE_VOTE, "a1 holds A from ballot (1,p1), not knowing whether it is chosen"),
    ("paxos", PREEMPTED, "p1 waits for its timeout, to retry with a ballot above (1,p1)"),
    (
        "paxos",
        f"{PROPOSED}; crash p1; recover p1",
        "p1 has no proposal in memory, and leads only on a new Propose",
    ),
    ("paxos n=3", PROPOSED, "p1 has 1 of the 2 promises that it needs"),
    (
        "paxos n=3",
        f"{PROPOSED}; run fifo 4; deliver Accept p1>p2",
        "p2 holds A from ballot (1,p1), not knowing whether it is chosen",
    ),
    ("synod_ofcons", ONE_ESTIMATE, "p1 has 1 of the 2 Acks that it needs, and never resends"),
    ("synod_ofcons", ONE_ESTIMATE, "p2 holds the estimate A, not knowing whether it is chosen"),
    (
        "omega_consensus",
        f"{PROPOSED}; leader p1 p1",
        "p1 has 1 of the 2 Gathers that it needs, and never resends",
    ),
    (
        "two_phase_commit",
        PREPARED,
        "p1 waits for the decision: prepared, it may not decide alone or unlock",
    ),
    (
        "two_phase_commit colocated=true",
        "ask p1 Begin",
        "p1 still needs a vote from p2 and p3 before it may commit",
    ),
    ("two_phase_commit colocated=true", "ask p2 Refuse", "p1 waits for Prepare, and has not voted"),
    ("raft", ISOLATED, "p1 knows of 1 of the 2 copies of slot 2 that it needs to commit C"),
    ("raft", "ask p1 Submit command=A", "p1 holds back A for lack of a leader"),
    ("raft prevote=true", "fire p1 ElectionTimeout", "p1 has 1 of the 2 pre-votes that it needs"),
    (
        "raft noop=false",
        "fire p1 ElectionTimeout; run fifo 8; ask p1 Submit command=A; run fifo 4; "
        "fire p2 ElectionTimeout; run fifo 8",
        "p2 may commit A only along with an entry of its own term 2",
    ),
    (
        "raft_joint",
        f"{PRE_VOTED}; ask p1 ChangeMembers servers={{p3,p4,p5}}",
        "p1 needs slot 2 on a majority of both the old and the new servers",
    ),
    ("pbft", SPLIT, "r1 has 2 of the 3 votes that a quorum needs to prepare #1"),
    (
        "pbft",
        f"{SPLIT}; fire r0 Timeout; fire r1 Timeout; run fifo 2",
        "r1 has 2 of the 3 ViewChanges that a quorum for view 1 needs",
    ),
    ("abd_atomic", "ask r1 Read", "r1 has 0 of the 2 replies that its read needs"),
    (
        "chain_replication",
        UPDATED,
        "s1 lacks an Ack for A, and resends only if the master relinks it",
    ),
    ("lamport_mutex", BOTH, "p2 waits for a Release from p1, ahead in its queue; nobody resends"),
    (
        "abd_mwmr",
        "ask w1 Write value=A",
        "w1 has 0 of the 2 replies to its Query that make a majority",
    ),
    ("abd_regular", "ask r1 Read", "r1 has 0 of the 2 replies that its read needs"),
    (
        "causal_store",
        "ask p1 Put key=x value=A; ask p1 Put key=y value=B; deliver Update p1>p3 key=y",
        "p3 holds back y=B for an earlier write that only p1 can send",
    ),
    ("rowaa", SIDES, "c1 waits for S2 and S3: a write needs every available server"),
    ("rowaa quorum=true", SIDES, "c1 has 1 of the 2 replies that make a majority"),
    (
        "state_machine",
        f"{ADDING}; run fifo 1",
        "p1 has 1 of the 2 Acks that it needs to decide add 1",
    ),
    (
        "multi_paxos omega=detectors/scripted",
        f"{LED}; ask p2 Submit command=A",
        "p2 waits for a Decide for A, forwarded just once",
    ),
    (
        "primary_backup",
        SUBMITTED,
        "p1 waits for p2 and p3 to confirm A, sent once, or be suspected",
    ),
    (
        "viewstamped_replication",
        AMNESIA,
        "p1 has 1 of the 2 replies that it needs to recover its log",
    ),
    ("dynamo sloppy=false", PUT, "n1 has 1 of the W=2 acks that a write needs; only owners count"),
    ("bayou", BOOKED, "s2 keeps bob tentative until it learns of the primary's commit"),
    (
        "lease_service",
        "ask h1 Acquire",
        "h1 waits for a grant from g, and asks again on each timeout",
    ),
    ("fencing", "ask c1 Store value=A", "c1 needs a lease from g before it may contact s"),
]

SWEPT = [
    "om",
    "om m=0",
    "om n=5 m=2",
    "sm",
    "sm n=4 m=2 proof=authenticator",
    "flood_set",
    "flood_set opt=true",
    "round_synchronizer",
    "two_generals",
    "two_generals K=4 tA=0 copies=2",
    "three_phase_commit",
    "three_phase_commit termination=quorum",
    "paxos_commit",
    "paxos_commit faster=true colocated=leader",
    "paxos_commit colocated=full",
    "group_membership",
    "group_membership agreement=coordinator",
    "abcast_sequencer",
    "abcast_sequencer uniform=true",
    "abcast_sequencer direct=true",
    "fixed_timeout",
    "fixed_timeout retries=2 tuned=true",
    "eventually_perfect",
    "ricart_agrawala n=3",
    "paxos",
    "paxos n=3",
    "paxos learners=1 timeout=2 backoff=true",
    "synod_ofcons",
    "synod_ofcons skip_first_read=true idempotent_read=true jump=true",
    "omega_consensus",
    "two_phase_commit",
    "two_phase_commit presume=abort cooperative=true",
    "two_phase_commit presume=commit colocated=true",
    "raft",
    "raft prevote=true noop=false",
    "raft_joint",
    "raft_lease",
    "raft_snapshots",
    "master_lease",
    "pbft period=1",
    "abd_atomic",
    "abd_atomic skip_unanimous=true",
    "chain_replication",
    "lamport_mutex n=3",
    "abd_mwmr",
    "abd_mwmr servers=5 writers=2 readers=2",
    "abd_regular",
    "abd_regular remember=true",
    "causal_store",
    "causal_store n=5 clients=1",
    "rowaa",
    "rowaa servers=5 clients=4",
    "rowaa quorum=true",
    "state_machine",
    "state_machine n=5 clients=4",
    "multi_paxos",
    "multi_paxos window=1 skip_first_read=true",
    "primary_backup",
    "primary_backup n=2 lease=10",
    "viewstamped_replication",
    "viewstamped_replication disk=true",
    "dynamo",
    "dynamo sloppy=false clocks=coordinators",
    "bayou",
    "bayou servers=3 clients=1",
    "lease_service",
    "lease_service renew=true",
    "fencing",
    "fencing policy=kill",
]


def play(protocol, script=""):
    name, *settings = protocol.split()
    setup = dict(setting.split("=") for setting in settings)
    return played(name, *filter(None, script.split("; ")), setup=setup)


def list_steps(session, first=1):
    history = session.history
    return [(history.at(n - 1), history.action(n)) for n in range(first, session.state.step + 1)]


def list_last_reasons(protocol, script):
    """Return the reasons of the steps that the last command takes."""
    start, _, last = script.rpartition("; ")
    session = play(protocol, start)
    first = session.state.step + 1
    session.execute(last)
    return [str(each) for step in list_steps(session, first) for each in list_reasons(*step)]


@pytest.mark.parametrize(("protocol", "script", "reason"), REASONS)
def test_a_step_states_its_reason(protocol, script, reason):
    assert reason in list_last_reasons(protocol, script)


@pytest.mark.parametrize(("protocol", "script", "wait"), WAITS)
def test_a_node_says_what_it_waits_for(protocol, script, wait):
    assert str(find_wait(play(protocol, script).world, wait.split()[0])) == wait


def test_a_second_refusal_does_not_end_a_ballot_again():
    script = f"{PREEMPTED}; deliver Prepare p2>a2; deliver Prepare p1>a2"
    assert list_last_reasons("paxos", f"{script}; deliver PrepareRefused a2>p1") == []


def test_a_branch_that_only_explains_is_not_code_that_never_ran():
    tracer = LineTracer(play("paxos").nodes)
    lines = [line.text for line in tracer.list_all_lines(tracer.unrun) if line.function == "learn"]
    assert lines[-1] == "self.output(Decided(value))"


def draw_run(protocol, seed, forges):
    """Return a run of the workload with losses, duplicates, crashes and, if asked, forgeries."""
    session, random = play(protocol), Random(seed)
    for line in workload(session):
        session.execute(line)
    for _ in range(4):
        with suppress(BadInput):  # nothing is left to do, or a forged value has broken a handler
            session.run(RandomSchedule(random.randrange(999), Odds(0.05, 0.1, crashes=1)), 15)
            if forges and (flights := session.state.in_flight()):
                for line in random.choice([*attacks(session.state, random.choice(flights))]):
                    session.execute(line)
    return session


@pytest.mark.parametrize("forges", [False, True])
@pytest.mark.parametrize("protocol", SWEPT)
def test_reasons_change_no_run_and_fit_on_a_line(protocol, forges):
    said = set()
    for seed in range(3):
        for before, action in list_steps(draw_run(protocol, seed, forges)):
            unheard = advance(before, action, Monitor((), ())).step
            with listen():
                assert advance(before, action, Monitor((), ())).step == unheard
            world = unheard.world
            for node in world.nodes.values():  # `find_wait` would hide an error after a forgery
                clock = world.time.local(node.pid) if world.time else None
                for role, waits in list_waiters(node):
                    list(waits(copy_for_display(role, clock)))
            said |= {*list_reasons(before, action), *(find_wait(world, p) for p in world.nodes)}
    too_long = {each.text for each in said if each and len(each.text) > MAX_LENGTH}
    assert forges or too_long == set()
