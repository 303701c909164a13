"""The screen's keys: the user's remappings, and those that the footer offers."""
