"""Seeded runs of a protocol without a script, and their statistics."""
