"""Coordination: logical time, snapshots, mutual exclusion and leader election.

First logical_clocks, and chandy_lamport for global snapshots. Then mutual exclusion: central_mutex,
lamport_mutex, ricart_agrawala, maekawa_mutex, token_mutex, and a fault-tolerant lock_service. Then
leader election: ring_lcr, bully, anonymous_ring, and leader_by_consensus.
"""
