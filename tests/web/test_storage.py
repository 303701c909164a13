"""The script that keeps a visitor's files, with a small stand-in for the browser's storage."""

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


@pytest.mark.parametrize(
    "name", ["data/completed.txt", "data/claimed.txt", "data/answers.txt", "data/typed.txt"]
)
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


def test_a_journal_stays_until_the_one_that_replaces_it_is_stored() -> None:
    full = """
        a.store({"data/1.journal": "old", "data/2.journal": "other"});
        quota = 9;
        try { a.store({"data/1.journal": null, "data/3_1.journal": "old+"}); } catch {}
    """
    assert run_tabs(full) == {"data/1.journal": "old", "data/2.journal": "other"}
    assert run_tabs(full + 'a.store({"data/2.journal": null});') == {"data/3_1.journal": "old+"}


def test_a_tab_learns_once_what_another_has_stored_or_deleted() -> None:
    stored = run_tabs("""
        a.store({"data/1.journal": "one"});
        b.load();
        a.store({"data/1.journal": null, "data/2_1.journal": "two"});
        b.store({news: JSON.stringify([b.takeNews(), b.takeNews()])});
    """)
    assert json.loads(stored["news"]) == [{"data/1.journal": None, "data/2_1.journal": "two"}, {}]
