"""What a release let users' files import, call or override is still there."""

import tomllib
from importlib import import_module
from inspect import getattr_static

import pytest

from playground.protocol.aliases import history
from playground.protocol.aliases.linking import _Alias
from playground.text.property_names import find_property
from tests import releases


def list_recorded_roles():
    releases.list_roles()  # a base gets its former names from the file that declares them
    names = (name.rpartition(".") for name in history.load_record())
    return [getattr(import_module(module), role) for module, _, role in names]


def test_no_released_role_has_lost_a_member():
    lost = {
        role: names
        for role in list_recorded_roles()
        if (names := history.list_members(role).keys() - releases.list_members(role))
    }
    assert not lost, "released members are never renamed or removed"


def test_the_new_members_of_released_roles_begin_with_an_underscore():
    gained = [
        (role, name)
        for role in list_recorded_roles()
        for name in releases.list_members(role) - history.list_members(role).keys()
        if not name.startswith("_") and not isinstance(getattr_static(role, name, None), _Alias)
    ]
    assert not gained, "users' subclasses may have these names"


def test_every_recorded_name_of_a_released_protocol_file_can_still_be_imported():
    released = tomllib.loads(releases.NAMES.read_text("utf-8"))
    lost = {
        module: missing
        for module, names in released.items()
        if (missing := set(names.split()) - releases.list_names(module))
    }
    assert len(released) > 200 and not lost, "keep an unused import as `import name as name`"


def test_a_release_records_only_public_names(tmp_path, monkeypatch):
    (tmp_path / "released_file.py").write_text(
        "import os.path\n"
        "from itertools import chain as joined\n"
        "from playground.protocol import Role\n"
        "from protocols.consensus.paxos import Acceptor\n"
        "from protocols.detectors._display import describe_number\n"
        "class Node(Role): pass\n"
        "def setup(): pass\n"
        "def _helper(): pass\n",
        "utf-8",
    )
    monkeypatch.syspath_prepend(tmp_path)
    assert releases.list_public_names("released_file") == {"Acceptor", "Node", "setup"}


@pytest.mark.parametrize(
    "name",
    [
        "consistency.history.Outcome",
        "consistency.orders.Budget",
        "consistency.frontier.Stage",
        "consistency.frontier.Node",
        "roles.Path",
    ],
)
def test_a_released_name_outside_the_vocabulary_still_imports(name):
    module, _, member = name.rpartition(".")
    assert hasattr(import_module(f"playground.protocol.{module}"), member)


def test_every_released_label_still_selects_its_property():
    for line in releases.read_labels():
        module, variable, label = line.split(maxsplit=2)
        today = getattr(import_module(module), variable)
        assert find_property([today], label), f"add to FORMER_LABELS: {line}"
