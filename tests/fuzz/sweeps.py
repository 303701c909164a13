"""The cases of a sweep over all protocols."""

import pytest

from playground.catalog.catalog import names

ALWAYS_TESTED = (
    "raft", "flood_set", "sm", "lease_service", "primary_backup", "buffers", "ben_or",
    "shared_registers", "token_mutex", "paxos", "pbft", "two_phase_commit", "dynamo", "om",
)  # fmt: skip
"""The core protocols, and one for each kind of model."""


EVERY_PROTOCOL = [
    pytest.param(name, marks=() if name.split("/")[1] in ALWAYS_TESTED else pytest.mark.slow)
    for name in names()
]
