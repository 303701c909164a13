"""Builds Go programs for WASI, and compiles the result to machine code.  Both are cached."""

from __future__ import annotations

import os
import subprocess
import sys
from hashlib import blake2b
from importlib import import_module, metadata, util
from pathlib import Path

from platformdirs import user_cache_path

from playground.maelstrom.children import spawn
from playground.maelstrom.errors import CannotRun, excerpt

MAX_CACHED_FILES = 40
"""Files in the cache.  Each takes several megabytes."""


def require_wasmtime(program: Path) -> None:
    if util.find_spec("wasmtime") is None:
        raise CannotRun(f"{program.name} needs wasmtime, from the extra go: pip install '.[go]'")


def build(path: Path, go: str, wasi: bool = True) -> Path:
    """Build a folder, or the package of a file, or else that file alone.  Raises CannotRun."""
    output = _cache_path(bytes(path), ".wasm" if wasi else ".bin")
    target = {"GOOS": "wasip1", "GOARCH": "wasm", "CGO_ENABLED": "0"} if wasi else {}
    folder = path if path.is_dir() else path.parent
    in_module = any((each / "go.mod").is_file() for each in (folder, *folder.parents))
    files = [file.name for file in sorted(folder.glob("*.go")) if not file.stem.endswith("_test")]
    attempts = [["."] if in_module else files, *([[path.name]] if path.is_file() else [])]
    errors = []
    if sys.stderr is sys.__stderr__ and sys.stderr and sys.stderr.isatty() and not output.exists():
        sys.stderr.write(f"Building {path.name}; the first build can take a minute.\n")
    for sources in attempts:
        arguments = ["-buildvcs=false", "-o", str(output), *sources]
        printed = _run_for_errors([go, "build", *arguments], folder, target)
        if printed and "logrus" in printed:  # old versions need this tag to build for WASI
            printed = _run_for_errors([go, "build", "-tags=appengine", *arguments], folder, target)
        if printed is None:
            return output
        errors.append(printed)
    # In a folder of separate programs, the errors of the single file are the relevant ones.
    raise CannotRun(
        _describe_failure(path, errors[-1] if "redeclared" in errors[0] else errors[0], wasi)
    )


def _run_for_errors(command: list[str], folder: Path, variables: dict[str, str]) -> str | None:
    """Run a command, and return its output if it fails."""
    child = spawn(
        command,
        cwd=folder,
        env=os.environ | variables,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    printed = child.communicate()[0].decode(errors="replace")
    return printed if child.returncode else None


def _describe_failure(path: Path, printed: str, wasi: bool) -> str:
    lines = [line for line in printed.splitlines() if not line.startswith(("#", "go: download"))]
    first = excerpt(lines[0], 200) if lines else "no message"
    if not wasi:
        return f"go build failed for {path.name}: {first}"
    if "wasip1" in first and "unsupported" in first:
        return f"{path.name} needs Go 1.21 or newer, which can build for WASI"
    hint = "; if it builds natively, use --set real_time=true"
    return f"go build for WASI failed for {path.name}: {first}{hint}"


def compile_module(module: Path) -> Path:
    """Return the file with a module's machine code.  Raises CannotRun."""
    code = module.read_bytes()
    output = _cache_path(code + metadata.version("wasmtime").encode(), ".cwasm")
    if not output.exists():
        wasmtime = import_module("wasmtime")
        try:
            machine_code = wasmtime.Module(wasmtime.Engine(), code).serialize()
        except wasmtime.WasmtimeError:
            raise CannotRun(f"{module.name} is not a valid WebAssembly module") from None
        partial = output.with_suffix(f".{os.getpid()}")
        partial.write_bytes(machine_code)
        partial.replace(output)
    output.touch()
    return output


def _cache_path(key: bytes, suffix: str) -> Path:
    folder = user_cache_path("playground", appauthor=False) / "programs"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        for old in sorted(folder.iterdir(), key=os.path.getmtime)[:-MAX_CACHED_FILES]:
            old.unlink(missing_ok=True)
    except OSError as error:
        raise CannotRun(f"the cache {folder} cannot be used: {error.strerror}") from None
    return folder / f"{blake2b(key, digest_size=12).hexdigest()}{suffix}"
