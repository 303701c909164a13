"""Protocols, scenarios and comparisons from other packages are found like the bundled ones."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.catalog.catalog import load
from playground.catalog.course import load as load_course
from playground.catalog.resolver import resolve
from playground.catalog.scenario import load as load_scenario
from playground.cli.scaffold import echo
from playground.session.playback.playback import Playback
from playground.text.errors import BadInput
from playground.views.explain.page import build_page

ENTRIES = """
[playground.protocols]
rings/shout = pglab.shout
rings/broken = pglab.broken
alone = pglab.shout

[playground.scenarios]
rings = pglab.lessons
"""
LESSON = 'title = "A shout"\nprotocol = "rings/shout"\n[[step]]\ndo = ["finish"]\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "shout"\n'
COURSE = 'title = "An evening"\n[[part]]\nminutes = 5\nplay = "rings/shouting"\n'
BESIDE = 'title = "Two"\n' + LANE.format("a") + LANE.format("b")


@pytest.fixture(autouse=True)
def package(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    about, code = tmp_path / "pglab-1.0.dist-info", tmp_path / "pglab"
    (code / "lessons").mkdir(parents=True)
    about.mkdir()
    (about / "entry_points.txt").write_text(ENTRIES)
    (about / "METADATA").write_text("Metadata-Version: 2.1\nName: pglab\nVersion: 1.0\n")
    (code / "__init__.py").touch()
    (code / "shout.py").write_text(Path(str(echo.__file__)).read_text().replace("Echo", "Shout"))
    (code / "broken.py").write_text("import nowhere\n")
    (code / "lessons" / "shouting.toml").write_text(LESSON)
    (code / "lessons" / "two_shouts.toml").write_text(BESIDE)
    (code / "lessons" / "evening.toml").write_text(COURSE)
    monkeypatch.syspath_prepend(tmp_path)
    yield code
    for name in [name for name in sys.modules if name.startswith("pglab")]:
        del sys.modules[name]


def test_a_protocol_has_a_title_and_a_short_name() -> None:
    assert protocol_index.titles()["rings/shout"].startswith("Shout: request and reply")
    assert load("shout").name == load("rings/shout").name == "rings/shout"


def test_a_broken_plugin_is_reported_and_not_fatal() -> None:
    with pytest.raises(BadInput, match=r"broken is broken: pglab\.broken can't be imported"):
        load("broken")


def test_scenarios_comparisons_and_courses_are_found_by_name() -> None:
    assert "rings/shouting" in scenarios.names() and "rings/two_shouts" not in scenarios.names()
    assert scenarios.titles()["rings/shouting"] == "A shout"
    assert [*Playback(load_scenario(scenarios.find("shouting"))).play()]
    assert comparisons.exists("rings/two_shouts")
    assert courses.exists("rings/evening") and "rings/evening" not in scenarios.names()
    assert load_course(courses.find("rings/evening")).title(0) == "A shout"


def test_a_protocol_needs_no_family() -> None:
    assert load("alone").title.startswith("Shout")


def test_files_that_are_not_utf_8_spoil_no_list_and_no_page(package: Path) -> None:
    (package / "broken.py").write_text('"""Café."""', encoding="cp1252")
    (package / "lessons" / "shouting.toml").write_text(LESSON, encoding="utf-16")
    assert protocol_index.titles()["rings/broken"] == "broken"
    assert scenarios.titles()["rings/shouting"] == "A shout"
    assert "rings/shouting" in build_page(load("shout")).scenarios


def test_a_broken_file_of_known_bugs_is_reported(package: Path) -> None:
    (package / "shout_wrong.py").write_text("import nowhere")
    with pytest.raises(BadInput, match="shout_wrong can't be imported"):
        build_page(load("shout"))


def test_aliases_are_read_without_importing_the_package(package: Path) -> None:
    (package / "broken.py").write_text('"""Broken.\n\nAliases  yell\n"""\nimport nowhere\n')
    (package / "lessons" / "shouting.toml").write_text(f'aliases = ["loud one"]\n{LESSON}')
    opened = [resolve(name) for name in ("YELL", "loud-one", "two shouts")]
    names = ["rings/broken", "rings/shouting", "compare/rings/two_shouts"]
    assert [each.name for each in opened if each] == names
    assert "pglab" not in sys.modules
