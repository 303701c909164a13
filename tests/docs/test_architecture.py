"""The map of the code in docs/architecture.md matches the code."""

import re

from tests.helpers import ROOT

SOURCE = ROOT / "playground"
PAGE = (ROOT / "docs/architecture.md").read_text(encoding="utf-8")
INTROSPECTION = re.compile(
    r"^\s*(import|from) (ast|dis|marshal)\b|\b(_getframe|currentframe|settrace|setprofile)\b"
    r"|sys\.monitoring|__code__|\.co_[a-z]+\b|\b(tb_frame|extract_tb|walk_tb|extract_stack)\b"
    r"|\.__getattribute__ = |inspect\.(stack|getsource)",
    re.MULTILINE,
)


def test_every_file_that_inspects_python_is_listed():
    table = PAGE.partition("## Code that inspects Python")[2].partition("| --- |")[2]
    found = {
        path.relative_to(SOURCE).as_posix()
        for path in SOURCE.rglob("*.py")
        if INTROSPECTION.search(path.read_text(encoding="utf-8"))
    }
    assert set(re.findall(r"`([\w/]+\.py)`", table)) == found


def test_every_path_on_the_page_exists():
    paths = re.findall(r"`(\w[\w/]*(?:\.py|/))`", PAGE)
    missing = [p for p in paths if not (SOURCE / p).exists() and not (ROOT / p).exists()]
    assert len(paths) > 30 and missing == []


def test_every_package_has_a_row():
    packages = {path.parent.name for path in SOURCE.glob("*/__init__.py")}
    assert set(re.findall(r"^\| `(\w+)` \|", PAGE, re.MULTILINE)) == packages
