"""Marks that skip a test where a language's runtime is missing."""

from importlib.util import find_spec

import pytest

from tests.systems import needs

NODE, RUBY = [needs("node")], [needs("ruby")]


GO = [
    needs("go"),
    pytest.mark.skipif(not find_spec("wasmtime"), reason="not installed: the extra go"),
    pytest.mark.slow,
]
