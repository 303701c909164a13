"""Reads and writes files: TOML with located errors, images, atomic writes and locks."""
