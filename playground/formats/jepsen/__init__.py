"""Readers for histories recorded by Jepsen, Knossos and Porcupine."""
