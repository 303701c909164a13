"""Grades solutions of challenges. A submission is untrusted: it can't run code or set the goal."""
