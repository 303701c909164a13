"""What a user's file defines is in force, or gets a remark at its line."""

from textwrap import indent

import pytest

from playground.catalog import catalog
from playground.catalog.mistakes import find_mistakes, list_mistakes
from tests.sweeps import sweep

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")

HEAD = '''"""Bell: a node counts its rings."""
import functools
from playground.protocol import *
from playground.protocol.results import each_result

class Ring(Input): pass
class Mute(Input): pass

def setup(): return [Bell("b")]
def model(nodes): return Model()
def workload(nodes): return [("b", Ring())]

class Bell(Role):
    rings: int = 0

    @upon(Ring)
    def ring(self): self.rings += 1
'''
CHECK = "def quiet(system): return system.all(Bell)[0].rings < 2\n"
QUIET = "@always()\n" + CHECK
HERE_QUIET = "@always()  # here\n" + CHECK
FACTORY = "def make():\n" + indent(QUIET, "    ") + "    return quiet\n"
MUTE = "@upon(Mute)\ndef mute(self): self.rings = 0  # here\n"


@pytest.fixture
def remark_on(tmp_path):
    def load(more, **neighbours):
        for name, text in {"bell": HEAD + more, **neighbours}.items():
            (tmp_path / f"{name}.py").write_text(text)
        return list_mistakes(catalog.load(str(tmp_path / "bell.py")))

    return load


@pytest.mark.parametrize(
    ("more", "problem"),
    [
        (CHECK + "ALL = [always()(quiet)]  # here\n", "quiet is never checked"),
        (indent(HERE_QUIET, "    "), "quiet is never checked"),
        ("for n in (1, 2):\n" + indent(HERE_QUIET, "    "), "same name"),
        (HERE_QUIET + QUIET, "same name"),
        (HERE_QUIET + "quiet = None\n", "no global variable holds it"),
        ("@functools.cache\n" + HERE_QUIET, "no global variable holds it"),
        ("monotone(Bell, 'rings')  # here\n", "rings_monotone is never checked"),
        (FACTORY + "one = make()  # here\ntwo = make()\n", "one is never checked"),
        ("a = always()(lambda s: True)  # here\nb = always()(lambda s: True)\n", "a is never"),
        ("def demo():\n    @always()\n    def quiet(s): ...  # here\n", "quiet is never checked"),
        ("def quiet(system): ...  # here\n", "nothing uses quiet"),
        ("    def on_recover(self): self.on_recover()  # here\n", "nothing uses Bell.on_recover"),
        ("def recover(self): ...  # here\n", "nothing uses recover"),
        (MUTE, "mute is declared with @upon"),
        ("class Muting:\n" + indent(MUTE, "    "), "Muting.mute is declared with @upon"),
        (indent("@staticmethod\n" + MUTE, "    "), "Bell.mute is declared with @upon"),
        ("    @upon(Mute)\n    def ring(self): ...  # here\n", "replaces the handler"),
        ("    def start(self): ...\n    def start(self): ...  # here\n", "replaces the function"),
    ],
)
def test_a_definition_that_is_not_in_force_gets_a_remark(remark_on, more, problem):
    [remark] = remark_on(more)
    assert problem in remark.problem
    assert (HEAD + more).splitlines()[remark.line - 1].endswith("# here")


@pytest.mark.parametrize(
    "more",
    [
        QUIET + "quiet = quiet.known_as('B1').as_lemma()\n",
        QUIET + "del quiet\n",
        QUIET + "@always()\ndef quiet(system, old=quiet): return old(system)\n",
        FACTORY + "quiet = make()\n",
        FACTORY + "MODES = {'a': make(), 'b': make()}\nchosen = MODES['a']\n",
        FACTORY + "PARTS = [make()]\n@always()\ndef whole(s): return all(p(s) for p in PARTS)\n",
        FACTORY + "EXTRA = [make()]  # unused\n",
        FACTORY + "rule = monotone(Bell, 'rings').assuming_majorities(make())\n",
        "if False:\n" + indent(QUIET, "    "),
        "@each_result(Bell, Output)\ndef right(bell, output): return True\n",
        "def forgeries(nodes): ...\ndef demo(): ...\ndef test_bell(): ...\n",
        "def spare(): ...  # unused\n",
        "    def recover(self): ...\n    def __len__(self): return 1\n",
        "    def start(self): getattr(self, 'on_' + self.pid)()\n    def on_b(self): ...\n",
        "    @property\n    def n(self): return 1\n    @n.setter\n    def n(self, n): ...\n",
        "class Loud(Bell):\n    def ring(self): self.rings += 2\n",
        "class Muting:\n" + indent(MUTE, "    ") + "class Both(Muting, Bell): pass\n",
        "TABLE = []\n@TABLE.append\ndef entry(): ...\n",
    ],
)
def test_what_is_in_force_or_left_out_on_purpose_gets_no_remark(remark_on, more):
    assert remark_on(more) == []


def test_a_function_is_used_if_a_file_that_imports_the_protocol_names_it(remark_on):
    assert remark_on("def spare(): ...\n", other="spare = 1") != []
    assert remark_on("def spare(): ...\n", test_bell="from bell import spare") == []


@pytest.mark.parametrize(
    ("more", "count"),
    [("import rules\n", 2), ("from rules import one\n", 0), ("from rules import Note\n", 0)],
)
def test_the_properties_of_a_sibling_are_lost_only_if_nothing_is_selected(remark_on, more, count):
    rules = (
        "from playground.protocol import *\nclass Note(Message): pass\n"
        "@always()\ndef one(s): return True\n@always()\ndef two(s): return True\n"
    )
    remarks = remark_on(more, rules=rules)
    assert [each.file.endswith("rules.py") for each in remarks] == [True] * count


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_no_copy_of_a_bundled_protocol_would_get_a_remark(name):
    assert list(find_mistakes(catalog.load(name))) == []
