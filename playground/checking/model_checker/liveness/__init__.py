"""Searches for dead ends and livelocks."""
