"""Generators of the tables and pictures in docs/: `python -m docs.generate`."""
