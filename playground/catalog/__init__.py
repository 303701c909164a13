"""Finds and loads protocols, scenarios, comparisons and courses."""
