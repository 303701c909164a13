"""The Markdown writer: its slides, its handout and its folder. Pandoc reads what it writes."""

import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from playground.catalog import comparisons
from playground.files import writing
from playground.slides.folder import write_slides
from playground.slides.markdown import write_markdown
from playground.slides.page import Image, Page, Paragraph, Table
from playground.slides.slide import Figure, Text
from playground.text.blocks import BULLET, make_link_tag
from playground.text.errors import BadInput
from playground.text.styled_text import line
from tests.slides.checks import make_deck, write_file
from tests.slides.pandoc import find, parse, read_text, walk
from tests.slides.sample_pages import (
    make_hostile_pages,
    make_text_page,
)
from tests.systems import needs

COVER = Page("lesson", "Title")
IMAGE = Image(Path("a b.png"), "Two sides", 200, 100, "png", b"pixels")


def make_figure_page(label: str, *text: Paragraph, **fields: Any) -> Page:
    figure = Figure([Text(100, 200, 30, line(label))])
    return Page("figure", "Title", "", text, 36, figure, 88, 800)._replace(**fields)


def read_folder(folder: Path) -> dict[str, bytes]:
    paths = sorted(path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}


@needs("pandoc")
def test_users_text_stays_text(tmp_path: Path) -> None:
    pages, expected = make_hostile_pages(300)
    write_markdown(pages, tmp_path)
    tree = parse(tmp_path / "slides.md")
    assert read_text(tree["meta"]["title"]).replace("\u200b", "") == pages[0].title.replace(" ", "")
    assert read_text(tree["meta"]["subtitle"]) == "#[a](b)..."
    *blocks, _signature = tree["blocks"]
    assert read_text(blocks) == expected
    kinds = [block["t"].replace("LineBlock", "CodeBlock") for block in blocks]
    assert kinds == ["Header", "BulletList", "Para", "Table", "Para", "CodeBlock", "Div"] * 300
    unwanted = {"RawInline", "RawBlock", "Math", "Cite", "Note", "Image", "Emph", "OrderedList"}
    assert not unwanted & {node["t"] for node in walk(blocks)}
    assert {target for _, _, (target, _) in find(blocks, "Link")} == {"https://a.b/%28c%29"}
    assert {name for _, (_, names, _), _ in find(blocks, "Header") for name in names} <= {"compact"}


@needs("pandoc")
def test_symbols_become_formulas_and_scripts_but_greek_prose_stays(tmp_path: Path) -> None:
    texts = ["n≤5 Ω₁₂ x_β and δ_y", "η αρχή"]
    write_markdown([COVER, make_text_page(*(Paragraph(line(each)) for each in texts))], tmp_path)
    _, symbols, greek, _ = parse(tmp_path / "slides.md")["blocks"]
    assert [tex for _, tex in find(symbols, "Math")] == [r"\leq", r"\Omega", r"\beta", r"\delta"]
    assert read_text(find(symbols, "Subscript")) == "12" and read_text(symbols) == "n512x_and_y"
    assert read_text(greek) == "ηαρχή"


def test_nothing_is_left_for_quarto_to_expand_or_run(tmp_path: Path) -> None:
    write_markdown(make_hostile_pages(300)[0], tmp_path)
    for name in ("slides.md", "handout.md"):
        text = (tmp_path / name).read_text("utf-8")
        header = text.partition("\n---\n")[0].replace("\\", "")
        assert "{{<" not in header and ">}}" not in header
        assert "{{<" not in text and not re.search(r"(?m)^[ >]*```+ *\{\w", text)


@needs("pandoc")
def test_lists_tables_links_and_images_keep_their_structure(tmp_path: Path) -> None:
    page = make_text_page(
        Paragraph(line("inner"), depth=2, mark=BULLET),  # a continued page may begin so
        Paragraph(line("tenth"), mark="10.", number=10),
        Paragraph(line("sub"), depth=1, mark=BULLET),
        Paragraph(line(("  x = 1", "code")), depth=1, form="code"),
        Paragraph(line(("paper", make_link_tag("strong", "a%20b.pdf"))), mark="11.", number=11),
        Table([[line("h"), line("i")], [line("1"), ()]], ["center", "right"], widths=[80, 80]),
        IMAGE,
    )
    write_markdown([COVER, page], tmp_path)
    _, bullets, numbers, table, picture, _ = parse(tmp_path / "slides.md")["blocks"]
    assert bullets["t"] == "BulletList"
    (start, *_), (tenth, eleventh) = numbers["c"]
    assert start == 10 and [block["t"] for block in tenth[1:]] == ["BulletList", "CodeBlock"]
    assert find(tenth, "CodeBlock")[0][1] == "  x = 1"
    assert find(eleventh, "Link")[0][2][0] == "a%20b.pdf"
    assert [alignment["t"] for alignment, _ in table["c"][2]] == ["AlignCenter", "AlignRight"]
    [(_, description, (path, _))] = find(picture, "Image")
    assert picture["t"] == "Para" and read_text(description) == "Twosides"
    assert (tmp_path / path).read_bytes() == IMAGE.data


