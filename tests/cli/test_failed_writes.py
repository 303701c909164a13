"""On a full disk, every command that writes reports the failure and leaves earlier files intact."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.running import environment

resource = pytest.importorskip("resource")

ROOM = 40
BUG = "paxos --set bug=decide_on_accept --set proposers=1"


def slow(*values):
    return pytest.param(*values, marks=pytest.mark.slow)


def run_on_full_disk(line: str, folder: Path, **streams) -> subprocess.CompletedProcess:
    """Run a command that can't write beyond the first bytes of any file."""
    env = environment(PYTHONDONTWRITEBYTECODE="1")  # Python would keep bytecode that is cut short
    return subprocess.run(
        [sys.executable, "-u", "-m", "playground", *line.split()],
        cwd=folder, env=env, text=True, check=False, stdin=subprocess.DEVNULL,
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (ROOM, ROOM)),
        **{"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **streams},
    )  # fmt: skip


@pytest.mark.parametrize(
    "line",
    [
        "export px_happy --to svg",
        slow("grade --challenge one_forged_yes --csv"),
        *map(slow, ["list", "schema", "course", "explain paxos", "play px_happy", "--help"]),
        *map(slow, ["simulate paxos --json", f"search {BUG}", "check px_happy --json"]),
        slow("compare cap_tour --json"),
    ],
)
def test_output_that_is_cut_short_is_an_error(line, tmp_path):
    with (tmp_path / "out").open("w") as out:
        done = run_on_full_disk(line, tmp_path, stdout=out)
    assert done.returncode == 2
    assert done.stderr == "playground: the output can't be used: File too large\n"


def test_the_status_gets_through_if_the_error_does_not(tmp_path):
    with (tmp_path / "out").open("w") as out:
        assert run_on_full_disk("list", tmp_path, stdout=out, stderr=out).returncode == 2


@pytest.mark.parametrize(
    ("line", "reported"),
    [
        ("export px_happy --to svg --force -o long.toml", ""),
        slow("export px_happy --to svg --force -o short.toml", ""),
        slow("export px_happy --to svg -o empty.toml", ""),
        slow("export px_happy --to svg -o absent.svg", ""),
        (f"search {BUG} --force --save long.toml", "Shortest counterexample"),
        slow(f"search {BUG} --save empty.toml --json", '"verdict": "violation"'),
        slow(f"search {BUG} --save absent.py", "Shortest counterexample"),
        slow(f"fuzz {BUG} --jobs 1 --force --save long.toml", "Counterexample"),
        ("new protocol mine", ""),
        slow("new scenario mine", ""),
        slow("new programs mine", ""),
    ],
)
def test_a_file_that_does_not_fit_changes_nothing(line, reported, tmp_path):
    before = {"long.toml": "earlier work\n" * 99, "short.toml": "work\n", "empty.toml": ""}
    for name, text in before.items():
        (tmp_path / name).write_text(text)
    done = run_on_full_disk(line, tmp_path)
    assert done.returncode == 2 and done.stderr.endswith("can't be written: File too large\n")
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == before
    assert reported in done.stdout and "Saved" not in done.stdout
