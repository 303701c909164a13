"""Bytecode caching for benchmarked programs, as in an installation."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from tempfile import TemporaryDirectory


@contextmanager
def as_installed() -> Iterator[None]:
    """Let child processes cache bytecode, even if the environment disables that.

    pip compiles what it installs. The first start of each program compiles it and must not be
    timed.
    """
    before = dict(os.environ)
    with TemporaryDirectory() as folder:
        os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
        os.environ["PYTHONPYCACHEPREFIX"] = folder
        try:
            yield
        finally:
            os.environ.clear()
            os.environ.update(before)
