"""The script that keeps a visitor's files, with a small stand-in for the browser's storage."""

from __future__ import annotations

import json
import subprocess
from typing import Any

import pytest

from tests.helpers import ROOT
from tests.systems import needs

pytestmark = needs("node")

BROWSER = """
let quota = Infinity;
const location = { pathname: "/" };
const localStorage = Object.create({
  getItem(key) { return this[key] ?? null; },
  removeItem(key) { delete this[key]; },
  setItem(key, text) {
    if (Object.values({ ...this, [key]: text }).join("").length > quota) throw new Error("full");
    this[key] = text;
  },
});
"""


def run_tabs(script: str) -> Any:
    """Run a script with the tabs `a` and `b`, and return the files that a new tab then finds."""
    source = (ROOT / "playground/web/static/storage.js").read_text("utf-8")
    tabs = "const a = new Storage(), b = new Storage();"
    report = "console.log(JSON.stringify(new Storage().load()));"
    program = "\n".join((BROWSER, source, tabs, script, report))
    command = ["node", "--input-type=module"]
    ran = subprocess.run(command, input=program, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stderr
    return json.loads(ran.stdout)


@pytest.mark.parametrize("name", ["data/completed.txt", "data/answers.txt", "data/typed.txt"])
def test_each_tab_adds_its_lines_to_those_of_the_others(name: str) -> None:
    stored = run_tabs(rf"""
        localStorage["playground:/:{name}"] = "torn";
        a.store({{"{name}": "one\n"}});
        b.store({{"{name}": "two\n"}});
        a.store({{"{name}": "one\nthree\n"}});
    """)
    lines = stored[name].splitlines()
    assert sorted(lines) == ["one", "three", "torn", "two"] and lines[-1] == "three"


def test_a_full_storage_takes_progress_first_and_the_rest_once_there_is_room() -> None:
    full = r"""
        quota = 12;
        try { a.store({"data/1.journal": "0123456789", "data/completed.txt": "done\n"}); } catch {}
    """
    assert run_tabs(full) == {"data/completed.txt": "done\n"}
    assert run_tabs(f"{full} quota = 20; a.store({{}});")["data/1.journal"] == "0123456789"
