"""The command that runs a program, by its language.

A *shim* is code that is loaded into the program's process to give it virtual time. A command is
`shimmed` if it loads one, and otherwise runs the program in real time.
"""

import os
import re
import shutil
import sys
from importlib.util import find_spec
from pathlib import Path
from typing import Literal

from playground.maelstrom import builds, go, rust, scripts, sources
from playground.maelstrom.directories import anchor_path
from playground.maelstrom.errors import CannotRun
from playground.maelstrom.scripts import Shebang

Language = Literal["Python", "JavaScript", "Ruby", "Go", "WebAssembly", "native"]
"""What has a shim.  Everything else is "native", and runs in real time."""

SHIMS = Path(__file__).parent / "shims"

_SUFFIXES: dict[str, Language] = {
    ".py": "Python",
    ".js": "JavaScript",
    ".cjs": "JavaScript",
    ".mjs": "JavaScript",
    ".rb": "Ruby",
    ".go": "Go",
    ".wasm": "WebAssembly",
}
_INTERPRETERS: dict[str, Language] = {
    "python": "Python",
    "node": "JavaScript",
    "nodejs": "JavaScript",
    "ruby": "Ruby",
}

_PYTHON_PROBE = """
import sys
sys.path[:] = filter(None, sys.path)  # not the working directory; -P needs Python 3.11
import importlib.util
print(sys.executable)
print(sys.version_info >= (3, 11) and not hasattr(sys, "pypy_version_info"))
print(all(map(importlib.util.find_spec, sys.argv[1:])))
"""
"""Prints the real interpreter, which starts faster than pyenv's; whether the shim runs on it; and
whether it has the packages in its arguments."""

_HIDDEN_VARIABLES = ("PYTHONUNBUFFERED", "PYTHONINSPECT", "PYTHONSTARTUP", "FORCE_COLOR")
"""Variables that would hide a missing flush, or change what a program prints."""

_SEARCH_PATHS = {"PATH", "PYTHONPATH", "NODE_PATH", "RUBYLIB", "CLASSPATH", "LD_LIBRARY_PATH"}
"""Variables that list folders, which the user may have named from their own working directory."""


def language_of(path: Path) -> Language:
    """Tell a program's language by its suffix, or by its #! line if it is executable or the suffix
    is unknown. A folder is a Rust or a Go project. A script that needs a runner or an interpreter
    without a shim is "native". Raises CannotRun."""
    if path.is_dir():
        return "native" if sources.is_rust(path) else "Go"
    shebang = scripts.read_shebang(path)
    suffix = path.suffix.lower()
    if suffix in _SUFFIXES and not (shebang.interpreter and os.access(path, os.X_OK)):
        return _SUFFIXES[suffix]
    if suffix in sources.TYPESCRIPT_SUFFIXES and not shebang.interpreter:
        return "native" if scripts.find_typescript_runner(path) else "JavaScript"
    without_version = Path(shebang.interpreter).name.rstrip("0123456789.")
    language = _INTERPRETERS.get(without_version, "native")
    if language == "Python" and _find_python(path, shebang) is None:
        return "native"
    return language


def _find_python(path: Path, shebang: Shebang) -> str | None:
    """Return the interpreter for the shim, or None if the script needs one that is too old.

    PLAYGROUND_PYTHON decides if it is set. Otherwise the choice is between ours and the one that
    the #! line names, by the packages that the script imports:

    named runs the shim  named has them  ours has them  result
    yes                  yes             either         named
    yes                  no              yes            ours
    yes                  no              no             named
    no                   either          yes            ours
    no                   yes             no             None
    no                   no              no             ours
    """
    if chosen := os.environ.get("PLAYGROUND_PYTHON"):
        return chosen
    named = _find_shebang_interpreter(path, shebang)
    if named is None:
        return sys.executable
    packages = sources.list_python_packages(path)
    probe = builds.run_tool([named, "-c", _PYTHON_PROBE, *packages], Path.cwd())
    match probe.output.splitlines()[-3:]:
        case [real_path, shim_answer, packages_answer]:
            runs_shim = shim_answer == "True"
            has_packages = packages_answer == "True"
        case _:  # the probe has failed
            return sys.executable
    if runs_shim and has_packages:
        return real_path or named
    if all(map(find_spec, packages)):
        return sys.executable
    if runs_shim:  # neither has the packages, so let the named one report what is missing
        return real_path or named
    return None if has_packages else sys.executable


