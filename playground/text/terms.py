"""The glossary: technical terms, each with a definition and a scenario that illustrates it."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from playground.text.styled_text import LINK_PREFIX, Cell, Line, line, merge_cells


class Term(NamedTuple):
    """A glossary entry. `forms` lists other forms of the word, separated by spaces."""

    meaning: str
    scenario: str
    forms: str = ""


TERMS = {
    "livelock": Term(
        "The run misses the goal in a cycle: the nodes keep working, but return to an earlier "
        "state. They do not just wait for the repair of a fault.",
        "consensus/px_duel",
    ),
    "blocked": Term(
        "The run does not reach the goal if it goes on as it is. After the repairs that follow "
        '"until", it does.',
        "commit/tpc_block",
    ),
    "unknown": Term(
        "The goal is not reached yet. A copy of the run that went on neither reached it, ended nor "
        "repeated itself within a fixed amount of work.",
        "consensus/px_duel",
    ),
    "open": Term("The goal is not reached yet, but is still reachable.", "consensus/px_duel"),
    "bivalent": Term(
        "Two different decisions are still reachable, so no node has decided yet. Without "
        "bounds on delays, an adversary can keep a run bivalent forever.",
        "impossibility/flp_adversary",
        "bivalence valence",
    ),
    "outside": Term(
        "The run contains an action that the model excludes, such as a forged message. A "
        "violation that it causes is not a bug in the protocol.",
        "consensus/px_forge_2a",
    ),
    "violated": Term(
        "A property that should hold in every state is false. This is a bug if the model "
        "guarantees the property and all its assumptions held.",
        "consensus/px_decide_on_accept",
    ),
    "safety": Term(
        "Something bad never happens. A violation shows in a finite run, and no later event can "
        "undo it.",
        "consensus/px_decide_on_accept",
    ),
    "liveness": Term(
        "Something good eventually happens, such as a decision. It is guaranteed only in runs "
        "that are fair, or stable for long enough.",
        "consensus/px_duel_ends",
    ),
    "agreement": Term(
        "No two nodes decide differently; in a broadcast, all deliver the same messages. "
        "Byzantine nodes are exempt, and so are crashed nodes unless agreement is uniform.",
        "consensus/px_forge_2a",
    ),
    "quorum": Term(
        "A set of nodes large enough to act, such as a majority. Quorums intersect, so a later "
        "quorum includes a member of every earlier one.",
        "registers/abd_basic",
        "quorums",
    ),
    "ballot": Term(
        "A leader's numbered attempt to get a value chosen. An acceptor that has promised a "
        "ballot rejects all lower ones.",
        "consensus/px_happy",
        "ballots",
    ),
    "regular": Term(
        "A read returns the last value written, or one that is being written. Two reads during a "
        "write may see the new value and then the old one.",
        "registers/abd_inversion",
    ),
    "linearizable": Term(
        "Each operation appears to take effect at one instant between its invocation and its "
        "response. A linearizable register is also called atomic.",
        "registers/abd_write_back",
        "linearizability",
    ),
    "equivocation": Term(
        "A Byzantine node sends conflicting messages to different nodes. They can detect this "
        "only by comparing what they received.",
        "byzantine/pbft_equivocate",
        "equivocate equivocates",
    ),
    "consensus": Term(
        "Nodes propose values, and all correct nodes must decide the same proposed value. "
        "Total-order broadcast and replicated logs reduce to consensus.",
        "consensus/px_happy",
    ),
    "validity": Term(
        "The result must follow from the inputs. In consensus without Byzantine faults, the "
        "decided value is one that some node proposed.",
        "consensus/px_happy",
    ),
    "uniform": Term(
        "The guarantee also covers nodes that crash later: what such a node delivered or "
        "decided binds all other nodes.",
        "broadcast/atm_uniform",
        "uniformity",
    ),
    "asynchronous": Term(
        "There is no bound on how long a message or a step takes, so a crashed node cannot be "
        "distinguished from a slow one.",
        "detectors/fd_live_not_accurate",
        "asynchrony",
    ),
    "synchronous": Term(
        "Messages and steps take at most a known time, so nodes can work in rounds and detect "
        "that a message is missing.",
        "timing/lockstep_silence",
    ),
    "fair": Term(
        "A run is fair if no enabled action is postponed forever. Goals are checked on fair "
        "runs, because no protocol makes progress if its messages never arrive.",
        "consensus/px_duel",
        "fairness",
    ),
    "partition": Term(
        "Links fail so that some nodes cannot reach the others. To each side, the other side "
        "appears to have crashed.",
        "commit/3pc_partition",
        "partitions partitioned",
    ),
    "byzantine": Term(
        "A faulty node may behave arbitrarily: send false messages, stay silent, or collude. "
        "Tolerating f such nodes takes at least 3f+1 nodes, unless there are signatures and "
        "known bounds on delays.",
        "synchronous/om1_n4_commander",
    ),
    "certificate": Term(
        "Matching signed messages from a quorum. It proves to any node what that quorum has sent.",
        "byzantine/pbft_prepared_survives",
        "certificates",
    ),
    "digest": Term(
        "A cryptographic hash that identifies a request. The model assumes that collisions "
        "cannot be found.",
        "byzantine/pbft_normal",
        "digests",
    ),
    "detector": Term(
        "A failure detector gives each node hints about which nodes crashed. Its class says which "
        "mistakes it may make, and for how long.",
        "detectors/fd_oracle",
        "detectors",
    ),
    "omega": Term(
        "The failure detector that outputs a leader. It may be wrong for a while, but eventually "
        "all correct nodes trust the same correct node.",
        "consensus/omega_stabilises",
    ),
    "lease": Term(
        "A lock that expires unless it is renewed, so a crashed holder cannot block others for "
        "long. It relies on bounded clock drift.",
        "leases/lease_basic",
        "leases",
    ),
    "fencing": Term(
        "Each new holder of a lock gets a higher token and sends it with its writes. The storage "
        "rejects tokens below the highest it has seen.",
        "leases/gc_pause",
    ),
    "incarnation": Term(
        "A counter on disk that a node increments at every restart. It distinguishes messages "
        "sent before a crash from those sent after it.",
        "substrate/rt_restart_no_incarnation",
        "incarnations",
    ),
    "causal": Term(
        "No node observes an effect before its cause. Concurrent events may be observed in any "
        "order.",
        "available/cs_lost_ring",
        "causally",
    ),
    "sequential": Term(
        "Under sequential consistency, all operations fit one total order that preserves each "
        "client's order. Unlike linearizability, it may ignore real time.",
        "available/cs_not_sequential",
        "sequentially",
    ),
    "eventual": Term(
        "Under eventual consistency, replicas converge once updates stop and messages are "
        "delivered. Until then, reads may be stale or out of order.",
        "available/cs_eventual",
    ),
    "fifo": Term(
        "First in, first out: messages from one sender arrive in the order they were sent. "
        "Messages from different senders may arrive in any order.",
        "coordination/cl_non_fifo",
    ),
    "deadlock": Term(
        "Several nodes wait for each other in a cycle. No node has failed, yet none can make "
        "progress.",
        "substrate/ring_deadlock",
        "deadlocked",
    ),
}

TERM_OF_FORM = {form: word for word, term in TERMS.items() for form in (word, *term.forms.split())}

EVERYDAY_WORDS = {"open", "outside", "unknown", "violated", "fair"}
"""Terms that are not linked in narration, where they usually have their everyday meaning."""


def term_of(word: str) -> str:
    """Return the glossary term for a word, or "" if there is none."""
    return TERM_OF_FORM.get(word.strip().lower(), "")


def explain_term(term: str) -> Line:
    return line((f"{term}: ", "strong"), TERMS[term].meaning)


def link_terms(paragraphs: Iterable[Line]) -> list[Line]:
    """Mark the first occurrence of each glossary term as a link."""
    excluded = set(EVERYDAY_WORDS)
    return [line(*merge_cells(_link_words(paragraph, excluded))) for paragraph in paragraphs]


def _link_words(paragraph: Line, excluded: set[str]) -> Iterator[Cell]:
    """Yield a cell for each word and each gap. A term that gets a link is added to `excluded`."""
    for text, tag in paragraph:
        for word in re.split(r"(\w+)", text):
            term = "" if tag == "dim" else term_of(word)
            if term and term not in excluded:
                excluded.add(term)
                yield word, f"{LINK_PREFIX}{tag}"
            else:
                yield word, tag


def linked_terms(lines: Iterable[Line]) -> list[str]:
    return [term_of(text) for each in lines for text, tag in each if tag.startswith(LINK_PREFIX)]
