"""A run of a protocol: its state, undo history, schedules, verdicts, playback and journal."""
