"""The map of the code in docs/architecture.md matches the code."""

import re

import pytest

from tests.helpers import ROOT

SOURCE = ROOT / "playground"
PAGE = (ROOT / "docs/architecture.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("name", ["docs/architecture.md", "docs/search_engine.md"])
def test_every_path_on_the_page_exists(name):
    paths = re.findall(r"`(\w[\w/]*(?:\.py|/))`", (ROOT / name).read_text(encoding="utf-8"))
    folders = [ROOT, SOURCE, SOURCE / "checking/model_checker"]
    missing = [path for path in paths if not any((each / path).exists() for each in folders)]
    assert len(paths) > 20 and missing == []


def test_every_package_has_a_row():
    files = [*SOURCE.glob("*/__init__.py"), *SOURCE.glob("checking/*/__init__.py")]
    packages = {path.parent.relative_to(SOURCE).as_posix() for path in files} - {"checking"}
    assert set(re.findall(r"\| `([\w/]+)/` \|", PAGE)) == packages
