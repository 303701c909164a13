"""Says how to install an optional extra that is missing.

The advice names the extra's own requirements and the running interpreter. It never names the
playground, which is on no index, or its folder, which the user may not have.
"""

import shutil
import sys
from importlib.util import find_spec

from playground.shell import chain_commands

REQUIREMENTS = {
    "cluster": {"distributed": "distributed>=2027.1"},
    "go": {"wasmtime": "wasmtime>=51"},
    "pptx": {"pptx": "python-pptx>=1.0.2,<2"},
    "web": {"aiohttp": "aiohttp>=3.14", "textual_serve": "textual-serve==1.1.3"},
}
"""The requirements of each extra that a command may need, by the module that each provides.

A test compares them with pyproject.toml. The installed metadata has no names of modules, and in a
checkout it may be outdated or missing.
"""


def describe_missing_extra(extra: str, needed_by: str) -> str:
    """Return the error message for an extra that is not installed, or "" if it is."""
    requirements = REQUIREMENTS[extra]
    if all(map(find_spec, requirements)):
        return ""
    command = _suggest_install([*requirements.values()])
    return f"{needed_by} needs the extra {extra!r}; install it with: {command}"


def suggest_installing_pip() -> str:
    return chain_commands(_make_ensurepip_command())


def _suggest_install(requirements: list[str]) -> str:
    """Return a command line that installs packages for this interpreter, from any folder."""
    # Without -P, a user's `types.py` in the working directory would replace Python's.
    with_pip = [sys.executable, "-P", "-m", "pip", "install", *requirements]
    if find_spec("pip"):
        return chain_commands(with_pip)
    if shutil.which("uv"):  # uv and pipx may make environments without pip
        return chain_commands(["uv", "pip", "install", "--python", sys.executable, *requirements])
    return chain_commands(_make_ensurepip_command(), with_pip)


def _make_ensurepip_command() -> list[str]:
    return [sys.executable, "-I", "-m", "ensurepip"]  # it passes -I on to its child, but not -P
