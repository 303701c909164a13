"""Build the manual's web pages into build/manual. Any warning fails the build."""

import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from sphinx.cmd.build import build_main

HERE = Path(__file__).parent
ROOT = HERE.parents[1]


def build(root: Path, folder: Path) -> int:
    """Replace `folder` by the manual of the repository at `root`, and return the exit status."""
    # Sphinx would keep deleted pages, and would not check the links of unchanged ones again.
    shutil.rmtree(folder, ignore_errors=True)
    with TemporaryDirectory() as cache:
        options = ["--quiet", "--fail-on-warning", "--conf-dir", str(HERE), "--doctree-dir", cache]
        status = build_main([*options, str(root), str(folder)])
    if status == 0:
        sys.stdout.write(f"Open {(folder / 'index.html').as_uri()}\n")
    return status


if __name__ == "__main__":
    sys.exit(build(ROOT, ROOT / "build/manual"))
