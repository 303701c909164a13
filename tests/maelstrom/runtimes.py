"""Marks that skip a test where a language's runtime is missing."""

from __future__ import annotations

import shutil
from importlib.util import find_spec

import pytest


def needs(command: str) -> pytest.MarkDecorator:
    return pytest.mark.skipif(not shutil.which(command), reason=f"{command} is not installed")


NODE, RUBY = [needs("node")], [needs("ruby")]


GO = [
    needs("go"),
    pytest.mark.skipif(not find_spec("wasmtime"), reason="the extra go is not installed"),
    pytest.mark.slow,
]
