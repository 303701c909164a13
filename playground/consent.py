"""Which Python files this process may run, and which programs it may start.

A scenario, comparison, course or journal can name either, and either can do anything.  So a
command runs only those that its user has named or agreed to, in this process or an earlier one.

Only the command line sets a policy.  Calls from Python and child processes have the default one:
they run the Python files that their caller gives them, and only the programs that they `allow`.
"""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from playground.files.encodings import try_read_text
from playground.folders import data_folder
from playground.shell import quote
from playground.text.errors import BadInput, Place

FLAG = "--allow-programs"

TRUST_VARIABLE = "PLAYGROUND_TRUST"
"""The environment variable with the folders below which Python files may run."""

RECORD_NAME = "trusted.txt"
"""The file in the data folder with a line for each consent.  A line is a JSON string, so that a
name with a line break cannot add another.
"""


class ConsentRequest(NamedTuple):
    """What the user is asked to allow, such as "start the program x", and its key in the record."""

    action: str
    key: str


class NotAllowed(BadInput):
    """A file names code that must not run.  There is a `request` if the user could agree to it."""

    def __init__(
        self, sentence: str, place: Place | None = None, request: ConsentRequest | None = None
    ) -> None:
        super().__init__(sentence, place)
        self.request = request

    def at(self, place: Place) -> BadInput:
        return self if self.place else NotAllowed(self.sentence, place, self.request)


@dataclass
class _Policy:
    everything: bool  # nothing needs consent
    ban: str  # why only programs from `allow` start, or ""
    ask: Callable[[ConsentRequest], bool] | None = None  # None if the user cannot agree
    named: Collection[str] = ()  # the keys of the Python files on the command line
    allowed: set[str] = field(default_factory=set)


_policies = [_Policy(everything=True, ban="programs cannot be started from here")]


@contextmanager
def set_policy(
    everything: bool = False,
    ask: Callable[[ConsentRequest], bool] | None = None,
    ban: str = "",
    named: Iterable[Path] = (),
) -> Iterator[None]:
    """Replace the policy within this block.  Without arguments, only the record allows anything.

    A file that is `named` is remembered once it is loaded, since an argument may also be an output.
    """
    _policies.append(_Policy(everything, ban, ask, {*map(_identify_file, named)}))
    try:
        yield
    finally:
        _policies.pop()


def stop_asking() -> None:
    """Refuse instead of asking, because the terminal is in use.  The screen asks by itself."""
    if _policies[-1].ask is not None:
        _policies[-1].ask = lambda _: False


def _identify_file(path: Path) -> str:
    """A link to a trusted file is another file, since the `_wrong.py` beside the link runs too."""
    return shlex.quote(str(Path(os.path.realpath(path.parent), path.name)))


def _make_program_request(path: Path, arguments: Sequence[str]) -> ConsentRequest:
    """Consent covers a whole command line, because arguments can make a shell do anything.  It
    also covers the working directory, where the files lie that they may name.
    """
    command = shlex.join([str(path.resolve()), *arguments])
    key = f"cd {shlex.quote(str(Path.cwd()))}; {command}" if arguments else command
    return ConsentRequest(f"start the program {command}", key)


def _is_remembered(key: str) -> bool:
    return json.dumps(key) in try_read_text(data_folder() / RECORD_NAME).splitlines()


def remember(key: str) -> None:
    """Allow something from now on.  If the record can't be written, that holds for this process."""
    _policies[-1].allowed.add(key)
    if not _is_remembered(key):
        with suppress(OSError):
            data_folder().mkdir(parents=True, exist_ok=True)
            with (data_folder() / RECORD_NAME).open("a", encoding="utf-8") as record:
                record.write(f"{json.dumps(key)}\n")


def allow(path: Path, arguments: Sequence[str] = ()) -> None:
    """Allow a program in this process."""
    _policies[-1].allowed.add(_make_program_request(path, arguments).key)


def trust(path: Path, arguments: Sequence[str] = ()) -> None:
    """Remember a program or Python file that the user has named or created."""
    remember(_make_program_request(path, arguments).key)


def extend(source: Path, imported: Iterable[Path]) -> None:
    """Trust the Python files that a running one imports, for as long as that one is trusted."""
    policy = _policies[-1]
    if policy.everything:
        return
    for key in {*map(_identify_file, imported)} - policy.allowed:
        policy.allowed.add(key)
        if _is_remembered(_identify_file(source)):
            remember(key)


def require(path: Path, arguments: Sequence[str] = ()) -> None:
    """Raise NotAllowed unless the user has agreed to a program, or agrees now."""
    policy = _policies[-1]
    request = _make_program_request(path, arguments)
    if policy.ban and request.key not in policy.allowed:
        raise NotAllowed(f"refusing to {request.action}; {policy.ban}")
    _obtain(request, f"add {FLAG}")


def require_file(path: Path) -> None:
    """Raise NotAllowed unless the user has named a Python file or agreed to it, or agrees now."""
    key = _identify_file(path)
    if key in _policies[-1].named:
        remember(key)
    folder = path.parent.resolve()
    trusted = filter(None, os.environ.get(TRUST_VARIABLE, "").split(os.pathsep))
    if not any(folder.is_relative_to(os.path.realpath(each)) for each in trusted):
        remedies = (
            f"name it once (playground explain {quote(path)}), add {FLAG}, "
            f"or list its folder in {TRUST_VARIABLE}"
        )
        _obtain(ConsentRequest(f"run the Python file {folder / path.name}", key), remedies)


def _obtain(request: ConsentRequest, remedies: str) -> None:
    policy = _policies[-1]
    if policy.everything or request.key in policy.allowed or _is_remembered(request.key):
        return
    if policy.ask is None or not policy.ask(request):
        sentence = f"refusing to {request.action}; if you trust it, {remedies}"
        raise NotAllowed(sentence, request=request if policy.ask else None)
    remember(request.key)
