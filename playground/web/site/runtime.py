"""The pinned third-party files of the site, fetched by the user's own npm and pip, and cached."""

import hashlib
import importlib.util
import shutil
import subprocess
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from platformdirs import user_cache_path

from playground.extras import suggest_installing_pip
from playground.text.errors import BadInput


class Pin(NamedTuple):
    """A package as npm or pip is asked for it, and the file that must arrive."""

    requirement: str
    file: str
    sha256: str


def _pin_wheel(name: str, version: str, sha256: str, tag: str = "py3-none-any") -> Pin:
    return Pin(f"{name}=={version}", f"{name}-{version}-{tag}.whl", sha256)


# A new Pyodide needs the matching wheel of msgspec, and its version of Python in `wasm/paths.py`.
PYTHON = "3.14"
PLATFORM = "pyemscripten_2026_0_wasm32"
PYODIDE = Pin(
    "pyodide@314.0.8",
    "pyodide-314.0.8.tgz",
    "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb",
)
XTERM = Pin(
    "@xterm/xterm@6.0.0",
    "xterm-xterm-6.0.0.tgz",
    "908e66e04af6c8dc6b00dd3b54de088e2e81e5ed866284fd6c2fb3c2d1c7a3f6",
)
FIT_ADDON = Pin(
    "@xterm/addon-fit@0.11.0",
    "xterm-addon-fit-0.11.0.tgz",
    "26003b4517a132b64e4ff228fd88a5fda3fff5e606c76093f6dcff772e9ecec0",
)
WHEELS = (
    _pin_wheel(
        "markdown_it_py",
        "4.5.0",
        "40d8d7282fcf83f26405fd0a6d13ef1bab1a4194e8c6d857c372cb7d48433925",
    ),
    _pin_wheel(
        "mdurl", "0.1.2", "84008a41e51615a49fc9966191ff91509e3c40b939176e643fd50a5c2196b8f8"
    ),
    _pin_wheel(
        "msgspec",
        "0.23.0",
        "1836f50ad87e7c56600b648a1b75c3bbcce62835cb1f489435fc5fee8d068831",
        f"cp314-cp314-{PLATFORM}",
    ),
    _pin_wheel(
        "platformdirs", "4.16.0", "b1e850499b77dd0c1d949a34c72f54efa964c59e66eb94bcc9ea05ceeb33dc18"
    ),
    _pin_wheel(
        "pygments", "2.21.1", "25abec17e464ad42ce80606a0f2f9d9097c59868e168ec41f28620c1d74f15e6"
    ),
    _pin_wheel(
        "rich", "15.0.0", "33bd4ef74232fb73fe9279a257718407f169c09b78a87ad3d296f548e27de0bb"
    ),
    _pin_wheel(
        "textual", "8.2.8", "267375fd402dc8d981457212efa71f0e3365fd17bba144ba9bb3ed7563cb374a"
    ),
    _pin_wheel(
        "tomli", "2.5.0", "32a7b79ac57a2e83670ce329ccf675798bc5a2094783a63676866b70503f2e2b"
    ),
    _pin_wheel(
        "tomli_w", "1.2.0", "188306098d013b691fcadc011abd66727d3c414c571bb01b1a174ba8c983cf90"
    ),
    _pin_wheel(
        "typing_extensions",
        "4.16.0",
        "481caa481374e813c1b176ada14e97f1f67a4539ce9cfeb3f350d78d6370c2e8",
    ),
)


def cache_folder() -> Path:
    return user_cache_path("playground", appauthor=False) / "site"


def fetch(say: Callable[[str], None]) -> None:
    """Make sure that the cache holds every pinned file.  Raises BadInput."""
    for pins, command in (((PYODIDE, XTERM, FIT_ADDON), _npm_command), (WHEELS, _pip_command)):
        if missing := _list_missing(pins):
            words = command()
            say(f"Fetching {', '.join(pin.requirement for pin in missing)} ...")
            _download(words, missing)


def find_tool(name: str) -> str:
    """Return the path of npm or node.  Raises BadInput."""
    if path := shutil.which(name):
        return path
    raise BadInput(f"building a site needs {name}, which is not on the PATH; install Node.js")


def _npm_command() -> list[str]:
    return [find_tool("npm"), "pack", "--ignore-scripts", "--loglevel=error", "--pack-destination"]


def _pip_command() -> list[str]:
    if importlib.util.find_spec("pip"):
        pip = [sys.executable, "-P", "-m", "pip"]
    elif path := shutil.which("pip3") or shutil.which("pip"):  # uv makes environments without pip
        pip = [path]
    else:
        raise BadInput(f"building a site needs pip; install it with: {suggest_installing_pip()}")
    target = ["--only-binary=:all:", f"--platform={PLATFORM}", f"--python-version={PYTHON}"]
    return [*pip, "download", "--quiet", "--disable-pip-version-check", "--no-deps", *target, "-d"]


def _download(command: Sequence[str], pins: Sequence[Pin]) -> None:
    """Run a command that takes a folder and requirements.  It runs in the user's own working
    directory, whose .npmrc applies."""
    cache_folder().mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=cache_folder()) as folder:
        done = subprocess.run(
            [*command, folder, *(pin.requirement for pin in pins)],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
        for pin in pins:
            if _has_pinned_hash(Path(folder, pin.file), pin):
                Path(folder, pin.file).replace(cache_folder() / pin.file)
            elif Path(folder, pin.file).exists():
                raise BadInput(f"{pin.file} does not have its pinned checksum, so it is not used")
    if missing := [pin.requirement for pin in _list_missing(pins)]:
        raise BadInput(f"could not fetch {', '.join(missing)}: {_error_lines(done.stderr)}")


def _list_missing(pins: Sequence[Pin]) -> list[Pin]:
    return [pin for pin in pins if not _has_pinned_hash(cache_folder() / pin.file, pin)]


def _error_lines(errors: str) -> str:
    """Return the first lines that npm or pip marked as errors."""
    lines = [line.strip() for line in errors.splitlines() if line.strip()]
    # The mark is at the start, as in "npm error" and "ERROR:".
    marked = [line for line in lines if "error" in line.lower()[:12]] or lines[-1:]
    return "; ".join(marked[:3]) or "no such file arrived"


def _has_pinned_hash(path: Path, pin: Pin) -> bool:
    return path.is_file() and hashlib.sha256(path.read_bytes()).hexdigest() == pin.sha256
