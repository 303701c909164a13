"""Searches that start from the current state of a session, and their reports."""
