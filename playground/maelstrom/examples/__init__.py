"""Example programs.  Each is a script; `playground new programs` copies them."""
