"""Which Python files this process may run, and which programs it may start.

A scenario, comparison, course or journal can name either, and either can do anything.  So a
command runs only those that its user has named or agreed to, in this process or an earlier one.
Consent to a protocol's file covers the siblings that it has at that moment, and no later ones.

Only the command line sets a policy.  Calls from Python and child processes have the default one:
they run the Python files that their caller gives them, and only the programs that they `allow`.
The screen's search process is started long after its files were loaded, so it gets a copy instead.
"""

import json
import os
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from playground.files.encodings import try_read_text
from playground.files.siblings import list_siblings
from playground.folders import data_folder
from playground.shell import quote
from playground.text.english import join_words
from playground.text.errors import BadInput, Place

FLAG = "--allow-programs"

TRUST_VARIABLE = "PLAYGROUND_TRUST"
"""The environment variable with the folders below which Python files may run."""

RECORD_NAME = "trusted.txt"
"""The file in the data folder with a line for each consent.  A line is a JSON string, so that a
name with a line break cannot add another.
"""


class ConsentRequest(NamedTuple):
    """What the user is asked to allow, such as "start the program x", and its key in the record.

    `siblings` are the keys of the further files that an agreement covers.
    """

    action: str
    key: str
    siblings: tuple[str, ...] = ()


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
class ConsentPolicy:
    everything: bool  # nothing needs consent
    ban: str  # why only programs from `allow` start, or ""
    ask: Callable[[ConsentRequest], bool] | None = None  # None if the user cannot agree
    named: Mapping[str, ConsentRequest] = field(default_factory=dict)  # on the command line
    has_workers: bool = True  # other processes may load a protocol, and run its siblings
    allowed: set[str] = field(default_factory=set)


_policies = [ConsentPolicy(everything=True, ban="programs cannot be started from here")]


def set_policy(
    everything: bool = False,
    ask: Callable[[ConsentRequest], bool] | None = None,
    ban: str = "",
    named: Iterable[Path] = (),
    has_workers: bool = True,
) -> AbstractContextManager[None]:
    """Replace the policy within this block.  Without arguments, only the record allows anything.

    A file that is `named` is remembered once it is loaded, since an argument may also be an output.
    """
    requests = {request.key: request for request in map(_make_file_request, named)}
    return use_policy(ConsentPolicy(everything, ban, ask, requests, has_workers))


def copy_policy() -> ConsentPolicy:
    """Return the policy for a child process, which cannot ask."""
    return replace(_policies[-1], ask=None, allowed={*_policies[-1].allowed})


@contextmanager
def use_policy(policy: ConsentPolicy) -> Iterator[None]:
    _policies.append(policy)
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


def _make_file_request(path: Path) -> ConsentRequest:
    action = f"run the Python file {Path(os.path.realpath(path.parent), path.name)}"
    if siblings := list_siblings(path):
        action += f" and, beside it, {join_words([each.name for each in siblings])}"
    return ConsentRequest(action, _identify_file(path), tuple(map(_identify_file, siblings)))


def _make_program_request(path: Path, arguments: Sequence[str]) -> ConsentRequest:
    """Consent covers a whole command line, because arguments can make a shell do anything.  It
    also covers the working directory, where the files lie that they may name.
    """
    command = shlex.join([str(path.resolve()), *arguments])
    key = f"cd {shlex.quote(str(Path.cwd()))}; {command}" if arguments else command
    return ConsentRequest(f"start the program {command}", key)


def _is_remembered(key: str) -> bool:
    lines = try_read_text(data_folder() / RECORD_NAME).splitlines()
    return json.dumps(key) in map(str.strip, lines)


def remember(request: ConsentRequest) -> None:
    """Allow something from now on.  If the record can't be written, that holds for this process."""
    for key in (request.key, *request.siblings):
        _policies[-1].allowed.add(key)
        if not _is_remembered(key):
            with suppress(OSError):
                _append_line(json.dumps(key), data_folder() / RECORD_NAME)


def _append_line(line: str, path: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    earlier = try_read_text(path)
    with path.open("a", encoding="utf-8") as file:
        if earlier and not earlier.endswith("\n"):  # as some editors leave it
            file.write("\n")
        file.write(f"{line}\n")


def allow(path: Path, arguments: Sequence[str] = ()) -> None:
    """Allow a program in this process."""
    _policies[-1].allowed.add(_make_program_request(path, arguments).key)


def trust(path: Path, arguments: Sequence[str] = ()) -> None:
    """Remember a program that the user has named or created."""
    remember(_make_program_request(path, arguments))


def trust_file(path: Path) -> None:
    """Remember a protocol's file that the user has named or created."""
    remember(_make_file_request(path))


def trust_file_once(path: Path) -> None:
    """Remember a protocol's file the first time. Later, raise NotAllowed for a new sibling."""
    if not _is_remembered(_identify_file(path)):
        trust_file(path)
    with use_policy(replace(_policies[-1], everything=False)):
        require_file(path)


def extend(source: Path, imported: Iterable[Path]) -> None:
    """Trust the Python files that a running one imports, for as long as that one is trusted."""
    policy = _policies[-1]
    if policy.everything:
        return
    for request in map(_make_file_request, imported):
        if _is_allowed(request.key):  # then a sibling that is not allowed has come later
            continue
        policy.allowed |= {request.key, *request.siblings}
        if _is_remembered(_identify_file(source)):
            remember(request)


def require(path: Path, arguments: Sequence[str] = ()) -> None:
    """Raise NotAllowed unless the user has agreed to a program, or agrees now."""
    policy = _policies[-1]
    request = _make_program_request(path, arguments)
    if policy.ban and request.key not in policy.allowed:
        raise NotAllowed(f"refusing to {request.action}; {policy.ban}")
    _obtain(request, f"add {FLAG}")


def require_file(path: Path) -> None:
    """Raise NotAllowed unless the user has named a Python file or agreed to it, or agrees now.

    A worker cannot ask, so if there may be any, this also holds for the siblings.
    """
    policy = _policies[-1]
    if request := policy.named.get(_identify_file(path)):
        remember(request)
    _obtain_file(path, f"name it once (playground explain {quote(path)}), add {FLAG}")
    if policy.has_workers:
        for sibling in list_siblings(path):
            require_sibling(sibling, path)


def require_sibling(path: Path, protocol: Path) -> None:
    """Raise NotAllowed unless the user has agreed to a protocol's sibling, or agrees now."""
    _obtain_file(path, f"run playground explain {quote(protocol)}")


def _obtain_file(path: Path, remedy: str) -> None:
    folder = path.parent.resolve()
    trusted = filter(None, os.environ.get(TRUST_VARIABLE, "").split(os.pathsep))
    if not any(folder.is_relative_to(os.path.realpath(each)) for each in trusted):
        remedies = f"{remedy}, or list its folder in {TRUST_VARIABLE}"
        _obtain(_make_file_request(path), remedies)


def _is_allowed(key: str) -> bool:
    policy = _policies[-1]
    return policy.everything or key in policy.allowed or _is_remembered(key)


def _obtain(request: ConsentRequest, remedies: str) -> None:
    policy = _policies[-1]
    if _is_allowed(request.key):
        return
    if policy.ask is None or not policy.ask(request):
        sentence = f"refusing to {request.action}; if you trust it, {remedies}"
        raise NotAllowed(sentence, request=request if policy.ask else None)
    remember(request)
