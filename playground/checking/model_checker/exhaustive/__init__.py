"""The breadth-first search, and the coverage that it reached."""
