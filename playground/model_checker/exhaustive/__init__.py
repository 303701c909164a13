"""Breadth-first exploration, on integers or on numpy arrays."""
