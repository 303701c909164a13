"""A listing omits the lines that only state reasons, and stays valid code."""

import pytest

from playground.protocol.reason_lines import omit_reasons

REASON = 'self.explain(t"waits")'


@pytest.mark.parametrize(
    ("source", "rest"),
    [
        (f"{REASON}\nact()", "act()"),
        ('self.explain(\n  t"waits"\n  t" long"\n)\nact()', "act()"),
        (f"if a:\n  {REASON}\nelse:\n  {REASON}\nact()", "act()"),
        (f"if a:\n  act()\nelif b:\n  {REASON}", "if a:\n  act()"),
        (f"if a:\n  act()\nelse:\n  {REASON}", "if a:\n  act()"),
        (f"if a:\n  {REASON}\n  return", "if a:\n  return"),
    ],
)
def test_a_reason_is_omitted_with_a_branch_that_has_nothing_else(source, rest):
    assert omit_reasons(source) == rest


@pytest.mark.parametrize(
    "source",
    [
        'self.explain("in my own way")\nact()',
        f"act(); {REASON}",
        f"if a:\n  {REASON}\nelse:\n  act()",
        f"if a := find():\n  {REASON}\nact(a)",
        f"while a:\n  {REASON}\nact()",
        f"match a:\n  case 1:\n    {REASON}\nact()",
    ],
)
def test_a_line_stays_if_the_code_needs_it(source):
    assert omit_reasons(source) == source
