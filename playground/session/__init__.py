"""A run of a protocol: its state, history, schedules and verdicts."""
