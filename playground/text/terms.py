"""Words of the theory, explained where they appear, each with a scenario that shows it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from playground.text.styled_text import LINK, Cell, Line, line, merged


class Term(NamedTuple):
    """`forms` are other words for it, with blanks between them."""

    meaning: str
    scenario: str
    forms: str = ""


TERMS = {
    "livelock": Term(
        "Messages go on for ever, and the goal is never reached: a fair run comes back to where it "
        "was.",
        "consensus/px_duel",
    ),
    "blocked": Term(
        "Nodes wait for something that may never come. Even if nothing else fails from now on, the "
        "goal is not reached.",
        "commit/tpc_block",
    ),
    "open": Term("The goal is not reached yet, and still can be.", "consensus/px_duel"),
    "bivalent": Term(
        "Two different decisions are still possible, so nobody can have decided yet. Without "
        "bounds on delays an adversary can keep it so for ever.",
        "impossibility/flp_adversary",
        "bivalence valence",
    ),
    "outside": Term(
        "Something was done that the model excludes, such as forging a message. What it breaks is "
        "no bug of the protocol.",
        "consensus/px_forge_2a",
    ),
    "violated": Term(
        "A property that should hold at every moment does not hold any more. It is a bug if the "
        "model promises it and all its assumptions held.",
        "consensus/px_decide_on_accept",
    ),
    "safety": Term(
        "Something bad never happens. A finite run can break it, and nothing that comes later "
        "repairs that.",
        "consensus/px_decide_on_accept",
    ),
    "liveness": Term(
        "Something good happens in the end, such as a decision. It is promised only for runs that"
        " are fair, or calm for long enough.",
        "consensus/px_duel_ends",
    ),
    "agreement": Term(
        "No two nodes decide differently; in a broadcast, all deliver what one delivers. Traitors "
        "never count, and nodes that crash count only if it is uniform.",
        "consensus/px_forge_2a",
    ),
    "quorum": Term(
        "A set of nodes that is enough to act, such as a majority. Quorums overlap, so a later "
        "one includes a witness of an earlier one.",
        "registers/abd_basic",
        "quorums",
    ),
    "ballot": Term(
        "One numbered attempt of a leader to get a value chosen. An acceptor that has promised a "
        "ballot refuses all lower ones.",
        "consensus/px_happy",
        "ballots",
    ),
    "regular": Term(
        "A read returns the last value written, or one that is being written. Two reads during a "
        "write may see the new value and then the old one.",
        "registers/abd_inversion",
    ),
    "linearizable": Term(
        "Each operation seems to take effect at one moment between its call and its return. Such "
        "a register is also called atomic.",
        "registers/abd_write_back",
        "linearizability",
    ),
    "equivocation": Term(
        "A traitor sends different nodes messages that contradict each other. They can find out "
        "only by comparing what they were sent.",
        "byzantine/pbft_equivocate",
        "equivocate equivocates",
    ),
    "consensus": Term(
        "Nodes propose values, and all correct ones must decide the same one of them. Total-order "
        "broadcast and replicated logs come down to it.",
        "consensus/px_happy",
    ),
    "validity": Term(
        "The result must follow from the inputs. In consensus without traitors, the decision is a "
        "value that somebody proposed.",
        "consensus/px_happy",
    ),
    "uniform": Term(
        "The promise also covers nodes that crash later. Whatever one of them has delivered or "
        "decided binds all others.",
        "broadcast/atm_uniform",
        "uniformity",
    ),
    "asynchronous": Term(
        "There is no bound on how long a message or a step takes. So nobody can tell a crashed "
        "node from a slow one.",
        "detectors/fd_live_not_accurate",
        "asynchrony",
    ),
    "synchronous": Term(
        "Messages and steps take at most a known time. So nodes can work in rounds, and silence "
        "is information.",
        "timing/lockstep_silence",
    ),
    "fair": Term(
        "A run is fair if nothing that could happen is put off for ever. Goals are judged by such"
        " runs, as no protocol gets anywhere without its messages.",
        "consensus/px_duel",
        "fairness",
    ),
    "partition": Term(
        "Links fail so that some nodes cannot reach the others. To each side the other one looks "
        "crashed.",
        "commit/3pc_partition",
        "partitions partitioned",
    ),
    "byzantine": Term(
        "A faulty node may do anything: lie, keep silent, or collude. Agreement then needs more "
        "than three times as many nodes as traitors, unless there are signatures and known bounds "
        "on delays.",
        "synchronous/om1_n4_commander",
    ),
    "certificate": Term(
        "Matching signed messages from a quorum. It proves to any node what that quorum has said.",
        "byzantine/pbft_prepared_survives",
        "certificates",
    ),
    "digest": Term(
        "A short fingerprint that stands for a request. The model assumes that nobody can find "
        "another request with the same one.",
        "byzantine/pbft_normal",
        "digests",
    ),
    "detector": Term(
        "A failure detector gives each node hints about who has crashed. Its class says which "
        "mistakes it may make, and for how long.",
        "detectors/fd_oracle",
        "detectors",
    ),
    "omega": Term(
        "The failure detector that names a leader. It may err for a while, but in the end all "
        "correct nodes trust the same correct one.",
        "consensus/omega_stabilises",
    ),
    "lease": Term(
        "A lock that expires unless it is renewed, so that a crashed holder blocks nobody for "
        "long. It relies on clocks that run at about the same rate.",
        "leases/lease_basic",
        "leases",
    ),
    "fencing": Term(
        "Each holder of a lock gets a higher number, and sends it with its writes. The storage "
        "refuses numbers below the highest that it has seen.",
        "leases/gc_pause",
    ),
    "incarnation": Term(
        "A number on disk that a node raises at every restart. It tells messages from before a "
        "crash from those after it.",
        "substrate/rt_restart_no_incarnation",
        "incarnations",
    ),
    "causal": Term(
        "Nobody sees an effect before its cause. Events of which neither could have known the "
        "other may be seen in any order.",
        "available/cs_lost_ring",
        "causally",
    ),
    "sequential": Term(
        "Under sequential consistency all operations fit one order that keeps the order of each "
        "client. Unlike linearizability it may ignore real time.",
        "available/cs_not_sequential",
        "sequentially",
    ),
    "eventual": Term(
        "Under eventual consistency replicas become equal once updates stop and messages get "
        "through. Until then reads may be stale or out of order.",
        "available/cs_eventual",
    ),
    "fifo": Term(
        "First in, first out: the messages of one sender arrive in the order in which it sent "
        "them. Nothing is promised about those of different senders.",
        "coordination/cl_non_fifo",
    ),
    "deadlock": Term(
        "Each of several nodes waits for another of them. Nobody has failed, and yet nobody can "
        "go on.",
        "substrate/ring_deadlock",
        "deadlocked",
    ),
}

FORMS = {form: word for word, term in TERMS.items() for form in (word, *term.forms.split())}
"""The term that each word stands for."""

EVERYDAY = {"open", "outside", "violated", "fair"}
"""In a narration these are more often plain English."""


def term_of(word: str) -> str:
    """The term that a word is a form of; "" if there is none."""
    return FORMS.get(word.strip().lower(), "")


def explained(term: str) -> Line:
    return line((f"{term}: ", "strong"), TERMS[term].meaning)


def linked(paragraphs: Iterable[Line]) -> list[Line]:
    """The same paragraphs, with each term underlined where it first appears."""
    seen = {"", *EVERYDAY}

    def parts(text: str, tag: str) -> Iterator[Cell]:
        for word in re.split(r"(\w+)", text):
            term = "" if tag == "dim" else term_of(word)
            yield word, tag if term in seen else f"{LINK}{tag}"
            seen.add(term)

    return [line(*merged(part for cell in each for part in parts(*cell))) for each in paragraphs]


def links(lines: Iterable[Line]) -> list[str]:
    """The terms that are underlined in these lines."""
    return [term_of(text) for each in lines for text, tag in each if tag.startswith(LINK)]