def _find_shebang_interpreter(path: Path, shebang: Shebang) -> str | None:
    """Return the interpreter in the #! line of an executable, if this machine has it."""
    found = shutil.which(shebang.interpreter) if os.access(path, os.X_OK) else None
    return found and str(Path(found).absolute())


def find_program(path: Path, workload: str) -> Path:
    """Return the program that a project has for a workload.  Raises CannotRun."""
    if not path.is_dir():
        return path
    if not sources.is_rust(path):
        return go.find_main(path, workload)
    binary = rust.find_binary(path, workload)
    return binary.source if binary else path


def command_for(path: Path, language: Language, shimmed: bool, workload: str) -> list[str]:
    """Return the command line, after building the program if necessary.  Raises CannotRun."""
    shebang = scripts.read_shebang(path)
    match language:
        case "Python":
            return _python_command(path, shebang, shimmed)
        case "JavaScript":
            return _node_command(path, shebang, shimmed)
        case "Ruby":
            return _ruby_command(path, shebang, shimmed)
        case "Go":
            return _go_command(path, workload, shimmed)
        case "WebAssembly":
            if not shimmed:
                raise CannotRun(f"{path.name} only runs in virtual time; leave out real_time")
            go.require_wasmtime(path)
            return _wasi_command(path)
        case "native":
            return _native_command(path, shebang, workload)


def _python_command(path: Path, shebang: Shebang, shimmed: bool) -> list[str]:
    python = _find_python(path, shebang) or sys.executable
    # Maelstrom runs the #! line, so a program with -u there need not flush.
    is_unbuffered = any(re.match(r"-[A-Za-z]*u$", option) for option in shebang.options)
    flags = ["-u"] if is_unbuffered else []
    shim = ["-S", str(SHIMS / "python_shim.py")] if shimmed else []
    return shebang.start(python, *flags, *shim, str(path))


def _node_command(path: Path, shebang: Shebang, shimmed: bool) -> list[str]:
    named = _find_shebang_interpreter(path, shebang)
    options = list(shebang.options) if named else []
    if path.suffix.lower() in sources.TYPESCRIPT_SUFFIXES:
        options += scripts.find_typescript_options(named or "node", path)
    node = named or builds.find_toolchain("node", "Node.js", path)
    shim = ["--require", str(SHIMS / "node_shim.cjs")] if shimmed else []
    return shebang.start(node, *options, *shim, str(path))


def _ruby_command(path: Path, shebang: Shebang, shimmed: bool) -> list[str]:
    named = _find_shebang_interpreter(path, shebang)
    options = shebang.options if named else ()
    ruby = named or builds.find_toolchain("ruby", "Ruby", path)
    shim = ["-r", str(SHIMS / "ruby_shim.rb")] if shimmed else []
    return shebang.start(ruby, *options, *shim, str(path))


def _go_command(path: Path, workload: str, shimmed: bool) -> list[str]:
    compiler = builds.find_toolchain("go", "Go", path)
    if not shimmed:
        return [str(go.build(go.find_main(path, workload), compiler, wasi=False))]
    go.require_wasmtime(path)
    return _wasi_command(go.build(go.find_main(path, workload), compiler))


def _wasi_command(module: Path) -> list[str]:
    return [sys.executable, "-P", str(SHIMS / "wasi_shim.py"), str(go.compile_module(module))]


def _native_command(path: Path, shebang: Shebang, workload: str) -> list[str]:
    if shebang.interpreter:
        return scripts.follow_shebang(path, shebang)
    if sources.is_rust(path):
        return [str(rust.build(path, workload))]
    is_typescript = path.suffix.lower() in sources.TYPESCRIPT_SUFFIXES
    if is_typescript and (runner := scripts.find_typescript_runner(path)):
        return runner
    if not os.access(path, os.X_OK):
        raise CannotRun(
            f"{path.name} is not executable; compile it or run chmod +x, "
            "or use a .py, .js, .ts, .rb, .go or .rs file"
        )
    # Like a shell, Maelstrom takes a text file without a #! line for a shell script.
    is_binary = b"\0" in scripts.read_start(path)
    return [str(path)] if is_binary else ["/bin/sh", str(path)]


def make_environment(shim_variables: dict[str, str]) -> dict[str, str]:
    """Return all variables of a program's process."""
    inherited = {name: value for name, value in os.environ.items() if name not in _HIDDEN_VARIABLES}
    for name in _SEARCH_PATHS & inherited.keys():
        inherited[name] = os.pathsep.join(map(anchor_path, inherited[name].split(os.pathsep)))
    return inherited | shim_variables | {"PYTHONHASHSEED": "0", "TZ": "UTC"}
