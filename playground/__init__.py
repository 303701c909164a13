"""A terminal playground for distributed protocols: take every message in your hands."""

from playground.shared_package import share_package_name

__version__ = "3.0.0"

share_package_name()
