"""Registers: shared memory, and its emulation by message passing.

shared_registers defines safe, regular and atomic registers. abd_regular emulates a register on a
quorum of servers, abd_atomic and abd_mwmr strengthen it, and weighted_voting gives some servers
more votes. register_channel does the reverse, and builds message passing from shared memory.
"""
