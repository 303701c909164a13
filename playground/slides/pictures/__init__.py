"""Draws each kind of a protocol's picture: a table, a timeline or a network.

Each gets the largest text at which it fits. If it does not fit at the smallest size, it keeps what
is wrong and what the step has changed, and an ellipsis stands for the rest.
"""
