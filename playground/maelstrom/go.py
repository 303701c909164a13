"""Builds Go programs for WASI, and compiles the result to machine code.  Both are cached."""

import json
import os
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from importlib import import_module, metadata
from pathlib import Path
from tempfile import TemporaryDirectory

from playground.extras import describe_missing_extra
from playground.maelstrom import builds, sources
from playground.maelstrom.errors import CannotRun
from playground.values import Map

SIGNAL_PACKAGE = Path(__file__).parent / "shims" / "signal.go"

_WASI = {"GOOS": "wasip1", "GOARCH": "wasm", "CGO_ENABLED": "0"}

_MAIN_FUNCTION = re.compile(rb"^func main\(\)", re.MULTILINE)

_PATCHES = (
    ("syscall/syscall_wasip1.go", "Getpid", "return int(playground())", "playground getpid"),
    ("net/net_fake.go", "socket", "if raddr != nil { playground() }", "playground refuse"),
    ("os/pipe_wasm.go", "Pipe", "playground()", "playground refuse"),
    ("os/exec/exec.go", "Command", "playground()", "playground refuse"),
)
"""Functions of Go's library that make no system call under WASI: the file, the name, a statement to
put first, and the import from the shim that `playground()` calls in it."""


def require_wasmtime(program: Path) -> None:
    if advice := describe_missing_extra("go", program.name):
        raise CannotRun(advice)


def find_main(path: Path, workload: str) -> Path:
    """Return the file or package that a path means.  A folder may hold several programs."""
    files = sources.list_files(path, (".go",)) if path.is_dir() else []
    mains = [
        file
        for file in files
        if not file.stem.endswith("_test") and _MAIN_FUNCTION.search(sources.read_bytes(file))
    ]
    folders = [file.parent for file in mains]
    if not mains or folders.count(path) == 1:
        return path
    # A folder with one main function is a package. In one with several, each file is a program.
    programs = (file if folders.count(file.parent) > 1 else file.parent for file in mains)
    return builds.choose_binary(path, dict.fromkeys(programs, ""), workload)


def build(path: Path, go: str, wasi: bool = True) -> Path:
    """Build a folder, or the package of a file, or else that file alone.  Raises CannotRun."""
    output = builds.cache_path(bytes(path), ".wasm" if wasi else ".bin")
    builds.announce_first_build(path, output)
    printed = _build_for_wasi(path, go, output) if wasi else _try_build(path, [go, "build"], output)
    if printed is None:
        return output
    if needed := re.search(r"requires go >= ([\d.]+)|go: download go([\d.]+)", printed):
        raise CannotRun(
            f"{path.name} needs Go {needed[1] or needed[2]}, which is not installed and was not "
            "downloaded; install it, or lower the version in go.mod"
        )
    if not wasi:
        raise CannotRun(f"go build failed for {path.name}: {_describe_errors(printed)}")
    if "unsupported GOOS" in printed:
        cause = "that needs Go 1.21 or newer"
    elif any(b'import "C"' in sources.read_bytes(file) for file in sources.source_files(path)):
        cause = "it uses cgo"
    else:
        build(path, go, wasi=False)  # an ordinary mistake is reported as such
        cause = _describe_errors(printed)
    raise CannotRun(
        f"{path.name} cannot be built for WASI, which virtual time needs ({cause}); "
        "use --set real_time=true"
    )


def _build_for_wasi(path: Path, go: str, output: Path) -> str | None:
    """Build, and return what the compiler printed if that fails. Go's library gets _PATCHES, and
    another package os/signal, since the real one polls for ever under WASI.
    """
    folder = path if path.is_dir() else path.parent
    found = builds.run_tool([go, "env", "GOROOT", "GOMODCACHE"], folder)
    if not found.succeeded:
        return found.errors
    root, modules = map(Path, found.output.splitlines())
    variables = dict(_WASI)
    if root.is_relative_to(modules):  # Go has downloaded this toolchain, and refuses to overlay it
        link = builds.cache_path(bytes(root), ".goroot")
        with suppress(FileExistsError):
            link.symlink_to(root)
        root = link
        go = str(link / "bin" / "go")
        variables |= {"GOROOT": str(root), "GOTOOLCHAIN": "local"}
    package = root / "src" / "os" / "signal"
    # An overlay replaces files for one build, and "" removes one.
    files = {package / "signal.go": SIGNAL_PACKAGE, package / "signal_unix.go": ""}
    with TemporaryDirectory() as scratch:
        for name, function, statement, imported in _PATCHES:
            original = root / "src" / name
            if original.is_file():  # some are missing in older versions
                changed = Path(scratch) / original.name
                files[original] = changed
                source = original.read_text("utf-8")
                source = re.sub(rf"(?m)^func {function}\(.*\{{$", rf"\g<0> {statement};", source)
                source += f"\n//go:wasmimport {imported}\nfunc playground() int32\n"
                changed.write_text(source, "utf-8")
        overlay = Path(scratch) / "overlay.json"
        overlay.write_text(json.dumps({"Replace": {str(k): str(v) for k, v in files.items()}}))
        return _try_build(path, [go, "build", f"-overlay={overlay}"], output, variables)


def _try_build(
    path: Path, command: Sequence[str], output: Path, variables: Mapping[str, str] = Map()
) -> str | None:
    """Build the package, or else a file alone. Return what the compiler printed, if both fail."""
    folder = path if path.is_dir() else path.parent
    files = [file.name for file in sources.source_files(path) if file.parent == folder]
    package = ["."] if sources.find_project(path, "go.mod") else files
    attempts = [package]
    if path.is_file():
        attempts.append([path.name])
    errors = []
    for wanted in attempts:
        arguments = ["-buildvcs=false", "-o", str(output), *wanted]
        done = builds.run_tool([*command, *arguments], folder, variables)
        if not done.succeeded and "logrus" in done.errors:  # old versions need this tag for WASI
            done = builds.run_tool([*command, "-tags=appengine", *arguments], folder, variables)
        if done.succeeded:
            return None
        errors.append(done.errors)
    # In a folder of separate programs, the errors of the single file are the relevant ones.
    return errors[-1] if "redeclared" in errors[0] else errors[0]


def _describe_errors(printed: str) -> str:
    entries = (" ".join(entry.split()) for entry in re.split(r"\n(?!\s)", printed.strip()))
    return builds.summarize_errors([e for e in entries if not e.startswith(("#", "go: download"))])


def compile_module(module: Path) -> Path:
    """Return the file with a module's machine code.  Raises CannotRun."""
    code = module.read_bytes()
    output = builds.cache_path(code + metadata.version("wasmtime").encode(), ".cwasm")
    if not output.exists():
        wasmtime = import_module("wasmtime")
        try:
            machine_code = wasmtime.Module(wasmtime.Engine(), code).serialize()
        except wasmtime.WasmtimeError:
            raise CannotRun(f"{module.name} is not a valid WebAssembly module") from None
        # Another process must never see a half-written file.
        partial = output.with_suffix(f".{os.getpid()}")
        partial.write_bytes(machine_code)
        partial.replace(output)
    output.touch()  # the cache removes the least recently changed entries first
    return output
