"""Marks for the tests that only some operating systems can run."""

from __future__ import annotations

import os
import sys

import pytest

posix_only = pytest.mark.skipif(
    os.name != "posix", reason="it needs the terminals, signals, shell or file modes of POSIX"
)
linux_only = pytest.mark.skipif(sys.platform != "linux", reason="it needs Linux's /dev or /proc")
