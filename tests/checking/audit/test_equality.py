"""Values that are equal although their contents differ get a remark."""

import pytest

from tests.checking.audit.doorman import list_remarks, open_doorman, read_line

KEEP = {"members": "note: object = None", "handler": "self.note = Note(src)"}
EQ = "def __eq__(self, other): return type(other) is type(self)"
HASH = "def __hash__(self): return 0"
IGNORED = "who: str = field(default='', compare=False)"


@pytest.mark.parametrize(
    ("code", "kind", "line"),
    [
        ({"top": f"class Note(Record):\n    who: str\n    {EQ}\n    {HASH}", **KEEP}, "Note", EQ),
        ({"top": f"@dataclass(frozen=True)\nclass Note:\n    {IGNORED}", **KEEP}, "Note", IGNORED),
        (
            {"top": "class Note(int):\n    def __new__(cls, who): return int.__new__(cls)\n"
             "    def __init__(self, who): self.who = who", **KEEP},
            "Note",
            "def __init__(self, who): self.who = who",
        ),
        (
            {"top": f"class Note(Message):\n    who: str\n    {EQ}\n    {HASH}",
             "members": "@upon(Note)\ndef read(self, src, who): pass",
             "handler": "self.send(Note(src), to=self.pid)"},
            "Note",
            EQ,
        ),
        ({"members": IGNORED, "handler": "self.who = src"}, "Doorman", IGNORED),
        ({"handler": "vars(self)['who'] = src"}, "Doorman", "class Doorman(Role):"),
    ],
)  # fmt: skip
def test_a_part_that_equality_ignores_is_named(tmp_path, code, kind, line):
    [remark] = list_remarks(open_doorman(tmp_path, **code))
    assert remark.problem.startswith(f"two values of {kind} are equal although their who differs")
    assert read_line(remark) == line


def test_named_tuples_of_two_classes_matter_only_in_one_field(tmp_path):
    top = "from collections import namedtuple\nA = namedtuple('A', 'n')\nB = namedtuple('B', 'n')"
    members = "x: object = None\ny: object = None"
    apart = "self.x = A(1); self.y = B(1)"
    assert list_remarks(open_doorman(tmp_path, top, apart, members)) == []
    together = "self.x = A(1) if src == 'a' else B(1)"
    [remark] = list_remarks(open_doorman(tmp_path, top, together, members))
    assert "values of the classes" in remark.problem


@pytest.mark.parametrize("body", ["return getattr(other, 'who', 0) == self.who", "return 1 / 0"])
def test_an_eq_that_confuses_nothing_gets_no_remark(tmp_path, body):
    top = f"class Note(Record):\n    who: str\n    def __eq__(self, other): {body}\n    {HASH}"
    assert list_remarks(open_doorman(tmp_path, top, **KEEP)) == []
