"""Writes the site: `index.html`, and one folder of assets whose name changes with its content.

The site runs the app under Pyodide, which is CPython for WebAssembly. Building it has three steps:
fetch the pinned packages, rehearse by running the app once under Node.js, and pack its files with
the bytecode from that run. The rehearsal also takes the picture that is shown while the site loads.
"""

import json
import os
import re
import shutil
import subprocess
import tarfile
import zipfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from string import Template
from tempfile import TemporaryDirectory

from playground.files.encodings import try_read_text
from playground.files.signing import Signature, check_replaceable, compute_checksum
from playground.files.writing import has_content, write_folder
from playground.text.errors import BadInput
from playground.web.shared import SharedFiles, read_without_notes
from playground.web.site import runtime
from playground.web.site.pack import compress, pack, with_bytecode
from playground.web.wasm.paths import FILES_FOLDER, MANIFEST, PACKAGES, STANDARD_LIBRARY

ROOT = Path(__file__).parents[3]
STATIC_FOLDER = Path(__file__).parents[1] / "static"

SIGNATURE = Signature("<!-- playground site", " -->")
REMEDY = "choose another folder, or delete that file first"
ASSETS_PATTERN = re.compile(r"assets-[0-9a-f]{12}")
SCRIPTS = ("shell.css", "shell.js", "site.js", "storage.js", "searchers.js", "python.js")

UNUSED_FILES = re.compile(r"pygments/(lexers/(?!__init__|_mapping|python|special)|formatters/)")
"""Parts of the libraries that the app never imports, and that would add a megabyte."""

MAX_REASON_LENGTH = 300
"""The characters of an error from Node.js that the message repeats."""


def build(folder: Path, shared: SharedFiles, say: Callable[[str], None]) -> int:
    """Write the site into the folder, and return its size in bytes.  Raises BadInput."""
    _check(folder)
    try:
        runtime.fetch(say)
        node = runtime.find_tool("node")
        say("Checking and compiling the app ...")
        pyodide = read_npm_package(runtime.PYODIDE)
        files = dict(_python_files(shared))
        bytecode, picture = _rehearse(node, pyodide, files, say)
    except BrokenPipeError:
        raise
    except OSError as error:
        what = f"{error.filename or 'a temporary file'} can't be used: {error.strerror}"
        raise BadInput(f"{folder} is unchanged, because {what}") from None
    files[STANDARD_LIBRARY] = pyodide["python_stdlib.zip"]
    assets = dict(_script_files(pyodide))
    assets["picture.svg"] = picture
    assets["python.bin"] = compress(pyodide["pyodide.asm.wasm"])
    assets["files.bin"] = pack(with_bytecode(files, bytecode))
    _write(folder, assets, json.loads(pyodide["pyodide-lock.json"])["info"])
    return sum(map(len, assets.values()))


def _check(folder: Path) -> None:
    """Raise BadInput if the folder can't be written, or has a page that is not ours to replace."""
    if folder.suffix.lower() in (".toml", ".py") or (folder.exists() and not folder.is_dir()):
        raise BadInput(f"{folder} is not a folder; name the site's folder first, then your files")
    existing = next(path for path in (folder, *folder.absolute().parents) if path.exists())
    if not (existing.is_dir() and os.access(existing, os.W_OK)):
        raise BadInput(f"{folder} can't be written; choose another folder")
    check_replaceable(folder / "index.html", SIGNATURE, remedy=REMEDY)


def read_npm_package(pin: runtime.Pin) -> dict[str, bytes]:
    with tarfile.open(runtime.cache_folder() / pin.file) as archive:
        files = ((member.name, archive.extractfile(member)) for member in archive)
        return {name.removeprefix("package/"): file.read() for name, file in files if file}


def _script_files(pyodide: Mapping[str, bytes]) -> Iterator[tuple[str, bytes]]:
    """Yield the page's files.  Modules end in .js, as some hosts don't know the type of .mjs."""
    xterm = read_npm_package(runtime.XTERM)
    fit = read_npm_package(runtime.FIT_ADDON)
    yield from ((name, (STATIC_FOLDER / name).read_bytes()) for name in SCRIPTS)
    yield "xterm.css", xterm["css/xterm.css"]
    yield "xterm-LICENSE.txt", xterm["LICENSE"]
    for name, module in (
        ("xterm.js", xterm["lib/xterm.mjs"]),
        ("xterm-fit.js", fit["lib/addon-fit.mjs"]),
        ("pyodide.js", pyodide["pyodide.mjs"]),
        ("pyodide-asm.js", pyodide["pyodide.asm.mjs"]),
    ):
        yield name, re.sub(rb"//# sourceMappingURL=\S+\s*\Z", b"", module)


