"""Builds Rust programs, with Cargo or as a single file.  All output goes to the cache."""

import json
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from playground.maelstrom import builds, sources
from playground.maelstrom.errors import CannotRun


class Binary(NamedTuple):
    """A binary target of a package in the workspace at `root`."""

    name: str
    source: Path
    manifest: Path
    root: Path
    features: list[str]


def build(path: Path, workload: str) -> Path:
    """Build a source file or a binary in a folder, and return the executable.  Raises CannotRun."""
    binary = find_binary(path, workload)
    if binary is None:
        return _build_file(path)
    target = builds.cache_path(bytes(binary.root), cache="cargo")
    builds.announce_first_build(path, target / "debug" / binary.name)
    command = [
        builds.find_toolchain("cargo", "Rust", path),
        "build",
        "--color=never",
        f"--bin={binary.name}",
        f"--features={','.join(binary.features)}",
        f"--manifest-path={binary.manifest}",
        f"--target-dir={target}",
        "--message-format=json-diagnostic-short,json-render-diagnostics",
    ]
    with _keep_lock_file_out(binary.root, target):
        done = builds.run_tool(command, binary.manifest.parent, {"CARGO_PROFILE_DEV_DEBUG": "0"})
    if not done.succeeded:
        raise CannotRun(f"cargo build failed for {binary.name}: {_describe_errors(done.errors)}")
    reports = (json.loads(line) for line in done.output.splitlines() if line.startswith("{"))
    executables = [report["executable"] for report in reports if report.get("executable")]
    return Path(executables[-1])


def find_binary(path: Path, workload: str) -> Binary | None:
    """Return the binary that a path means, or None for a file outside of any Cargo project."""
    folder = sources.find_project(path, "Cargo.toml")
    if folder is None and path.is_file():
        return None
    if folder is None:
        raise CannotRun(f"{path.name} has no Cargo.toml; name one of its .rs files")
    binaries = {each.source: each for each in _list_binaries(path, folder)}
    names = {
        source: each.name
        for source, each in binaries.items()
        if source.is_relative_to(path) or each.manifest.parent == path
    }
    if not names:
        others = ", ".join(str(source.relative_to(each.root)) for source, each in binaries.items())
        what = "has no binary" if path.is_dir() else "is not the main file of a binary"
        raise CannotRun(f"{path.name} {what}" + (f"; name one of {others}" if others else ""))
    return binaries[builds.choose_binary(path, names, workload)]


def _list_binaries(path: Path, folder: Path) -> Iterator[Binary]:
    cargo = builds.find_toolchain("cargo", "Rust", path)
    command = [cargo, "metadata", "--no-deps", "--format-version=1", "--color=never"]
    done = builds.run_tool(command, folder)
    if not done.succeeded:
        raise CannotRun(f"cargo cannot read {folder.name}: {_describe_errors(done.errors)}")
    workspace = json.loads(done.output)
    for package in workspace["packages"]:
        for target in (each for each in package["targets"] if "bin" in each["kind"]):
            paths = target["src_path"], package["manifest_path"], workspace["workspace_root"]
            source, manifest, root = (Path(each).resolve() for each in paths)
            features = target.get("required-features", [])
            yield Binary(target["name"], source, manifest, root, features)


@contextmanager
def _keep_lock_file_out(root: Path, target: Path) -> Iterator[None]:
    """Lend a Cargo.lock from the cache to a project that has none, since Cargo would leave one."""
    import fcntl  # this module is also imported on Windows, to refuse programs there

    cached_lock = target / "Cargo.lock"
    project_lock = root / "Cargo.lock"
    target.mkdir(exist_ok=True)
    target.touch()  # the cache removes its least recently changed entries
    with (target / "building").open("w") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)  # other processes may build the same project
        is_lent = not project_lock.exists()
        if is_lent and cached_lock.exists():
            shutil.copy2(cached_lock, project_lock)
        try:
            yield
        finally:
            if is_lent and project_lock.exists():
                shutil.move(project_lock, cached_lock)


def _build_file(path: Path) -> Path:
    output = builds.cache_path(bytes(path), ".bin")
    rustc = builds.find_toolchain("rustc", "Rust", path)
    options = "--edition=2021", "--crate-name=node", "--error-format=short", "-o", str(output)
    done = builds.run_tool([rustc, *options, path.name], path.parent)
    if not done.succeeded:
        raise CannotRun(f"rustc failed for {path.name}: {_describe_errors(done.errors)}")
    return output


def _describe_errors(printed: str) -> str:
    """Describe the compiler's errors, which take a line each, or else Cargo's own, with causes."""
    errors = re.findall(r"^\S.*:\d+:\d+: error.*", printed, re.MULTILINE)
    own = re.search(r"^error\S*: (.*)", printed, re.MULTILINE | re.DOTALL)
    text = " ".join((own[1] if own else printed).split()).replace(" Caused by:", ":")
    return builds.summarize_errors(errors or [text])