@needs("pandoc")
def test_weeks_and_lessons_are_sections_with_nothing_under_their_headings(tmp_path: Path) -> None:
    pages = [
        Page("course", "Term"),
        Page("week", "Week 1: Time", "Term", [Paragraph(line("About."))]),
        Page("lesson", "Clocks", "Part 1 of 1", notes=[line("Private.")]),
        make_figure_page("a"),
    ]
    write_markdown(pages, tmp_path)
    blocks = parse(tmp_path / "slides.md")["blocks"]
    assert [(level, read_text(words)) for level, _, words in find(blocks, "Header")] == [
        (1, "Week1:Time"), (2, "Thisweek·slide3"), (1, "Clocks·Part1of1"), (2, "Title·slide5"),
    ]  # fmt: skip
    assert [block["t"] for block in blocks[:5]] == ["Header", "Header", "Para", "Header", "Header"]
    assert read_text(find(blocks, "Div")) == "Private."


def test_a_figure_is_bare_and_written_once_and_its_alarms_stay_on_the_slide(tmp_path: Path) -> None:
    alarm = line(("✗ Agreement is violated", "bad"))
    pages = [make_figure_page("label", Paragraph(line(said)), alarms=[alarm]) for said in "XY"]
    write_markdown([COVER, *pages], tmp_path)
    [figure] = (tmp_path / "fig").iterdir()
    root = ElementTree.parse(figure).getroot()
    assert root.get("viewBox") == "0 0 1920 712"
    assert ["".join(text.itertext()) for text in root.iterfind(".//{*}text")] == ["label"]
    slides = (tmp_path / "slides.md").read_text("utf-8")
    assert slides.count(f"![Figure for Title: label](fig/{figure.name})") == 2
    assert slides.count("Agreement is violated") == 2 and "::: notes" not in slides


def test_a_handout_has_no_notes_and_nothing_twice_and_the_answers_last(tmp_path: Path) -> None:
    def ask(name: str) -> dict[str, Any]:
        why = f"Because {name}."
        return {"question": f"Why {name}?", "choices": ["no", name], "answer": name, "why": why}

    first = {"say": "Alpha.", "notes": "Private.", "do": ["ask p1 Propose value=A", "finish"]}
    steps = [first | {"figure": ["diagram", "picture"], "ask": ask("one")}, {"ask": ask("two")}]
    script = {"title": "T", "protocol": "paxos", "step": steps, "lesson": "Omega."}
    write_markdown(make_deck(write_file(tmp_path / "x.toml", script)).pages, tmp_path)
    handout = (tmp_path / "handout.md").read_text("utf-8")
    assert "Private." in (tmp_path / "slides.md").read_text("utf-8") and "Private" not in handout
    order = [
        "Alpha.", "Question 1. Why one?", "(2) one", "Question 2. Why two?", "Omega.", "# Answers",
        "Question 1. Answer: one", "Because one.", "Question 2. Answer: two", "Because two.",
    ]  # fmt: skip
    assert sorted(order, key=handout.index) == order
    assert all(handout.count(text) == 1 for text in [*order, "Why one?"])
    figures = re.findall(r"\]\((fig/.*?)\)", handout)
    assert len(figures) == len(set(figures)) >= 2


def test_a_figure_that_only_an_answer_shows_comes_with_the_answers(tmp_path: Path) -> None:
    question = make_figure_page("before", Paragraph(line("Who?"), "question"))
    answer = Paragraph(line(("✓ p1", "right")), "answer")
    revealed = make_figure_page("after", answer, alarms=[line(("✗ Broken", "bad"))])
    write_markdown([COVER, question, revealed, make_figure_page("end")], tmp_path)
    body, answers = (tmp_path / "handout.md").read_text("utf-8").split("# Answers")
    assert all(word in answers and word not in body for word in ("after", "Broken", "p1"))


def test_a_handout_refers_to_a_figure_that_comes_again(tmp_path: Path) -> None:
    again = make_figure_page("a", bottom=700)  # under a longer text
    pages = [make_figure_page("a"), again, make_figure_page("b"), make_figure_page("a")]
    write_markdown([COVER, *pages], tmp_path)
    handout = (tmp_path / "handout.md").read_text("utf-8")
    assert re.findall(r"\*(Figure \d|See figure \d)", handout) == [
        "Figure 1", "Figure 2", "See figure 1",
    ]  # fmt: skip


@pytest.mark.parametrize("name", ["cap_tour", "om1_n4_commander"])
def test_each_figure_of_the_folder_is_used(tmp_path: Path, name: str) -> None:
    write_markdown(make_deck(comparisons.find(name)).pages, tmp_path)
    used = re.findall(r"\]\((fig/.*?)\)", (tmp_path / "slides.md").read_text("utf-8"))
    assert {*used, "slides.md", "handout.md"} == set(read_folder(tmp_path))


