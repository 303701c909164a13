"""Protocols cite what readers can find."""

import re

from tests.helpers import ROOT


def test_nothing_that_a_page_is_made_of_cites_lines_of_lecture_notes() -> None:
    files = [*ROOT.glob("protocols/*/*.py"), *ROOT.glob("playground/protocol/*.py")]
    citing = [f.name for f in files if re.search(r"\b[AB]:\d", f.read_text("utf-8"))]
    assert files and not citing
