"""Runs Pandoc on exported Markdown, and reads its syntax tree."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any


def run_pandoc(path: Path, *options: str) -> subprocess.CompletedProcess[str]:
    command = ["pandoc", path.name, *options]
    ran = subprocess.run(
        command, cwd=path.parent, capture_output=True, encoding="utf-8", errors="replace"
    )
    assert ran.returncode == 0, ran.stderr[-2000:]
    return ran


def parse(path: Path) -> Any:
    return json.loads(run_pandoc(path, "-t", "json").stdout)


def walk(tree: Any) -> Iterator[dict[str, Any]]:
    """Yield every node in reading order."""
    if isinstance(tree, dict):
        if "t" in tree:
            yield tree
        tree = [*tree.values()]
    if isinstance(tree, list):
        for child in tree:
            yield from walk(child)


def find(tree: Any, kind: str) -> list[Any]:
    """Return the contents of all nodes of a kind."""
    return [node["c"] for node in walk(tree) if node["t"] == kind]


def read_text(tree: Any) -> str:
    """Return the text, without spaces, and with plain apostrophes."""
    pieces = []
    for node in walk(tree):
        if node["t"] == "Str":
            pieces.append(node["c"])
        elif node["t"] in ("Code", "CodeBlock"):
            pieces.append(node["c"][1])
    return "".join("".join(pieces).split()).replace("\u2019", "'")
