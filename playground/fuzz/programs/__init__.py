"""Fuzzing of Maelstrom programs, whose runs are too slow to branch."""
