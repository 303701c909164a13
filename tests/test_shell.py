"""A suggested command reaches the program unchanged, in whichever shell the user types it."""

import ast
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground import shell
from playground.catalog.catalog import load
from playground.shell import Shell, quote, requote
from tests.helpers import ROOT
from tests.systems import posix_only

WORDS = [
    "paxos", "--set", "n=3,5", "bug=a+b", "./week 1/run.toml", "Ann's (old) [1].py", ".[web]",
    "{:x 0 :y 1}", 'p1 Put value="a b"', '"', r"C:\Users\Ann Lee\run.toml", r"runs\a.toml",
    r"\\server\share", "folder\\", r"a\'b", r"a\"b", "$HOME", "`a`", "%PATH%", "%self", "100%",
    "a&b|c;d", "<a>", "^", "!", "*", "~", "#", "@a", "=ls", "-a.b", "1e3", "é", "Ann’s $5", "“a”",
    "",
]  # fmt: skip

POWERSHELL = ["pwsh", "-NoProfile", "-NonInteractive", "-Command"]


def read_back(start: list[str], line: str) -> list[str]:
    """Return the arguments that a program gets from a line in a real shell."""
    if not shutil.which(start[0]):
        pytest.skip(f"not installed: {start[0]}")
    done = subprocess.run([*start, line], capture_output=True, check=True, stdin=subprocess.DEVNULL)
    return json.loads(done.stdout)


@pytest.fixture
def printer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The command that prints its arguments. Shells keep their files in the temporary folder."""
    for name in ("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_CACHE_HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("POWERSHELL_TELEMETRY_OPTOUT", "1")
    script = tmp_path / "printer.py"
    script.write_text("import json, sys; print(json.dumps(sys.argv[1:]))", encoding="utf-8")
    return [sys.executable, str(script)]


def write_line(words: list[str], kind: Shell) -> str:
    return " ".join(quote(word, kind) for word in words)


@posix_only
@pytest.mark.parametrize("name", ["bash", "dash", "zsh", "fish"])
def test_posix_shells_read_every_word_back(printer: list[str], name: str) -> None:
    assert read_back([name, "-c"], write_line([*printer, *WORDS], Shell.POSIX)) == WORDS


@pytest.mark.parametrize(
    ("kind", "passing"), [(Shell.POWERSHELL, "Standard"), (Shell.WINDOWS_POWERSHELL, "Legacy")]
)
def test_powershell_reads_every_word_back(printer: list[str], kind: Shell, passing: str) -> None:
    """`Legacy` is how version 7 imitates the way in which 5.1 passes arguments."""
    line = write_line([*printer, *WORDS], kind)
    script = f"$PSNativeCommandArgumentPassing = '{passing}'; & {line}"
    assert read_back(POWERSHELL, script) == WORDS


@pytest.mark.skipif(os.name != "nt", reason="only Windows has cmd")
def test_cmd_reads_every_word_back(printer: list[str]) -> None:
    line = write_line([*printer, *WORDS], Shell.CMD)
    assert json.loads(subprocess.check_output(line, shell=True)) == WORDS


@pytest.mark.parametrize(
    ("word", "written"),
    [
        (r"C:\runs\a.toml", r"C:\runs\a.toml"),
        (r"C:\Ann's runs\a (1).toml", '"C:\\Ann\'s runs\\a (1).toml"'),
        ('value="a & b"', '"value=""a & b"""'),
        ("%PATH%", '""^%"PATH"^%""'),
        ("my runs\\", '"my runs\\\\"'),
        ("", '""'),
    ],
)
def test_cmd_gets_double_quotes(word: str, written: str) -> None:
    assert quote(word, Shell.CMD) == written


@given(st.text("a '\"\\=%$"))
def test_shlex_reads_a_posix_word_back(word: str) -> None:
    assert shlex.split(quote(word, Shell.POSIX)) == [word]


@pytest.mark.parametrize(
    ("ancestors", "variables", "expected"),
    [
        (["playground.exe", "CMD.EXE", "pwsh.exe"], {}, Shell.CMD),
        (["pwsh.exe", "bash.exe"], {"MSYSTEM": "MINGW64"}, Shell.POWERSHELL),
        (["make.exe", "bash.exe"], {}, Shell.POSIX),
        ([], {"MSYSTEM": "MINGW64"}, Shell.POSIX),
        (["explorer.exe"], {}, Shell.WINDOWS_POWERSHELL),
    ],
)
def test_on_windows_the_nearest_shell_counts(monkeypatch, ancestors, variables, expected) -> None:
    processes = [SimpleNamespace(name=lambda name=name: name) for name in ancestors]
    monkeypatch.setattr(psutil.Process, "parents", lambda _: processes)
    monkeypatch.setattr(shell, "os", SimpleNamespace(name="nt", environ=variables))
    assert shell.detect_shell.__wrapped__() is expected


