"""Broadcast: delivering a message to all processes despite crashes, with ordering guarantees.

Each protocol addresses a weakness of the previous one: best_effort_broadcast, reliable_broadcast,
uniform_reliable_broadcast, fbcast, cbcast, abcast_sequencer, token_ring_order, abcast_skeen,
to_broadcast, consensus_from_abcast.
"""
