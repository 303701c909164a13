"""A run that changes anything but fields gets a remark, which names the variable and its line."""

import pytest

from playground.catalog.protocol_index import bundled_files
from playground.checking.audit import contents
from playground.session.session import Session
from playground.testing import load, search
from tests.checking.audit.doorman import list_remarks, open_doorman, read_line, write_doorman
from tests.sweeps import sweep

# Each is the value of a global, and a statement that changes it.
OBJECTS = [
    ("None", "global BOOK; BOOK = src"),
    ("{}", "BOOK[src] = 1"),
    ("({'names': [[]]},)", "BOOK[0]['names'][0].append(src)"),
    ("set()", "BOOK.add(src)"),
    ("collections.deque()", "BOOK.append(src)"),
    ("collections.ChainMap()", "BOOK[src] = 1"),
    ("bytearray(1)", "BOOK[0] = 1"),
    ("array.array('i')", "BOOK.append(1)"),
    ("io.StringIO()", "BOOK.write(src)"),
    ("itertools.count()", "next(BOOK)"),
    ("iter(range(999))", "next(BOOK)"),
    ("(n for n in range(999))", "next(BOOK)"),
    ("types.SimpleNamespace()", "BOOK.name = src"),
    ("threading.local()", "BOOK.name = src"),
    ("queue.Queue()", "BOOK.put(src)"),
    ("[].append", "BOOK(src)"),
    ("lambda names=[]: names", "BOOK().append(src)"),
    ("(lambda names: lambda: names)([])", "BOOK().append(src)"),
    ("lambda: None", "BOOK.name = src"),
    ("type('Page', (), {'__slots__': ['name']})()", "BOOK.name = src"),
    ("cache(lambda pid: [])", "BOOK(self.pid).append(src)"),
    ("lru_cache(typed=True)(lambda pid, page: {})", "BOOK(self.pid, page=1)[src] = 1"),
    ("sqlite3.connect(':memory:')", "BOOK.execute('select 1')"),
]
IMPORTS = "import array, collections, io, itertools, queue, sqlite3, threading, types\n"


@pytest.mark.parametrize(("value", "change"), OBJECTS)
def test_a_global_is_watched_whatever_its_type(tmp_path, value, change):
    session = open_doorman(tmp_path, f"{IMPORTS}BOOK = {value}", change)
    [remark] = list_remarks(session)
    assert "BOOK" in remark.problem and read_line(remark).startswith("BOOK = ")
    getattr(session.protocol.module.BOOK, "close", list)()


BOX = "class Box:\n    def __repr__(self): return 'Box'"


@pytest.mark.parametrize(
    ("code", "problem", "line"),
    [
        ({"members": "book = []", "handler": "self.book.append(1)"}, "Doorman.book", "book = []"),
        ({"handler": "Knock.last = src"}, "Knock.last", "class Knock(Message): pass"),
        ({"top": "BOOK = []", "members": "def recover(self): BOOK.append(1)"}, "BOOK", "BOOK = []"),
        (
            {"top": BOX, "members": "box: Box = Box()", "handler": "self.box.name = src"},
            "a value in Doorman.box changed in place",
            "box: Box = Box()",
        ),
        (
            {
                "top": BOX,
                "members": "box: Box | None = None",
                "handler": "self.box = self.box or Box()\nself.box.name = src",
            },
            "a value in Doorman.box changed in place",
            "box: Box | None = None",
        ),
        (
            {"members": "@cached_property\ndef first(self): return self.admitted"}
            | {"handler": "self.first"},
            "Doorman.first has cached a result that differs",
            "def first(self): return self.admitted",
        ),
    ],
)
def test_classes_and_the_objects_in_fields_are_watched(tmp_path, code, problem, line):
    [remark] = list_remarks(open_doorman(tmp_path, **code))
    assert remark.problem.startswith(problem) and read_line(remark) == line


