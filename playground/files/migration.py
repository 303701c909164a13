"""The names and phrases in stored files that have changed since an earlier release wrote them.

Each table is consulted only where such a file is read. Protocols and the engine know nothing of it.
Old formats are read beside the current ones:

    session/playback/former_breaches.py  an `outside` that 0.1 to 0.3 computed by other rules
    session/playback/former_fields.py    an expectation on a variable or a row that has changed
    session/journal/journal.py           a header without a number
    catalog/stored_names.py              the path of an included file, instead of its name
    catalog/part_names.py                a link to a course's part by its position
    catalog/program_names.py             a run of a program under the first shims
    testing.py                           a saved test that calls `replay(adapt=True)`
    tui/keys/keymap.py                   a config file that takes the key of a newer action
"""

from collections.abc import Iterable

FORMER_BREACHES = {
    "is memory, which neither crashes nor lies": "is shared memory, which never fails",
    "loss across a cut of reliable links": "loss on reliable links across a partition",
    "went off early": "fired early",
}
"""The phrases that runs were saved with under `outside`, and today's, in lower case."""

FORMER_LABELS = {
    "alldecided": "Running processes decide",
    "causalconsistency": "Weak Causal Consistency",
    "consistentcut": "Valid global state",
    "everyproposalreturns": "Running proposers return",
    "lookupsanswered": "Running nodes finish lookups",
    "memberscatchup": "Running members catch up",
    "obstructionfreetermination": "Value decided",
    "reconfigurationcompletes": "One settled configuration",
    "replicascatchup": "caught_up",  # its name, since Kafka's and Azure's labels now differ
    "synchronization": "Running clients finish readings",
    "termination": "Running processes decide",
    "updatesacknowledged": "Running servers get their acks",
    "viewconvergence": "Latest view installed",
    "writtenmessagesarrive": "Written messages reach running nodes",
}
"""The labels that properties had, normalized, and today's."""

RENAMED_ROWS = {
    "replication/raft_joint": {"config": "cfg"},
    "replication/state_machine": {"answered": "done"},
}
"""Today's name of a card's row, by protocol and former name."""

FORMER_ROWS = {
    "available/dynamo": {"quorum"},
    "available/rowaa": {"writer"},
    "broadcast/abcast_skeen": {"unordered"},
    "byzantine/bracha_broadcast": {"echo", "ready"},
    "groups/group_membership": {"change"},
    "groups/virtual_synchrony": {"change"},
    "registers/abd_regular": {"phase"},
    "replication/master_lease": {"quorum"},
    "replication/raft_joint": {"config"},
    "replication/state_machine": {"answered"},
    "synchronous/bg_from_c": {"consensus", "order"},
    "synchronous/bg_from_ic": {"ATTACK", "RETREAT", "heard", "proposal"},
    "synchronous/c_from_bg": {"ATTACK", "RETREAT", "heard", "proposal"},
    "synchronous/c_from_ic": {"ATTACK", "RETREAT", "heard", "proposal"},
    "synchronous/flood_set": {"round"},
    "synchronous/ic_from_bg": {"ATTACK", "RETREAT"},
    "synchronous/ic_from_c": {"ATTACK", "RETREAT"},
    "synchronous/sm": {"round"},
    "timing/round_synchronizer": {"round"},
}
"""The rows that cards no longer have. A saved run may name them in `fields`, which skips them."""


def list_origins(protocol: str, nodes: Iterable[object]) -> set[str]:
    """Return the keys of the last two tables that apply to a protocol: its own name, and those of
    the included ones whose roles it extends.
    """
    modules = {base.__module__ for node in nodes for base in type(node).mro()}
    return {protocol, *(each.removeprefix("protocols.").replace(".", "/") for each in modules)}
