"""Worlds packed into integers, and the transitions between them."""
