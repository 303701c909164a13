"""Marks for the tests that need a certain operating system, or an installed program."""

import os
import shutil
import sys

import pytest

posix_only = pytest.mark.skipif(
    os.name != "posix", reason="it needs the terminals, signals, shell or file modes of POSIX"
)
linux_only = pytest.mark.skipif(sys.platform != "linux", reason="it needs Linux's /dev or /proc")


def needs(*programs: str) -> pytest.MarkDecorator:
    """Skip a test unless these programs are on the PATH. `.ci/run` lists it by this reason."""
    missing = [name for name in programs if not shutil.which(name)]
    return pytest.mark.skipif(bool(missing), reason=f"not installed: {', '.join(missing)}")
