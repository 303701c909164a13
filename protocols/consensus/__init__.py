"""Consensus: all decide one value, whoever crashes and however slow messages are.

First paxos, then the two halves of its idea: synod_ofcons is safe, and omega_consensus gets it to
decide. ofcons_registers does it in shared memory, and leader_consensus with any election.
universal_construction builds any shared object from consensus.
"""
