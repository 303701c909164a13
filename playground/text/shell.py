"""Quotes arguments in the commands that messages suggest."""

from __future__ import annotations

import os
import re
import shlex


def quote(word: str) -> str:
    """Quote for the system's shell: cmd.exe treats single quotes as part of the word."""
    if os.name != "nt":
        return shlex.quote(word)
    return word if re.fullmatch(r"[\w./:\\-]+", word) else '"{}"'.format(word.replace('"', '\\"'))
