"""Parsing and formatting: the notation, its commands, located errors and styled text."""
