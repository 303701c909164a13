"""`check` names the Markdown that will not be drawn, and `course` prints a page's."""

from pathlib import Path

import pytest

from playground.catalog import comparisons, course, courses, scenarios
from playground.files.toml_reader import check_escapes
from playground.slides.undrawn import check_course, check_narration

COURSE = """title = "Atomic commit"
[[part]]
title = "Costs"
minutes = 2
text = '''
| Protocol | Messages |
| --- | --: |
| 2PC | 3n |

- Read [the paper](paper.pdf)
  - twice

![Two sides](gone.png)
'''
[[part]]
minutes = 1
play = "./lesson.toml"
"""

LESSON = """title = "A lesson"
protocol = "paxos"
[[step]]
say = '''
First.

{}
'''
"""


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("course.toml").write_text(COURSE, newline="\r\n")
    Path("lesson.toml").write_text(LESSON.format("See ![it](a.png)."))


def test_check_warns_with_the_line_and_keeps_its_status(cli):
    result = cli("check", "course.toml", "lesson.toml")
    assert result.status == 0
    image, other = result.err.splitlines()
    assert "course.toml:13: the image gone.png is not drawn" in image
    assert "lesson.toml:7: an image is not drawn in `say`" in other
    assert "course.toml: fine, with 2 warnings" in result.out


def test_the_warnings_are_in_the_json(cli):
    [result] = cli("check", "--json", "course.toml").json["results"]
    assert result["verdict"] == "pass"
    assert [each["place"]["line"] for each in result["undrawn"]] == [13, 7]
    assert len(result["lessons"][0]["undrawn"]) == 1


def test_course_prints_a_page_without_its_source(cli):
    rows = cli("course", "course.toml").out.splitlines()
    assert "2PC             3n" in rows
    start = rows.index("· Read the paper")
    assert rows[start + 1 : start + 4] == [
        "  · twice",
        "[Image: Two sides (gone.png)]",
        "the paper: paper.pdf",
    ]


@pytest.mark.parametrize(
    ("text", "line", "what"),
    [
        ("a | b\n--|--\n1 | 2", 7, "a table"),
        ("[it](file:///a.pdf)", 7, "this link is only text"),
        ("---", 7, "a horizontal rule"),
        ("![it](a.png)", 7, "an image"),
        ("- a\n\t- b", 8, "a nested list"),
        ("It sends\n$n^2$ messages.", 8, "a formula"),
    ],
)
def test_what_narration_does_not_draw_is_named(text, line, what):
    Path("lesson.toml").write_text(LESSON.format(text))
    [warning] = check_narration(Path("lesson.toml"))
    assert warning.place.line == line and warning.sentence.startswith(what)


@pytest.mark.parametrize(
    "text", ["log[1](x)", "a | b\nc | d", "`[a](b)`", "  - a\n  - b", "[set x][nop]", "$5 or $6"]
)
def test_text_that_only_resembles_markdown_draws_no_warning(text):
    Path("lesson.toml").write_text(LESSON.format(text))
    assert not check_narration(Path("lesson.toml"))


def test_a_link_draws_no_warning():
    link = '"See [it](https://a.b/c) and [that](a.pdf)."'
    Path("lesson.toml").write_text(f"lesson = {link}\n[[step]]\nask = {{ question = {link} }}\n")
    assert not check_narration(Path("lesson.toml"))


def test_each_kind_of_narration_is_checked_but_no_other_text():
    image = '"![a](b)"'
    Path("lesson.toml").write_text(
        f"lesson = {image}\nsetup = {{ say = {image} }}\n"
        f"[[step]]\nnotes = {image}\nask = {{ question = 'Why?', why = {image} }}\n"
    )
    assert [each.place.line for each in check_narration(Path("lesson.toml"))] == [1, 4, 5]


def test_the_included_files_draw_no_warning():
    for path in [*scenarios.files().values(), *comparisons.files().values()]:
        assert not check_narration(path)
    for path in courses.files().values():
        assert not check_course(course.parse(path))


def test_the_export_names_an_image_that_it_does_not_draw(cli):
    result = cli("export", "course.toml", "--to", "slides", "-o", "deck")
    assert result.status == 0
    assert "course.toml:13: the image gone.png is not drawn" in result.err


@pytest.mark.parametrize(
    "name", ["bot", "neq", "ne", "neg", "to", "times", "text", "frac", "forall", "rightarrow"]
)
def test_a_tex_command_that_toml_takes_for_an_escape_is_named(name):
    command = f"\\{name}"
    [warning] = check_escapes(f'# "\\bot"\nsay = """\nA {command} B"""', Path("a.toml"))
    assert warning.place.line == 3 and f"the backslash in {command} " in warning.sentence


@pytest.mark.parametrize(
    "value", [r"'\bot'", r'"\\bot \\neq"', r'"A\nequal\nto\ne.g.\r\n"', r'"node\top\tone\tto"']
)
def test_an_intended_escape_or_backslash_draws_no_warning(value):
    assert not [*check_escapes(f"say = {value}", Path("a.toml"))]


def test_a_backslash_names_its_remedy_in_every_kind_of_file(cli):
    remedy = "put the text in single quotes, or double the backslash"
    Path("lesson.toml").write_text('title = "A \\neq B"\nprotocol = "paxos"\n')
    Path("course.toml").write_text(COURSE.replace("Costs", r"2 \times n"))
    assert cli("check", "course.toml").err.count(remedy) == 2
    assert remedy in " ".join(cli("play", "lesson.toml").out.split())
    Path("lesson.toml").write_text('title = "A \\land B"\n')
    assert remedy in cli("check", "lesson.toml").err


def test_no_included_file_loses_a_letter_to_an_escape():
    for path in scenarios.ROOT.rglob("*.toml"):
        assert not [*check_escapes(path.read_text("utf-8"), path)]
