"""Scenario playback: steps, expectations, conditions, saving and reports."""
