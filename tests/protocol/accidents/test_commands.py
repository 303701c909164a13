"""Every command reports an accident with its line."""

import pytest

from playground.player.open_session import OpenSession
from playground.testing import fuzz, load, search
from playground.tui.app import Playground
from tests.protocol.accidents.relay import locate, write_relay
from tests.tui.conftest import home, no_valence, quick_apps  # noqa: F401
from tests.tui.driver import on_screen, starting

ACCIDENTS = {"loop": "while True: pass", "random": "if random.random() > 2: return"}

COMPARISON = """title = "Twice"
[[lane]]
name = "one"
protocol = "./relay.py"
[[lane]]
name = "two"
protocol = "./relay.py"
[[step]]
do = ["ask a Go", "finish"]
"""


@pytest.fixture(params=ACCIDENTS)
def line(request, tmp_path, monkeypatch):
    """The place of an accident in ./relay.py."""
    monkeypatch.chdir(tmp_path)
    code = ACCIDENTS[request.param]
    top = "import random" if request.param == "random" else ""
    (tmp_path / "twice.toml").write_text(COMPARISON)
    return locate(write_relay(tmp_path, top=top, handler=code), code)


@pytest.mark.parametrize(
    "command",
    [
        "play run.toml",
        "why run.toml",
        "export run.toml --to mermaid",
        "compare twice.toml",
        "simulate relay.py",
        "search relay.py",
        "search relay.py --time 0.5",
        "search relay.py --auto",
        "search relay.py --walks 9",
        "fuzz relay.py --steps 300",
        "fuzz relay.py --steps 300 --jobs 2",
    ],
)
def test_a_command_fails_and_names_the_line(cli, line, command):
    ran = cli(*command.split())
    assert ran.status in (1, 2) and line in "".join((ran.out + ran.err).split())


@pytest.mark.parametrize("check", [search, fuzz])
def test_the_library_raises_and_names_the_line(line, check):
    with pytest.raises(Exception, match=line):
        check(load("./relay.py")).check()


@on_screen
async def test_the_screen_names_the_line_and_keeps_the_session(line) -> None:
    async with starting(Playground(opened=OpenSession.open("./relay.py"))) as d:
        await d.command("deliver m1")
        assert d.step == 1
        assert line in "".join(d.text().split())
        await d.press("escape")
        await d.command("crash a")
        assert d.step == 2


@pytest.mark.parametrize(
    ("code", "problem"),
    [
        ({"handler": "yield Note(1)"}, "Node.note contains `yield`"),
        ({"start": "yield"}, "Node.start contains `yield`"),
        ({"fields": "@upon(Got)\nasync def got(self, n): pass"}, "Node.got is declared with"),
    ],
)
def test_a_handler_that_can_never_run_is_refused(cli, tmp_path, code, problem):
    ran = cli("search", write_relay(tmp_path, **code))
    assert ran.status == 2 and problem in ran.err and "never runs" in ran.err
