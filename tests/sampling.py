"""The protocols that sampled sweeps never leave out."""

from __future__ import annotations

CORE = ("paxos", "raft", "pbft", "two_phase_commit", "dynamo", "om", "lease_service")
"""The protocols that every sweep covers in `make test`. The last two have rounds and clocks."""
