"""Consensus: agreement on one value despite crashes and arbitrary message delays.

Start with paxos, then study its two halves: synod_ofcons provides safety, and omega_consensus adds
liveness. ofcons_registers solves the problem in shared memory, and leader_consensus on top of any
leader election. universal_construction builds any shared object from consensus.
"""
