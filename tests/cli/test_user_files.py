"""User files with unusual names, encodings and contents."""

import subprocess
import sys
from pathlib import Path

import pytest

from playground.catalog.resolver import is_path
from playground.cli.export import RUN_FORMATS
from playground.text.styled_text import width
from tests.cli.running import Cli, environment

GOING_BACK = """
title = "Grüße"
protocol = "abd_atomic"
step = [
    { do = ["ask w1 Write value=A", "bookmark asked"] },
    { do = ["step", "step"] },
    { do = ["goto asked", "drop m1"] },
    { do = ["undo 2", "ask r1 Read"] },
]
"""


@pytest.fixture
def script(tmp_path: Path) -> Path:
    file = tmp_path / "BACK.TOML"
    file.write_text(GOING_BACK, encoding="utf-8")
    return file


def test_what_a_script_does_after_going_back_is_narrated(cli: Cli, script: Path) -> None:
    out = cli("play", script).out
    assert "Step 3 of 4.\n  Back to event 1.\n!  2 " in out
    assert "Step 4 of 4.\n  Back to the start.\n   1 r1 " in out


@pytest.mark.parametrize("to", RUN_FORMATS)
def test_a_script_that_goes_back_is_exported(to: str, cli: Cli, script: Path) -> None:
    ran = cli("export", script, "--to", to)
    assert ran.status == 0 and "read" in ran.out.lower()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
def test_files_of_windows_are_read(encoding: str, cli: Cli, script: Path) -> None:
    script.write_text(GOING_BACK, encoding=encoding, newline="\r\n")
    assert is_path(script.name) and cli("play", script).out.startswith("Grüße.")


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (GOING_BACK.encode("cp1252"), ":2:12: the byte 0xFC here is not UTF-8"),
        (GOING_BACK.replace("= ", "=\xa0").encode(), "no-break space (U+00A0)"),
        (GOING_BACK.replace('"G', "“G").encode(), "left double quotation mark"),
    ],
    ids=["code page", "blank", "quote"],
)
def test_a_character_that_only_looks_right_is_named(
    content: bytes, cause: str, cli: Cli, script: Path
) -> None:
    script.write_bytes(content)
    assert cause in cli("play", script).err


def test_a_joiner_inside_a_word_is_printed_and_takes_no_room(cli: Cli, script: Path) -> None:
    word = "می\u200cخورم"
    script.write_text(f'lesson = "{word}"{GOING_BACK}', encoding="utf-8")
    assert word in cli("play", script).out and width(word) == 6


def test_a_protocol_file_does_not_replace_the_package_of_its_name(cli: Cli, echo: Path) -> None:
    package = sys.modules["playground"]
    assert cli("simulate", echo.rename(echo.with_name("playground.py"))).status == 0
    assert sys.modules["playground"] is package


@pytest.mark.parametrize(
    "files", [["protocols.py"], ["protocols/__init__.py", "protocols/consensus/__init__.py"]]
)
def test_tests_beside_another_module_called_protocols_find_ours(
    files: list[str], tmp_path: Path
) -> None:
    for file in files:
        (tmp_path / file).parent.mkdir(exist_ok=True)
        (tmp_path / file).touch()
    code = "from playground.catalog.catalog import load; print(load('paxos').name)"
    out = subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, env=environment())
    assert out.strip() == b"consensus/paxos"


@pytest.mark.parametrize("name", ["textual", "queue", "conftest"])
def test_only_a_new_protocol_must_not_be_named_as_a_module(
    name: str, cli: Cli, tmp_path: Path
) -> None:
    assert cli("new", "protocol", tmp_path / name).status == 2
    assert cli("new", "scenario", tmp_path / name).status == 0


def test_a_bug_or_strategy_without_a_docstring_shows_no_signature(cli: Cli, echo: Path) -> None:
    head = "from my_echo import Server\nfrom playground.protocol import breaks\n"
    role = "class Mute(Server):\n    def reply(self, src, text): pass\n"
    echo.with_stem("my_echo_wrong").write_text(f"{head}@breaks('termination')\n{role}")
    echo.with_stem("my_echo_traitor").write_text(head + role)
    page = cli("explain", echo, "--json").json
    assert [each["doc"] for each in page["bugs"] + page["strategies"]] == ["", ""]