def test_a_search_that_an_author_has_declared_is_quoted_again(monkeypatch) -> None:
    monkeypatch.setattr(shell, "detect_shell", lambda: Shell.CMD)
    bug = load("paxos").bugs["decide_on_accept"]
    assert bug.command(r"my files\p.py", "C1").startswith(r'playground search "my files\p.py" --')
    assert requote("--ask 'p1 Propose value=A'") == '--ask "p1 Propose value=A"'
    assert requote("--ask 'p1") == "--ask 'p1"


# ---- no suggestion bypasses `quote`

PORTABLE = {
    "catalog/bugs.py",  # passes through `requote`
    "catalog/masks.py",  # the screen's command line
    "catalog/program_names.py",  # a name that scenarios store
    "consent.py",  # the identity of an allowed program
    "checking/portfolio/lessons.py",  # read again at once
    "shell.py",
    "tui/forms/setup_form.py",  # the screen's command line
    "tui/forms/conflict_advice.py",  # the screen's command line
}
"""The files that may quote with `shlex`, because no shell reads the result."""

UNQUOTED = {
    "catalog/bugs.py": {"found", "bug", "broken"},  # passes through `requote`
    "cli/app.py": {"__version__"},  # no command
    "cli/export_names.py": {"name", "source", "target", "promised", "to"},  # quoted, or formats
    "cli/maelstrom_options.py": {"fault"},  # names the option that is wrong
    "cli/usage.py": {"to"},  # a format
    "cli/narrate.py": {"numbering.steps"},
    "cli/new.py": {"settings"},  # several words, each quoted
    "cli/new_change.py": {"setting"},  # stored in the new file
    "cli/play_text.py": {"playback.seed"},
    "cli/search_way.py": {"line"},  # names the option that is wrong
    "formats/jepsen/loading.py": {"right"},  # an included model
    "maelstrom/rust.py": {"binary.name", "','.join(binary.features)", "binary.manifest", "target"},
    "maelstrom/scripts.py": {"project / 'tsconfig.json'"},  # no shell sees it
    "session/simulate_setups.py": {"name"},  # names the option that is wrong
    "text/errors.py": {"name"},  # a family of the catalog
    "web/site/runtime.py": {"PLATFORM", "PYTHON"},
}
"""The values that may follow a command or an option as they are. No shell sees those of Rust and
of the site, and the others are numbers and plain words unless a comment says otherwise.
"""

BEFORE_ARGUMENT = re.compile(
    r"((?<![\w.])(?<!the )(playground( [a-z]+){0,2}|pytest)( _)* "
    r"|(?<![\w-])(--[a-z-]+|-o)[ =](\w+=)?)"
    r"['\"]?$"
)
QUOTING_CALL = re.compile(r"(_?quote\w*|requote|join)\(")


def list_unquoted(tree: ast.AST) -> set[str]:
    """Return the expressions that f-strings put where a command has an argument."""
    found = set()
    for text in (node for node in ast.walk(tree) if isinstance(node, ast.JoinedStr)):
        before = ""
        for part in text.values:
            if isinstance(part, ast.Constant):
                before += part.value
                continue
            expression = ast.unparse(part.value)
            if BEFORE_ARGUMENT.search(before) and not QUOTING_CALL.match(expression):
                found.add(expression)
            before += "_"
    return found


@pytest.mark.parametrize(
    "text",
    ["try playground play {x}", "--set n={x}", "--ask '{x}'", "playground compare {quote(a)} {x}"],
)
def test_the_sweep_notices_an_unquoted_argument(text: str) -> None:
    assert list_unquoted(ast.parse(f"f{text!r}")) == {"x"}


def test_no_suggested_command_bypasses_the_quoting() -> None:
    unquoted = {}
    with_shlex = set()
    for path in (ROOT / "playground").rglob("*.py"):
        name = path.relative_to(ROOT / "playground").as_posix()
        source = path.read_text(encoding="utf-8")
        if re.search(r"shlex\.(quote|join)|from shlex|list2cmdline|pip install '", source):
            with_shlex.add(name)
        may_suggest = re.search(r"(playground |pytest |--[a-z]|-o ).*\{", source)
        if may_suggest and (found := list_unquoted(ast.parse(source))):
            unquoted[name] = found
    assert with_shlex == PORTABLE
    assert unquoted == UNQUOTED
