"""A program that cannot start is reported with the file and line of its error."""

from pathlib import Path

import pytest

from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.maelstrom.programs import opened
from tests.maelstrom.runtimes import GO, NODE, RUBY

HELPERS = {
    "helper.py": "\n\nif x = y: pass\n",
    "helper.js": "\n\nlet x = ;\n",
    "helper.rb": "\n\nx = = 1\n",
}

IN_THREAD = "import threading\nthreading.Thread(target=lambda: 1 / 0).start()\ninput(); input()"

ERRORS = [
    ("main.py", "import helper", "SyntaxError", "helper.py:3"),
    ("main.py", "x = 1\n  y = 2", "IndentationError", "main.py:2"),
    ("main.py", "\nimport no_such_module", "ModuleNotFoundError", "main.py:2"),
    ("main.py", "import json\njson.loads('{')", "JSONDecodeError", "main.py:2"),
    ("main.py", "import time\ntime.sleep(-1)", "ValueError", "main.py:2"),
    ("main.py", IN_THREAD, "ZeroDivisionError", "main.py:2"),
    ("main.js", "require('./helper.js')", "SyntaxError", "helper.js:3"),
    ("main.js", "\nrequire('no_such_module')", "Cannot find module", "main.js:2"),
    ("main.js", "\nJSON.parse('{')", "SyntaxError", "main.js:2"),
    ("main.js", "\nsetTimeout('code')", "TypeError", "main.js:2"),
    ("main.mjs", "\nlet x = ;", "SyntaxError", "main.mjs:2"),
    ("main.mjs", "\nimport x from 'no_such_module'", "Cannot find package", "main.mjs:2"),
    ("main.mjs", "\nimport './missing.mjs'", "Cannot find module", "main.mjs:2"),
    ("main.rb", "require_relative 'helper'", "syntax error", "helper.rb:3"),
    ("main.rb", "\nrequire 'no_such_module'", "LoadError", "main.rb:2"),
    ("main.rb", "require 'json'\nJSON.parse('{')", "ParserError", "main.rb:2"),
    ("main.rb", "\nputs1 3", "NoMethodError", "main.rb:2"),
    (
        "main.go",
        "package main\nfunc main() { var m map[int]int; m[0] = 1 }",
        "nil map",
        "main.go:2",
    ),
]
MARKS = {"py": [], "js": NODE, "mjs": NODE, "rb": RUBY, "go": GO}


@pytest.fixture(autouse=True)
def helpers(isolated: None) -> None:
    for name, source in HELPERS.items():
        Path(name).write_text(source)


@pytest.mark.parametrize(
    ("name", "source", "error", "place", "real_time"),
    [
        pytest.param(*each, real_time, marks=MARKS[each[0].partition(".")[2]])
        for each in ERRORS
        for real_time in (False, True)
        if not (real_time and each[1] == IN_THREAD)  # that would wait for init for 30 s
    ],
)
def test_each_runtime_names_the_place(
    name: str, source: str, error: str, place: str, real_time: bool
) -> None:
    Path(name).write_text(source)
    with pytest.raises(BadInput, match=rf"{error}.* \({place}\)"):
        opened(Path(name).resolve(), nodes=1, real_time=real_time)


@pytest.mark.parametrize(
    "command",
    [
        "fuzz main.py --workload echo --nodes 1",
        "fuzz --bin main.py -w echo --time-limit 1 --time 0",
        "play run.toml --allow-programs",
    ],
)
def test_each_command_names_the_place(cli: Cli, command: str) -> None:
    Path("main.py").write_text("import helper")
    Path("run.toml").write_text('title = "A run"\nprotocol = "node:echo:main.py"')
    assert "(helper.py:3)" in cli(*command.split()).err
