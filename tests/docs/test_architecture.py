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


def read_listed_files() -> set[str]:
    table = PAGE.partition("## Code that inspects Python")[2].partition("| --- |")[2]
    return set(re.findall(r"`([\w/]+\.py)`", table))


def test_every_file_that_inspects_python_is_listed():
    found = {
        path.relative_to(SOURCE).as_posix()
        for path in SOURCE.rglob("*.py")
        if INTROSPECTION.search(path.read_text(encoding="utf-8"))
    }
    assert read_listed_files() == found


def test_make_pythons_has_tests_for_every_listed_file():
    lines = (ROOT / "tests/pythons.txt").read_text(encoding="utf-8").splitlines()
    rows = [line.split() for line in lines if line and not line.startswith("#")]
    assert read_listed_files() - {subject for subject, *tests in rows if tests} == set()
    for test in {test for _, *tests in rows if tests[0] != "none:" for test in tests}:
        file, _, function = test.partition("::")
        assert f"def {function}" in (ROOT / file).read_text(encoding="utf-8"), test


def test_no_file_looks_for_annotations_in_the_dictionary_of_a_class():
    """From Python 3.14 on they are not there, and `inspect.get_annotations` finds them."""
    lookup = re.compile(r"""(\.get\(|\[)["']__annotations__""")
    assert [p for p in SOURCE.rglob("*.py") if lookup.search(p.read_text(encoding="utf-8"))] == []


def test_every_path_on_the_page_exists():
    paths = re.findall(r"`(\w[\w/]*(?:\.py|/))`", PAGE)
    missing = [p for p in paths if not (SOURCE / p).exists() and not (ROOT / p).exists()]
    assert len(paths) > 30 and missing == []


def test_every_package_has_a_row():
    packages = {path.parent.name for path in SOURCE.glob("*/__init__.py")}
    assert set(re.findall(r"^\| `(\w+)` \|", PAGE, re.MULTILINE)) == packages
