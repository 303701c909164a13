"""Symmetry reduction over interchangeable nodes."""
