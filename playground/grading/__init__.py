"""Grading a class. Submissions are untrusted: they run no code and never decide the goal."""
