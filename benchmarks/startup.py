"""Start-up of the commands, compared with bare Typer programs."""

import sys
from collections.abc import Iterator
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from benchmarks.installed import as_installed
from benchmarks.measure import ROOT, Figure, cpu_of

TARGET = 1.3
LESSON_TARGET = 3.0
"""The target ratios without a protocol, and for a command that loads a lesson."""

COMMANDS = 10

HELP = '''
"""A bare program with as many commands."""
import typer

app = typer.Typer()

@app.callback()
def main() -> None:
    """Take distributed protocols apart message by message, in the terminal."""
'''

COMMAND = '''
@app.command()
def command{i}(name: str, as_json: bool = typer.Option(False, help="For programs.")) -> None:
    """What command {i} does."""
'''

LIST = '''
"""A bare program that tells the first line of each protocol, and the title of each scenario."""
import re
from pathlib import Path

import typer

ROOT = Path({root!r})
app = typer.Typer()

@app.command("list")
def list_all(as_json: bool = typer.Option(False, "--json", help="For programs.")) -> None:
    """List protocols and scenarios."""
    for path in sorted(ROOT.glob("protocols/*/*.py")):
        if found := re.match(r'\\s*"""(.*)', path.read_text("utf-8")):
            print(path.stem, found.group(1))
    for path in sorted(ROOT.glob("scenarios/*/*.toml")):
        if found := re.search(r'^title\\s*=\\s*"(.*)"', path.read_text("utf-8"), re.MULTILINE):
            print(path.stem, found.group(1))

@app.command()
def another() -> None:
    """Another command."""
'''

ONE_ARGUMENT = '''
"""A bare program with one argument. Typer imports pydantic to convert it."""
import typer

app = typer.Typer()

@app.command()
def greet(name: str) -> None:
    """Print a name."""
    print(name)
'''


def figures(scale: float) -> Iterator[Figure]:
    times = max(3, int(15 * scale))
    many_commands = HELP + "".join(COMMAND.format(i=i) for i in range(COMMANDS))
    yield compare(["--help"], many_commands, TARGET, times)
    yield compare(["list"], LIST.format(root=str(ROOT)), TARGET, times)
    for command in ("check", "play", "why"):
        yield compare([command, "px_duel"], ONE_ARGUMENT, LESSON_TARGET, times)


def compare(arguments: list[str], source: str, target: float, times: int) -> Figure:
    """Time a command against a bare program, which gets the last of its arguments."""
    with TemporaryDirectory() as folder, as_installed():
        program = Path(folder) / "bare.py"
        program.write_text(source + "\napp()\n")
        ours = [sys.executable, "-m", "playground", *arguments]
        bare = [sys.executable, str(program), arguments[-1]]
        pairs = [(cpu_of(ours), cpu_of(bare)) for _ in range(times + 1)][1:]
    return Figure(
        f"playground {' '.join(arguments)}",
        f"{1e3 * median(a for a, _ in pairs):.0f} ms",
        f"{1e3 * median(b for _, b in pairs):.0f} ms",
        median(a / b for a, b in pairs),
        target,
    )
