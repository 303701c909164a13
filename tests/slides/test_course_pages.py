"""Tables, links, images and nested lists on the slides of a course's pages."""

import base64
import random
import struct
import xml.etree.ElementTree as ET
import zlib
from pathlib import Path

import pytest
import tomli_w

from playground.catalog import course
from playground.files import images
from playground.slides import svg
from playground.slides.compose import compose
from playground.slides.course_pages import make_course_pages
from playground.slides.narration_blocks import read_narration
from playground.slides.prose import measure
from playground.slides.slide import HEIGHT, MARGIN, MIN_SIZE, WIDTH, Bitmap, Text
from playground.slides.undrawn import check_page
from playground.text.blocks import Image, Paragraph, Table
from playground.text.styled_text import plain_text
from tests.systems import posix_only

SVG = "{http://www.w3.org/2000/svg}"
HREF = "{http://www.w3.org/1999/xlink}href"

GIF = base64.b64decode("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7")
JPEG = bytes.fromhex("ffd8 ffe00004aaaa ffc0000b08 0002 0003 01011100 ffda0002 00 ffd9")
"""The segments of a JPEG of 3x2 pixels, without the pixels."""


def make_png(width: int, height: int) -> bytes:
    chunks = [
        b"IHDR" + struct.pack(">IIB4x", width, height, 1),
        b"IDAT" + zlib.compress(bytes((1 + (width + 7) // 8) * height)),
        b"IEND",
    ]
    framed = (
        struct.pack(">I", len(each) - 4) + each + struct.pack(">I", zlib.crc32(each))
        for each in chunks
    )
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    (tmp_path / "course").mkdir()
    monkeypatch.chdir(tmp_path / "course")


def open_page(text):
    part = {"title": "A page", "minutes": 1, "text": text}
    Path("course.toml").write_text(tomli_w.dumps({"title": "T", "part": [part]}), "utf-8")
    return course.load(Path("course.toml")).places[0]


def make_pages(text):
    return make_course_pages(open_page(text), "")


def list_texts(page):
    return [each for each in compose(page).elements if isinstance(each, Text)][2:]


def test_a_nested_item_is_indented_and_carries_its_mark_as_data() -> None:
    [page] = make_pages("3. outer\n   - inner\n     - innermost")
    marks = [(each.mark, each.number, each.depth) for each in page.text]
    assert marks == [("3.", 3, 0), ("·", None, 1), ("·", None, 2)]
    outer, inner, innermost = list_texts(page)
    assert outer.x < inner.x < innermost.x
    assert plain_text(inner.cells) == "–  inner"


def test_narration_has_the_same_blocks_as_a_page() -> None:
    text = "# Two\n1. first\n\n- second\n```\ncode\n```"
    assert read_narration(text) == make_pages(text)[0].text


def test_columns_are_aligned_as_the_table_says() -> None:
    [page] = make_pages("left | right\n:-- | --:\na | 1")
    left, right, a, one = list_texts(page)
    assert left.x == a.x
    end = right.x + measure(right.cells, right.size)
    assert one.x + measure(one.cells, one.size) == pytest.approx(end, abs=1)


def test_a_long_table_continues_under_its_heading() -> None:
    pages = make_pages(
        "Before.\n\nn | square\n--|--\n" + "".join(f"{n}|{n * n}\n" for n in range(40))
    )
    tables = [page.text[-1] for page in pages]
    assert len(pages) > 2 and all(isinstance(each, Table) for each in tables)
    assert {plain_text(table.rows[0][1]) for table in tables} == {"square"}
    numbers = [plain_text(row[0]) for table in tables for row in table.rows[1:]]
    assert numbers == [*map(str, range(40))]
    assert len({tuple(table.widths) for table in tables}) == 1


def test_a_heading_stays_with_what_follows_it() -> None:
    for count in range(8, 14):
        for page in make_pages("Text.\n\n" * count + "# Heading\n\nMore.\n\nMore."):
            assert page.text[-1].form != "heading"


@pytest.mark.parametrize(("count", "is_table"), [(3, True), (7, True), (9, False)])
def test_a_table_that_is_too_wide_becomes_a_list_with_a_warning(count, is_table) -> None:
    text = "\n".join("|".join([cell] * count) for cell in ("Availability", "--", "yes and no"))
    [page] = make_pages(text)
    assert isinstance(page.text[0], Table) == is_table
    assert bool(check_page(open_page(text))) != is_table


def test_a_link_is_live_and_its_text_stays_text() -> None:
    [page] = make_pages("""[a <b> & c](https://a.org/?x="1"&y=2) and [no](javascript:go())""")
    root = ET.fromstring(svg.render(compose(page)))
    [link] = root.iter(f"{SVG}a")
    assert link.get(HREF) == "https://a.org/?x=%221%22&y=2"
    assert not "".join(link.itertext()), "LibreOffice drops the text within a link"
    [underlined] = root.iterfind(".//*[@text-decoration]")
    assert underlined.text == link.get("aria-label") == "a <b> & c"


@pytest.mark.parametrize(
    ("data", "kind", "size"),
    [(make_png(40, 30), "png", (40, 30)), (JPEG, "jpeg", (3, 2)), (GIF, "gif", (1, 1))],
    ids=["png", "jpeg", "gif"],
)
def test_an_image_is_embedded_as_what_it_really_is(data, kind, size) -> None:
    Path("my image.png").write_bytes(data)
    place = open_page("![a < b](<my image.png>)")
    [page] = make_course_pages(place, "")
    [image] = page.text
    assert isinstance(image, Image) and (image.width, image.height) == size
    [element] = ET.fromstring(svg.render(compose(page))).iter(f"{SVG}image")
    assert element.get(HREF) == f"data:image/{kind};base64,{base64.b64encode(data).decode()}"
    assert "".join(element.itertext()) == "a < b"
    assert not check_page(place)


@pytest.mark.parametrize(
    ("address", "data", "reason"),
    [
        ("a.png", None, "no such file"),
        (".", None, "no such file"),
        ("a%00.png", None, "not valid"),
        ("https://example.invalid/a.png", None, "nothing is fetched"),
        ("../a.png", make_png(2, 2), "outside the course's folder"),
        ("a.png", b"private text", "not a PNG, JPEG or GIF"),
        ("a.svg", b"<svg/>", "convert it to PNG"),
        ("a.png", make_png(2, 2)[:-5], "damaged"),
        ("a.png", make_png(2, 2).replace(b"IDAT", b"IDAt"), "damaged"),
        ("a.png", make_png(0, 2), "damaged"),
        ("a.jpg", JPEG[:-2], "damaged"),
        ("a.gif", GIF[:-3], "damaged"),
        ("a.png", make_png(2, 2) + bytes(1000), "larger than"),
        ("a.png", make_png(200, 200), "200x200 pixels"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_any_other_image_is_named_and_shown_as_its_description(address, data, reason, monkeypatch):
    monkeypatch.setattr(images, "MAX_IMAGE_BYTES", 1000)
    monkeypatch.setattr(images, "MAX_IMAGE_PIXELS", 1000)
    if data:
        Path(address).write_bytes(data)
    place = open_page(f"![Two sides]({address})")
    [warning] = check_page(place)
    assert reason in warning.sentence
    [[shown]] = [page.text for page in make_course_pages(place, "")]
    assert isinstance(shown, Paragraph) and "Two sides" in plain_text(shown.cells)


@posix_only  # on Windows, a symbolic link needs a privilege
def test_a_symbolic_link_does_not_lead_out_of_the_folder() -> None:
    Path("../private.png").write_bytes(make_png(2, 2))
    Path("a.png").symlink_to("../private.png")
    [warning] = check_page(open_page("![](a.png)"))
    assert "outside" in warning.sentence


def invent_page(rng: random.Random) -> str:
    def invent_words(most: int) -> str:
        words = ["a", "**quorum**", "`x`", "[it](p.pdf)", "共识算法", "W" * 30, "linearizable"]
        return " ".join(rng.choices(words, k=rng.randint(1, most)))

    columns = rng.randint(2, 8)
    rows = ["|".join(invent_words(4) for _ in range(columns)) for _ in range(rng.randint(1, 9))]
    blocks = [
        "\n".join([rows[0], "|".join(["--"] * columns), *rows[1:]]),
        "\n".join(f"{'    ' * n}99. {invent_words(120)}" for n in range(rng.randint(1, 8))),
        f"# {invent_words(5)}",
        "![](tall.png) ![](wide.png)",
        invent_words(200),
    ]
    return "\n\n".join(rng.sample(blocks, 3))


@pytest.mark.parametrize("seed", range(12))
def test_everything_stays_on_the_slide_in_legible_letters(seed: int) -> None:
    Path("tall.png").write_bytes(make_png(3, 3000))
    Path("wide.png").write_bytes(make_png(4000, 900))
    source = invent_page(random.Random(seed))
    shown = ""
    for page in make_pages(source):
        for text in list_texts(page):
            assert text.size >= MIN_SIZE and text.y <= HEIGHT - MARGIN
            assert text.x + measure(text.cells, text.size) <= WIDTH - MARGIN + 1
            shown += plain_text(text.cells)
        for each in compose(page).elements:
            if isinstance(each, Bitmap):
                assert each.x >= MARGIN and each.y + each.height <= HEIGHT - MARGIN
    assert shown.count("W") >= source.count("W")


@pytest.mark.parametrize(
    "text",
    [
        "Click on [the form](form.pdf) to hand in.",
        "Get it (click [here](form.pdf)).",
        "Read [the form](form.pdf), and run:\n```\nplayground play px_duel\n```",
    ],
)
def test_an_instruction_with_a_link_stays(text):
    [page] = make_pages(text)
    [paragraph] = page.text
    assert any(tag.endswith(" form.pdf") for _, tag in paragraph.cells)


def test_check_names_a_task_that_slides_leave_out() -> None:
    text = "Press `x` to drop it.\n\n1. Run `playground play px_duel`.\n2. Explain why."
    [page] = make_pages(text)
    assert [each.number for each in page.text] == [2]
    [warning] = check_page(open_page(text))
    assert 'leave out "1. Run playground play px_duel."' in warning.sentence


@pytest.mark.parametrize(("mark", "order"), [(b"II", "<"), (b"MM", ">")])
@pytest.mark.parametrize("orientation", [1, 6])
def test_check_names_a_photograph_that_only_browsers_turn(mark, order, orientation):
    exif = b"Exif\0\0" + mark + struct.pack(f"{order}HIHHHIH6x", 42, 8, 1, 0x112, 3, 1, orientation)
    segment = b"\xff\xe1" + struct.pack(">H", len(exif) + 2) + exif
    Path("a.jpg").write_bytes(JPEG[:2] + segment + JPEG[2:])
    [page] = make_pages("![](a.jpg)")
    assert isinstance(page.text[0], Image)
    warnings = [each.sentence for each in check_page(open_page("![](a.jpg)"))]
    assert ["turned by its EXIF data" in each for each in warnings] == [True] * (orientation > 1)
