"""Records the protocols' names, labels and defaults, and their roles' members, at each release.

`python -m tests.releases NAME FOLDER` adds the release that is checked out in FOLDER. The roles'
record tells which names a user's subclass may have by coincidence; tests compare all records with
today's protocols.
"""

import ast
import inspect
import json
import os
import subprocess
import sys
import tomllib
from dataclasses import fields
from importlib import import_module
from pathlib import Path

import tomli_w

import protocols
from playground import protocol
from playground.catalog import catalog
from playground.protocol import Property, Role
from playground.session.session import Session
from playground.session.simulate import workload

ROOT = Path(__file__).parents[1]
MEMBERS = ROOT / "playground/protocol/aliases/members.toml"
NAMES = ROOT / "tests/protocol/released_names.toml"
LABELS = ROOT / "tests/protocol/released_labels.txt"
DEFAULTS = ROOT / "tests/compatibility/released_defaults.toml"
HEAD = "# Written by `python -m tests.releases`. docs/releasing.md lists the releases.\n"


def list_modules(package=protocols):
    root = Path(protocols.__path__[0]).parent
    paths = sorted(path.relative_to(root) for path in Path(package.__path__[0]).rglob("*.py"))
    return [".".join(path.with_suffix("").parts) for path in paths if path.stem != "__init__"]


def list_names(module):
    return {name for name in vars(import_module(module)) if not name.startswith("__")}


def is_private(name, value):
    """Check for an underscore before a name, or before the file that defines a function."""
    return name.startswith("_") or (inspect.isfunction(value) and "._" in value.__module__)


def list_public_names(module):
    """Return a file's public names: its own, and those that it imports from other protocols."""
    imported = set()
    for node in ast.parse(inspect.getsource(import_module(module))).body:
        is_outside = isinstance(node, ast.ImportFrom) and not node.module.startswith("protocols")
        if is_outside or isinstance(node, ast.Import):
            imported |= {alias.asname or alias.name.partition(".")[0] for alias in node.names}
    values = vars(import_module(module))
    return {name for name in values.keys() - imported if not is_private(name, values[name])}


def describe_defaults(name):
    """Return what a stored run gets if it states no set-up."""
    session = Session(catalog.load(name), {})
    return {"nodes": " ".join(session.world.rules.pids), "workload": workload(session)}


def list_roles():
    """Return the included roles by each name under which they can be imported."""
    return {
        f"{module}.{name}": role
        for module in (*list_modules(protocol), *list_modules())
        for name, role in vars(import_module(module)).items()
        if isinstance(role, type) and issubclass(role, Role)
    }


def list_members(role):
    """Return a role's members, except for the engine's private ones and tables."""
    names = {*dir(role), *(field.name for field in fields(role))} - {*dir(Role)}
    methods = {name for name in dir(Role) if callable(getattr(Role, name)) and name[0] != "_"}
    return {name for name in names if not name.startswith("__")} | methods


def list_labels():
    """Return "MODULE VARIABLE LABEL" for each property of the vocabulary and the protocols."""
    return [
        f"{module} {name} {value.label}"
        for module in (*list_modules(protocol), *list_modules())
        for name, value in vars(import_module(module)).items()
        if isinstance(value, Property) and value.label
    ]


def describe():
    roles = {name: sorted(list_members(role)) for name, role in list_roles().items()}
    names = {module: sorted(list_public_names(module)) for module in list_modules()}
    defaults = {name: describe_defaults(name) for name in catalog.names()}
    return roles, names, list_labels(), defaults


def format_key(release):
    """Quote a version, because TOML would read a bare 0.4.0 as three nested keys."""
    return f'"{release}"' if "." in release else release


def add_roles(release, released):
    """Add to each role the members that neither an earlier release nor a base accounts for."""
    record = tomllib.loads(MEMBERS.read_text("utf-8"))
    releases = record.pop("releases")
    if release in releases:
        sys.exit(f"{release} is recorded already; to record it again, restore the records first")
    releases.append(release)
    today = list_roles()
    members = {today.get(name): set(names) for name, names in released.items()}
    for role in sorted(members.keys() - {None}, key=lambda role: len(role.__mro__)):
        entries = [record.get(base.__module__, {}).get(base.__name__, {}) for base in role.__mro__]
        known = {name for entry in entries for names in entry.values() for name in names.split()}
        entry = record.setdefault(role.__module__, {}).setdefault(role.__name__, {})
        if (gained := members[role] - known) or not entry:
            entry[release] = " ".join(sorted(gained))
    lines = [f"releases = {json.dumps(releases)}"]
    for module, roles in sorted(record.items()):
        lines.append(f'["{module}"]')
        for name, entry in sorted(roles.items()):
            gains = ", ".join(f'{format_key(at)} = "{names}"' for at, names in entry.items())
            lines.append(f"{name} = {{ {gains} }}")
    MEMBERS.write_text(HEAD + "\n".join(lines) + "\n", "utf-8")


def add_names(released):
    record = tomllib.loads(NAMES.read_text("utf-8"))
    for module, names in released.items():
        record[module] = " ".join(sorted({*names, *record.get(module, "").split()}))
    lines = [f'"{module}" = "{names}"\n' for module, names in sorted(record.items())]
    NAMES.write_text(HEAD + "".join(lines), "utf-8")


def read_labels():
    return LABELS.read_text("utf-8").removeprefix(HEAD).splitlines()


def add_labels(released):
    lines = sorted({*read_labels(), *released})
    LABELS.write_text(HEAD + "\n".join(lines) + "\n", "utf-8")


def read_defaults():
    return tomllib.loads(DEFAULTS.read_text("utf-8"))


def add_defaults(released):
    DEFAULTS.write_text(HEAD + tomli_w.dumps(released | read_defaults()), "utf-8")


def main(release, folder):
    environment = os.environ | {"PYTHONPATH": str(Path(folder).resolve())}
    command = [sys.executable, "-B", "-P", __file__]
    output = subprocess.run(command, env=environment, stdout=subprocess.PIPE, check=True).stdout
    roles, names, labels, defaults = json.loads(output)
    add_roles(release, roles)
    add_names(names)
    add_labels(labels)
    add_defaults(defaults)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        main(*sys.argv[1:])
    else:  # with the release's packages
        json.dump(describe(), sys.stdout)
