"""Timing: ways to implement the synchronous rounds that many protocols assume.

lockstep_rounds uses clocks and bounded delays; round_synchronizer uses only messages.
"""
