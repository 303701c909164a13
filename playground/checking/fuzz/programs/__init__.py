"""Fuzzing of Maelstrom programs.

In virtual time, short runs choose every step (`fuzzer`, `strategy`). Programs in real time get
short timed runs instead, many at once (`pool`). Either may be followed by one timed run with
Maelstrom's options. A failure becomes a script of steps in `reduction`.
"""
