"""The on-disk record of a session's commands, and resuming or reloading from it."""
