"""Finds who waits for what in a blocked run. `waits` has the definition."""
