"""Incentives: why self-interested nodes follow a protocol, or do not. See rational_actors."""
