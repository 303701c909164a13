"""A compatibility alias of `playground.testing`, for tests that older versions generated."""

from playground.catalog.catalog import Bug as Bug
from playground.catalog.catalog import ProtocolFile as ProtocolFile
from playground.catalog.catalog import load as load
from playground.catalog.catalog import names as names