def test_a_variable_of_a_library_is_watched_if_the_code_names_it(tmp_path, monkeypatch):
    monkeypatch.setenv("DOORMAN", "")
    [remark] = list_remarks(open_doorman(tmp_path, "import os", "os.environ['DOORMAN'] = src"))
    assert remark.problem.startswith("os.environ changed")


def test_a_file_that_no_variable_holds_is_noticed(tmp_path):
    top = "from pathlib import Path\nBOOK = Path(__file__).with_name('book')"
    handler = "if BOOK.exists(): BOOK.read_bytes()\nBOOK.write_bytes(b'x')"
    [remark] = list_remarks(open_doorman(tmp_path, top, handler))
    assert remark.problem.startswith("Doorman.answer uses a file") and "read_" in read_line(remark)


HOSTILE = """
class Touchy(list):
    def __iter__(self): raise SystemExit
    def __eq__(self, other): raise SystemExit
    def __repr__(self): raise SystemExit
    def __reduce__(self): raise SystemExit
    def __getattr__(self, name): raise SystemExit
ODD = [Touchy(), float("nan")]
ODD.append(ODD)
for _ in range(3000): ODD = (ODD, ODD)
"""


@pytest.mark.parametrize(
    "code",
    [
        ("import logging\nOUT = logging.StreamHandler()", "OUT.flush()"),
        ("import logging\nLOG = logging.getLogger('doorman')", "LOG.debug(src); LOG.warning(src)"),
        ("from sys import stderr", "print(src, file=stderr); stderr.flush()"),
        ("@cache\ndef spell(pid): return [*pid]", "spell(src)"),
        ("", "self.size", "@cached_property\ndef size(self): return len(self.pid)"),
        ("import pathlib\nHOME = pathlib.Path('a', 'b')", "hash(HOME); str(HOME)"),
        ("import enum\nDoor = enum.Flag('Door', 'OPEN LIT')", "~(Door.OPEN | Door.LIT)"),
        ("import functools\nshow = functools.singledispatch(lambda x: x)", "show(src)"),
        ("import threading\nLOCK = threading.Lock()", "with LOCK: import colorsys"),
        ("NAMES = ['a']", "global NAMES; NAMES = ['a']"),
        (HOSTILE, "ODD"),
    ],
    ids=lambda code: code[1],
)
def test_code_without_hidden_state_gets_no_remark(tmp_path, code):
    assert list_remarks(open_doorman(tmp_path, *code)) == []


def test_only_a_part_of_a_huge_table_is_read():
    assert contents.read_contents({n: [n] for n in range(50_000)}).size == contents.MAX_PARTS


@pytest.mark.filterwarnings("ignore:.*changed while the protocol ran")
def test_a_second_search_repeats_the_remark_although_nothing_changes_any_more(tmp_path):
    (tmp_path / "guest_book.py").write_text("names = set()", encoding="utf-8")
    path = write_doorman(tmp_path, "from guest_book import names", "names.add(src)")
    first = search(load(path)).remarks
    assert [read_line(remark) for remark in first] == ["names = set()"]
    assert search(load(path)).remarks == first


def test_a_constant_that_a_test_patches_before_the_search_gets_no_remark(tmp_path, monkeypatch):
    protocol = load(write_doorman(tmp_path, "LIMIT = 1", "LIMIT"))
    assert search(protocol).remarks == ()
    monkeypatch.setattr(protocol.module, "LIMIT", 2)
    assert search(protocol).remarks == ()


def test_a_remark_is_also_a_warning(tmp_path):
    with pytest.warns(UserWarning, match="BOOK changed while the protocol ran"):
        search(load(write_doorman(tmp_path, "BOOK = set()", "BOOK.add(src)")))


@pytest.mark.parametrize("name", sweep(bundled_files()))
def test_no_bundled_protocol_gets_a_remark(name):
    assert list_remarks(Session(load(name))) == []
