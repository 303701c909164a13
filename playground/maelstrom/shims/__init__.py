"""Code that runs inside a program's process, and gives it virtual time."""
