"""Finds the interpreter of a script: from its #! line, or for TypeScript from what is installed."""

import os
import re
import shlex
import shutil
from pathlib import Path
from typing import NamedTuple

from playground.maelstrom import builds, sources
from playground.maelstrom.errors import CannotRun

TYPESCRIPT_RUNNERS = {
    "tsx": (),
    "ts-node": ("--transpile-only",),
    "bun": ("run",),
    "deno": ("run", "--allow-all", "--quiet", "--no-lock", "--unstable-sloppy-imports"),
}
"""The runners with their options.  Node.js comes after them, because it rejects most imports."""

_TS_NODE_DEFAULTS = "--compiler-options", '{"module":"node16","moduleResolution":"node16"}'
"""The defaults of ts-node contradict each other since TypeScript 5.2."""

_NODE_PROBE = """
const flag = '--experimental-transform-types';
if (process.allowedNodeEnvironmentFlags.has(flag)) console.log('--no-warnings', flag);
else if (!process.features.typescript) process.exit(1);
"""


class Shebang(NamedTuple):
    """A #! line.  `variables` are the assignments that it passes to env."""

    variables: tuple[str, ...] = ()
    interpreter: str = ""
    options: tuple[str, ...] = ()

    def start(self, *command: str) -> list[str]:
        """Return a command that runs with this line's variables."""
        return ["/usr/bin/env", *self.variables, *command] if self.variables else list(command)


def read_start(path: Path) -> bytes:
    try:
        with path.open("rb") as file:
            return file.read(512)
    except FileNotFoundError, IsADirectoryError:  # the runtime reports a deleted file
        return b""


def read_shebang(path: Path) -> Shebang:
    """Return the file's #! line, which is empty if it has none."""
    line = os.fsdecode(read_start(path).partition(b"\n")[0])
    if not re.match(r"#!\s*[^\s\[\0][^\0]*$", line):  # #![...] is an attribute in Rust
        return Shebang()
    try:
        words = shlex.split(line[2:])
    except ValueError:
        words = line[2:].split()
    variables: list[str] = []
    if Path(words[0]).name == "env":
        variables, words = _split_env_arguments(words[1:])
    return Shebang(tuple(variables), words[0], tuple(words[1:])) if words else Shebang()


def _split_env_arguments(arguments: list[str]) -> tuple[list[str], list[str]]:
    """Return the assignments and the command in arguments such as `-S A=1 node --flag`."""
    variables = []
    words = list(arguments)
    while words and (words[0].startswith("-") or "=" in words[0]):
        word = re.sub(r"^(-S|--split-string=?)", "", words.pop(0))
        if word in ("-u", "-C"):  # these take a value
            del words[:1]
        elif not word or word.startswith("-"):
            continue
        elif "=" in word:
            variables.append(word)
        else:  # the command was joined to the option, as in -Snode
            words.insert(0, word)
    return variables, words


def find_interpreter(name: str, script: Path) -> str | None:
    """Look on the PATH, and then among the npm packages of the script's project."""
    local = (folder / "node_modules" / ".bin" / name for folder in script.parents)
    for candidate in (name, *map(str, local)):
        if found := shutil.which(candidate):
            return found
    return None


def follow_shebang(path: Path, shebang: Shebang) -> list[str]:
    """Return the command that a #! line names.  Raises CannotRun."""
    found = find_interpreter(shebang.interpreter, path)
    if found is None:
        raise CannotRun(
            f"{path.name} needs `{shebang.interpreter}` according to its #! line, "
            "but that is not installed"
        )
    # The system's reading of the line is the exact one, but it does not find npm's packages, or a
    # relative path from the node's directory.
    if os.access(path, os.X_OK) and found.startswith("/") and shutil.which(shebang.interpreter):
        return [str(path)]
    return shebang.start(found, *shebang.options, str(path))


def find_typescript_runner(path: Path) -> list[str] | None:
    """Return the command of an installed runner, or None if Node.js has to do.  Raises CannotRun
    if the source uses the API of a runtime that is missing."""
    text = b"\n".join(map(sources.read_bytes, sources.source_files(path)))
    # A call such as Deno.stdin, unless it seems to be in a comment.
    api_call = re.search(rb"^[^/*\n]*\b(Deno|Bun)\.[a-zA-Z]", text, re.MULTILINE)
    required = api_call[1].decode() if api_call else ""
    for name in [required.lower()] if required else TYPESCRIPT_RUNNERS:
        if found := find_interpreter(name, path):
            options = list(TYPESCRIPT_RUNNERS[name])
            project = sources.find_project(path, "tsconfig.json")
            if name == "ts-node" and not project:
                options += _TS_NODE_DEFAULTS
            if name == "tsx" and project:  # it would look in the node's directory
                options.append(f"--tsconfig={project / 'tsconfig.json'}")
            return [found, *options, str(path)]
    if required:
        raise CannotRun(f"{path.name} needs {required}, which is not installed")
    return None


def find_typescript_options(node: str, path: Path) -> list[str]:
    """Return the options with which Node.js runs TypeScript.  Raises CannotRun if it is too old."""
    done = builds.run_tool([node, "-e", _NODE_PROBE], path.parent) if shutil.which(node) else None
    if done is None or not done.succeeded:
        others = "" if read_shebang(path).interpreter else f"{', '.join(TYPESCRIPT_RUNNERS)}, or "
        raise CannotRun(f"{path.name} needs {others}Node.js 22.7 or newer")
    return done.output.split()
