"""tests/pythons.txt names the files that inspect Python, and tests for them."""

import re

from tests.helpers import ROOT

SOURCE = ROOT / "playground"
INTROSPECTION = re.compile(
    r"^\s*(import|from) (ast|dis|marshal)\b|\b(_getframe|currentframe|settrace|setprofile)\b"
    r"|sys\.monitoring|__code__|\.co_[a-z]+\b|\b(tb_frame|extract_tb|walk_tb|extract_stack)\b"
    r"|\.__getattribute__ = |inspect\.(stack|getsource)",
    re.MULTILINE,
)


def read_rows():
    lines = (ROOT / "tests/pythons.txt").read_text(encoding="utf-8").splitlines()
    return [line.split() for line in lines if line and not line.startswith("#")]


def test_every_file_that_inspects_python_is_listed():
    found = {
        path.relative_to(SOURCE).as_posix()
        for path in SOURCE.rglob("*.py")
        if INTROSPECTION.search(path.read_text(encoding="utf-8"))
    }
    listed = {subject for subject, *tests in read_rows() if tests}
    assert listed == found | {"core/persistent.py", "lessons", "screen"}


def test_every_listed_test_exists():
    for test in {test for _, *tests in read_rows() if tests[0] != "none:" for test in tests}:
        file, _, function = test.partition("::")
        assert f"def {function}" in (ROOT / file).read_text(encoding="utf-8"), test


def test_no_file_looks_for_annotations_in_the_dictionary_of_a_class():
    """From Python 3.14 on they are not there, and `inspect.get_annotations` finds them."""
    lookup = re.compile(r"""(\.get\(|\[)["']__annotations__""")
    assert [p for p in SOURCE.rglob("*.py") if lookup.search(p.read_text(encoding="utf-8"))] == []
