"""Generate the table in docs/grading.md of the commands that run Python files, by trying them.

python -m docs.generate.python_files
"""

from __future__ import annotations

import io
import re
from contextlib import chdir, redirect_stderr, redirect_stdout
from pathlib import Path
from tempfile import TemporaryDirectory

from playground.cli.run import run

PAGE = Path(__file__).parents[1] / "grading.md"
TABLE = re.compile(r"^\| Command \| Runs `mine\.py` \|\n(\|.*\n)+", re.MULTILINE)

SCENARIO = 'title = "t"\nprotocol = "mine.py"\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "mine.py"\n'
STEP = '[[step]]\nsay = "s"\n'
FILES = {
    # It fails, so that a command that has run it ends at once.
    "mine.py": 'open("was_run", "w").close()\nraise SystemExit(1)\n',
    "s.toml": SCENARIO + 'challenge = { goal = "search", par = 1 }\n' + STEP,
    "course.toml": 'title = "t"\n[[part]]\ntitle = "p"\nminutes = 1\nplay = "s.toml"\n',
    "pair.toml": 'title = "t"\n' + "".join(map(LANE.format, "ab")) + STEP,
    "history.edn": "{:process 0, :type :invoke, :f :read, :value nil}\n",
}

LINES = (
    "s.toml", "play s.toml", "why s.toml", "check s.toml", "search s.toml", "fuzz s.toml",
    "export s.toml --to slides --output out", "compare pair.toml", "course course.toml",
    "serve s.toml", "site out s.toml", "explain mine.py", "simulate mine.py",
    "new scenario new --of mine.py", "node mine.py --workload echo", "grade --challenge s.toml",
    "lincheck history.edn --model mine.py",
    "grade s.toml", "lincheck history.edn", "list", "course", "schema", "locate",
    "new protocol new",
)  # fmt: skip


def try_line(line: str) -> tuple[bool, str]:
    """Return whether a command line runs mine.py, and its output."""
    with TemporaryDirectory() as folder, chdir(folder):
        for name, text in FILES.items():
            Path(name).write_text(text, encoding="utf-8")
        with redirect_stdout(io.StringIO()) as out, redirect_stderr(out):
            run(line.split())
        return Path("was_run").exists(), out.getvalue()


def generate_page() -> str:
    rows = ["| Command | Runs `mine.py` |", "| --- | --- |"]
    rows += [f"| `playground {line}` | {'yes' if try_line(line)[0] else 'no'} |" for line in LINES]
    return TABLE.sub("\n".join(rows) + "\n", PAGE.read_text(encoding="utf-8"))


def main() -> None:
    PAGE.write_text(generate_page(), encoding="utf-8")


if __name__ == "__main__":
    main()