def test_stale_pictures_go_and_the_lecturers_own_stay(tmp_path: Path) -> None:
    write_markdown([COVER, *map(make_figure_page, "ab"), make_text_page(IMAGE)], tmp_path)
    (tmp_path / "fig/01-title-07.svg").write_text("mine")
    (tmp_path / "fig/copy-02.svg").write_bytes((tmp_path / "fig/01-title-02.svg").read_bytes())
    write_markdown([COVER, make_figure_page("a")], tmp_path)
    names = sorted(path.name for path in (tmp_path / "fig").iterdir())
    assert names == ["01-title-01.svg", "01-title-07.svg", "copy-02.svg"]


@pytest.mark.parametrize("edited", ["slides.md", "handout.md", "fig/*-02.svg", "fig/*.png"])
def test_an_edited_file_is_replaced_or_deleted_only_by_force(tmp_path: Path, edited: str) -> None:
    write_markdown([COVER, *map(make_figure_page, "ab"), make_text_page(IMAGE)], tmp_path)
    [path] = tmp_path.glob(edited)
    path.write_bytes(path.read_bytes() + b"Mine\n")
    before = read_folder(tmp_path)
    with pytest.raises(BadInput, match="was edited"):
        write_markdown([COVER, make_figure_page("c")], tmp_path)
    assert read_folder(tmp_path) == before
    write_markdown([COVER, make_figure_page("c")], tmp_path, force=True)
    assert not any(b"Mine" in content for content in read_folder(tmp_path).values())


@pytest.mark.parametrize(
    ("name", "encoding"), [("monday.md", "utf-8"), ("a.QMD", "utf-16"), ("a.markdown", "cp1252")]
)
def test_a_renamed_deck_keeps_its_pictures(tmp_path: Path, name: str, encoding: str) -> None:
    write_markdown([COVER, *map(make_figure_page, "ab"), make_text_page(IMAGE)], tmp_path)
    deck = (tmp_path / "slides.md").read_text("utf-8")
    (tmp_path / name).write_text(f"{deck}Café", encoding, errors="replace")
    pictures = {path: path.read_bytes() for path in tmp_path.glob("fig/*")}
    for force in (False, True):
        write_markdown([COVER, make_figure_page("c")], tmp_path, force)
        assert all(path.read_bytes() == content for path, content in pictures.items())
        assert "fig/01-title-v2-01.svg" in (tmp_path / "slides.md").read_text("utf-8")
    (tmp_path / name).unlink()
    write_markdown([COVER, make_figure_page("c")], tmp_path)
    assert [path.name for path in tmp_path.glob("fig/*")] == ["01-title-01.svg"]


def test_slides_that_a_markdown_file_uses_are_kept(tmp_path: Path) -> None:
    write_slides([COVER, *map(make_figure_page, "ab")], tmp_path)
    (tmp_path / "old").mkdir()
    (tmp_path / "old/monday.md").write_text("![](../slide-003.svg)")
    used = (tmp_path / "slide-003.svg").read_bytes()
    with pytest.raises(BadInput, match=r"monday\.md uses it"):
        write_slides([COVER, *map(make_figure_page, "ac")], tmp_path)
    write_slides([COVER], tmp_path)
    assert (tmp_path / "slide-003.svg").read_bytes() == used
    assert not (tmp_path / "slide-002.svg").exists()


def test_a_failed_export_leaves_the_old_one_whole(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_markdown([COVER, *map(make_figure_page, "ab")], tmp_path)
    before = read_folder(tmp_path)
    write_temporary = writing._write_temporary

    def fill_disk(data: bytes, path: Path, *others: Any) -> Path:
        if path.suffix == ".svg":
            raise OSError(28, "No space left on device")
        return write_temporary(data, path, *others)

    monkeypatch.setattr(writing, "_write_temporary", fill_disk)
    with pytest.raises(BadInput, match="is unchanged: No space"):
        write_markdown([COVER, make_figure_page("c")], tmp_path)
    assert read_folder(tmp_path) == before


def test_links_in_narration_are_links_and_notes_keep_their_address(tmp_path: Path) -> None:
    link = "[it](https://a.b/c)"
    step = {"say": f"Read {link}.", "notes": f"Open {link}."}
    lesson = write_file(tmp_path / "a.toml", {"title": "A", "protocol": "paxos", "step": [step]})
    parts = [{"play": str(lesson), "minutes": 1}]
    course = write_file(tmp_path / "c.toml", {"title": "C", "lesson": link, "part": parts})
    write_markdown(make_deck(course).pages, tmp_path)
    slides = (tmp_path / "slides.md").read_text("utf-8")
    assert f'subtitle: "{link}"' in slides and f"Read {link}." in slides
    assert "Open it (https://a.b/c)." in slides