def _python_files(shared: SharedFiles) -> Iterator[tuple[str, bytes]]:
    """Yield the libraries, the playground and the lecturer's files, by their paths in Pyodide."""
    for pin in runtime.WHEELS:
        with zipfile.ZipFile(runtime.cache_folder() / pin.file) as wheel:
            for name in wheel.namelist():
                if not name.endswith(("/", ".pyi", "/RECORD")) and not UNUSED_FILES.match(name):
                    yield f"{PACKAGES}/{name}", wheel.read(name)
    for package in ("playground", "protocols", "scenarios"):
        for path in (ROOT / package).rglob("*"):
            if path.suffix in (".py", ".toml", ".tcss", ".txt") and path.is_file():
                yield f"{PACKAGES}/{path.relative_to(ROOT).as_posix()}", read_without_notes(path)
    for name in shared.files:
        yield f"{FILES_FOLDER}/{name}", shared.read(name)
    yield f"{FILES_FOLDER}/.keep", b""
    yield MANIFEST, json.dumps({"listed": shared.listed, "files": [*shared.files]}).encode()


def _rehearse(
    node: str, pyodide: Mapping[str, bytes], files: Mapping[str, bytes], say: Callable[[str], None]
) -> tuple[dict[str, bytes], bytes]:
    """Run the app under Pyodide in Node.js, and return its bytecode and its picture."""
    with TemporaryDirectory() as temporary:
        engine, source, out = (Path(temporary, name) for name in ("pyodide", "source", "out"))
        write_all(engine, pyodide)
        write_all(source, files)
        out.mkdir()
        command = [node, *map(str, (Path(__file__).with_name("rehearse.mjs"), engine, source, out))]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
        if done.returncode:
            errors = done.stderr.decode(errors="replace").strip()
            if os.environ.get("PLAYGROUND_TRACEBACK"):
                say(errors)
            last_line = errors.rpartition("\n")[2]
            reason = last_line[:MAX_REASON_LENGTH] or f"status {done.returncode}"
            raise BadInput(f"the app does not run under Node.js (20 or newer is needed): {reason}")
        if problem := (out / "problem.txt").read_text(encoding="utf-8"):
            raise BadInput(problem)
        root = out / "bytecode"
        compiled = root.rglob("*.pyc")
        bytecode = {f"/{path.relative_to(root).as_posix()}": path.read_bytes() for path in compiled}
        return bytecode, (out / "picture.svg").read_bytes()


def _write(folder: Path, assets: Mapping[str, bytes], pyodide: object) -> None:
    """Replace an earlier site.  It keeps working until the new page is in place."""
    _check(folder)  # again, since building takes a while
    name = _name_assets(assets)
    sizes = {file: len(assets[file]) for file in ("python.bin", "files.bin")}
    page = Template((STATIC_FOLDER / "site.html").read_text(encoding="utf-8"))
    settings = json.dumps({"sizes": sizes, "pyodide": pyodide})
    # Only the replaced page's assets are ours to delete, unless a copy of it still needs them.
    replaced = set(ASSETS_PATTERN.findall(try_read_text(folder / "index.html")))
    files = {f"{name}/{file}": content for file, content in assets.items()}
    for file, content in files.items():
        path = folder / file
        if has_content(path) and _unify(path.read_bytes()) != _unify(content):
            raise BadInput(f"{path} was edited after the playground wrote it; {REMEDY}")
    index = SIGNATURE.sign(page.substitute(assets=name, settings=settings)).encode()
    write_folder(folder, files | {"index.html": index})
    pages = map(try_read_text, folder.glob("*.html"))
    needed = {name for text in pages for name in ASSETS_PATTERN.findall(text)}
    for old in replaced - needed:
        with suppress(OSError):
            found = {path.name: path.read_bytes() for path in (folder / old).iterdir()}
            if _name_assets(found) == old:  # the user has neither edited nor added a file
                shutil.rmtree(folder / old)


def _name_assets(assets: Mapping[str, bytes]) -> str:
    content = b"".join(name.encode() + _unify(assets[name]) for name in sorted(assets))
    return f"assets-{compute_checksum(content)[:12]}"


def _unify(content: bytes) -> bytes:
    """Undo Git's conversion of line endings, which is no edit."""
    return content.replace(b"\r\n", b"\n")


def write_all(folder: Path, files: Mapping[str, bytes]) -> None:
    for name, content in files.items():
        path = folder / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
