"""A compatibility alias of `playground.testing`, for tests that older versions generated."""

from playground.text.errors import BadInput as BadInput
