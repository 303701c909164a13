"""The screen's actions and their key bindings."""
