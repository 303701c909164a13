"""PowerPoint files, read back with python-pptx."""

import gc
import subprocess
import sys
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest

from playground.catalog import scenarios
from playground.slides.deck import Deck, open_script
from playground.slides.geometry import trace_box, trace_circle, trace_cross, trace_line
from playground.slides.page import Page
from playground.slides.powerpoint import write_presentation
from playground.slides.slide import MIN_SIZE, Figure, Shape, Text
from playground.slides.text_page import make_text_pages
from playground.text.blocks import BULLET, Image, Paragraph, Table, make_link_tag
from playground.text.errors import BadInput
from playground.text.styled_text import line, plain_text

pptx = pytest.importorskip("pptx", reason="needs the extra pptx")

PIXEL = 6350

TITLE = Page("lesson", "Title")


def write_and_read(pages, folder: Path):
    write_presentation(pages, folder / "deck.pptx", force=False)
    return pptx.Presentation(folder / "deck.pptx")


def find_shape(slide, name: str):
    [shape] = [shape for shape in slide.shapes if shape.name == name]
    return shape


def draw(folder: Path, *elements) -> list:
    """Return the shapes that a figure of these elements becomes."""
    page = Page("figure", "Title", figure=Figure(elements), top=88, bottom=900)
    return [*find_shape(write_and_read([page], folder).slides[0], "Figure").shapes]


def write_blocks(folder: Path, *blocks):
    [slide] = write_and_read(make_text_pages("Title", "", blocks), folder).slides
    return slide


@pytest.fixture(scope="module")
def lesson(tmp_path_factory: pytest.TempPathFactory):
    """Each page of a lesson with questions, a forgery and a violation, and its slide."""
    deck = Deck()
    deck.add_script(open_script(scenarios.find("px_forge_1b")))
    slides = write_and_read(deck.pages, tmp_path_factory.mktemp("lesson")).slides
    return [*zip(deck.pages, slides, strict=True)]


def test_titles_and_narration_are_placeholders(lesson) -> None:
    for page, slide in lesson:
        assert slide.shapes.title.text == page.title
        assert all(holder.text for holder in slide.placeholders)
        for paragraph in page.paragraphs:
            assert plain_text(paragraph.cells) in slide.placeholders[1].text
    assert lesson[0][1].slide_layout.name == "Title Slide"


def test_a_figure_is_one_described_group_with_all_its_text(lesson) -> None:
    drawn = [(page, slide) for page, slide in lesson if page.figure.elements]
    assert drawn
    for page, slide in drawn:
        group = find_shape(slide, "Figure")
        assert group.element.xpath("p:nvGrpSpPr/p:cNvPr/@descr")[0]
        texts = "\n".join(shape.text for shape in group.shapes if shape.has_text_frame)
        for element in page.figure.elements:
            assert not isinstance(element, Text) or plain_text(element.cells).strip() in texts


def test_failing_verdicts_are_on_the_slide(lesson) -> None:
    alarmed = [(page, slide) for page, slide in lesson if page.alarms]
    assert alarmed
    for page, slide in alarmed:
        assert find_shape(slide, "Verdicts").text.split("\n") == [*map(plain_text, page.alarms)]


def test_ids_are_unique_and_lengths_are_whole_and_not_negative(lesson) -> None:
    for _, slide in lesson:
        ids = slide.element.xpath("//p:cNvPr/@id")
        assert len(set(ids)) == len(ids)
        lengths = slide.element.xpath("//@cx | //@cy | //@w[not(../@len)] | //@h | //@sz")
        assert all(map(str.isdigit, lengths))


def test_the_master_and_its_layouts_are_16_to_9(tmp_path: Path) -> None:
    deck = write_and_read([TITLE], tmp_path)
    assert (deck.slide_width, deck.slide_height) == (1920 * PIXEL, 1080 * PIXEL)
    for layout in (deck.slide_master, *deck.slide_layouts):
        for holder in [*layout.placeholders][:2]:
            assert 2 * holder.left + holder.width == deck.slide_width
            assert holder.top + holder.height <= deck.slide_height


def test_a_label_is_one_box_with_its_rows_at_15_points(tmp_path: Path) -> None:
    box = trace_box(100, 200, 300, 80)
    rows = [Text(110, y, MIN_SIZE, line(word)) for y, word in ((230, "Prepare"), (266, "(1,p1)"))]
    [label] = draw(tmp_path, Shape("label", box, fill="paper"), Shape("border", box, "bad"), *rows)
    assert label.text == "Prepare\n(1,p1)"
    assert (label.left, label.top, label.width) == (100 * PIXEL, 200 * PIXEL, 300 * PIXEL)
    assert (str(label.fill.fore_color.rgb), str(label.line.color.rgb)) == ("FFFFFF", "B3261E")
    assert label.text_frame.paragraphs[0].runs[0].font.size.pt == 15


def test_a_value_in_a_circle_is_one_oval(tmp_path: Path) -> None:
    server = Shape("server", trace_circle(200, 200, 40), "wire", "paper")
    [oval] = draw(tmp_path, server, Text(190, 211, MIN_SIZE, line("A"), centred=True))
    assert oval.text == "A" and oval.element.xpath(".//a:prstGeom/@prst") == ["ellipse"]


def test_text_stays_in_front_of_what_was_drawn_before_it(tmp_path: Path) -> None:
    plate = Shape("card", trace_box(100, 200, 300, 80), fill="card")
    wire = Shape("wire", trace_line((0, 230), (500, 230)), "wire")
    shapes = draw(tmp_path, plate, wire, Text(110, 240, MIN_SIZE, line("over")))
    assert [shape.name for shape in shapes] == ["card", "wire", "text"]


@pytest.mark.parametrize("tip", [(500, 500), (100, 500), (100, 100), (300, 100)])
def test_an_arrow_is_one_connector_from_its_start_to_its_tip(tmp_path: Path, tip) -> None:
    start = complex(300, 300)
    base = start + 0.9 * (complex(*tip) - start)
    barb = 0.03j * (complex(*tip) - start)
    corners = [(each.real, each.imag) for each in (base + barb, base - barb)]
    shaft = Shape("delivered", trace_line((300, 300), (base.real, base.imag)), "message")
    head = Shape("head", trace_line(tip, *corners, closed=True), "message", "message")
    [arrow] = draw(tmp_path, shaft, head)
    assert (arrow.begin_x, arrow.begin_y) == (300 * PIXEL, 300 * PIXEL)
    assert (arrow.end_x, arrow.end_y) == (tip[0] * PIXEL, tip[1] * PIXEL)
    assert arrow.element.xpath(".//a:tailEnd/@type") == ["triangle"]


def test_no_path_has_the_size_zero(tmp_path: Path) -> None:
    level = Shape("level", trace_line((0, 100), (50, 100), (90, 100)), "wire")
    point = Shape("point", trace_cross(5, 100, 0), "bad")
    for shape in draw(tmp_path, level, point):
        assert min(map(int, shape.element.xpath(".//a:path/@w | .//a:path/@h"))) > 0


def test_notes_are_on_notes_pages_and_not_on_slides(tmp_path: Path) -> None:
    noted = TITLE._replace(notes=[line("Wait."), line("Ask.")], figure=Figure((), ["no timers"]))
    slides = write_and_read([noted, TITLE, TITLE._replace(notes=[line("End.")])], tmp_path).slides
    first, second, third = slides
    assert first.notes_slide.notes_text_frame.text == "Wait.\nAsk.\nAbout the figure: no timers."
    assert not second.has_notes_slide
    assert third.notes_slide.notes_text_frame.text == "End."
    assert first.element.xpath("//a:t/text()") == ["Title"]


def test_lists_have_levels_and_keep_their_numbers(tmp_path: Path) -> None:
    def number(n: int) -> Paragraph:
        return Paragraph(line("item"), mark=f"{n}.", number=n)

    nested = Paragraph(line("nested"), depth=1, mark=BULLET)
    blocks = number(3), nested, number(4), Paragraph(line("plain")), number(5), number(0)
    body, restarted = [*write_blocks(tmp_path, *blocks).shapes][2:]
    paragraphs = body.text_frame.paragraphs
    assert [each.text for each in paragraphs[:2]] == ["item", "nested"]
    assert [each.level for each in paragraphs] == [0, 1, 0, 0, 0]
    assert body.element.xpath(".//a:buAutoNum/@startAt") == ["3", "3", "5"]
    assert len(body.element.xpath(".//a:buChar")) == 1
    assert restarted.text.split() == ["0.", "item"]


def test_tables_images_and_links_are_native(tmp_path: Path) -> None:
    from PIL.Image import new

    png = BytesIO()
    new("RGB", (80, 40)).save(png, "png")
    image = Image(Path("net.png"), "A network", 80, 40, "png", png.getvalue())
    address = "https://example.org/?a=1&b=2"
    link = line(("paper", make_link_tag("", address)))
    table = Table([[line("Name"), line("Source")], [(), link]], ["left", "right"])
    slide = write_blocks(tmp_path, Paragraph(link), table, image, Paragraph(line("After")))
    _, _, before, frame, picture, after = slide.shapes
    assert before.text_frame.paragraphs[0].runs[0].hyperlink.address == address
    cells = [[cell.text for cell in row.cells] for row in frame.table.rows]
    assert cells == [["Name", "Source"], ["", "paper"]]
    assert picture.image.blob == image.data and picture.width == 2 * picture.height
    assert picture.element.xpath(".//p:cNvPr/@descr") == ["A network"]
    assert before.top < frame.top < picture.top < after.top and after.text == "After"


def test_each_image_is_stored_unchanged_even_if_a_camera_made_it(tmp_path: Path) -> None:
    from PIL.Image import new

    images = []
    for colour in ("red", "blue"):
        photo = BytesIO()
        frame = new("RGB", (80, 40), colour)
        frame.save(photo, "mpo", save_all=True, append_images=[frame])
        images.append(Image(Path("photo.jpg"), "", 80, 40, "jpeg", photo.getvalue()))
    _, _, *pictures = write_blocks(tmp_path, *images).shapes
    assert [each.image.blob for each in pictures] == [each.data for each in images]


@pytest.mark.parametrize(
    ("given", "shown"),
    [
        ('</a:t><b c="d">&amp;]]>', '</a:t><b c="d">&amp;]]>'),
        ("a\0\x08\x1bb", "a␀␈␛b"),
        ("a\ud800\uffffb", "a\\ud800\\uffffb"),
        ("_x0041_ 共识 🙂", "_x0041_ 共识 🙂"),
    ],
)
def test_users_text_stays_text(tmp_path: Path, given: str, shown: str) -> None:
    cells = line(given)
    figure = Figure([Text(100, 200, MIN_SIZE, cells)])
    page = Page("figure", given, "", [Paragraph(cells)], 30, figure, 88, 800, [cells], [cells])
    deck = write_and_read([Page("lesson", given, given), page, Page("lesson", given)], tmp_path)
    title, step, _ = deck.slides
    shapes = [*title.shapes, *step.shapes, *find_shape(step, "Figure").shapes]
    assert [shape.text for shape in shapes if shape.has_text_frame] == [
        *3 * [shown],
        "2",
        *3 * [shown],
    ]
    assert step.notes_slide.notes_text_frame.text == deck.core_properties.title == shown
    assert not any("_x0041_" in run for run in step.element.xpath("//a:t/text()"))


def test_weeks_are_sections(tmp_path: Path) -> None:
    pages = [Page("course", "Term"), Page("week", "Week 1"), TITLE, Page("week", "Week 2")]
    deck = write_and_read(pages, tmp_path)
    sections = deck.element.xpath("//*[local-name()='section']")
    ids = [str(slide.slide_id) for slide in deck.slides]
    found = {each.get("name"): [slide.get("id") for slide in each[0]] for each in sections}
    assert found == {"Term": ids[:1], "Week 1": ids[1:3], "Week 2": ids[3:]}


def test_the_properties_have_the_title_and_no_author(tmp_path: Path) -> None:
    properties = write_and_read([Page("course", "T" * 300)], tmp_path).core_properties
    assert properties.title == "T" * 255
    assert properties.author == properties.last_modified_by == ""


def test_adding_a_slide_does_not_search_the_earlier_ones(tmp_path: Path) -> None:
    def count_calls(slides: int) -> int:
        """cProfile would also count other threads, and the finalisers of earlier tests."""
        pages = slides * [TITLE._replace(notes=[line("Note")])]
        events = []
        gc.collect()
        sys.setprofile(lambda frame, event, argument: events.append(event))
        try:
            write_presentation(pages, tmp_path / "deck.pptx", True)
        finally:
            sys.setprofile(None)
        return events.count("call") + events.count("c_call")

    _, few, more, most = map(count_calls, (1, 10, 40, 70))
    assert most - more < 1.01 * (more - few)


def test_an_unedited_export_is_replaced_and_the_same_pages_give_the_same_file(
    tmp_path: Path,
) -> None:
    path = tmp_path / "deck.pptx"
    write_presentation([TITLE], path)
    first = path.read_bytes()
    assert len(write_and_read([TITLE, TITLE], tmp_path).slides) == 2
    write_presentation([TITLE], path)
    assert path.read_bytes() == first


def edit_title(path: Path) -> None:
    deck = pptx.Presentation(path)
    deck.slides[0].shapes.title.text = "Mine"
    deck.save(path)


def edit_author(path: Path) -> None:
    deck = pptx.Presentation(path)
    deck.core_properties.author = "Me"
    deck.save(path)


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (edit_title, "was edited after its export"),
        (edit_author, "was edited after its export"),
        (lambda path: pptx.Presentation().save(path), "is not an unedited export"),
        (lambda path: path.write_text("notes"), "is not an unedited export"),
        (lambda path: path.write_bytes(path.read_bytes()[99:]), "is not an unedited export"),
        (lambda path: ZipFile(path, "w").close(), "is not an unedited export"),
    ],
)
def test_the_users_work_is_replaced_only_with_force(tmp_path: Path, change, why: str) -> None:
    path = tmp_path / "deck.pptx"
    write_presentation([TITLE], path)
    change(path)
    before = path.read_bytes()
    with pytest.raises(BadInput, match=f"{why}; choose another name, or pass --force"):
        write_presentation([TITLE], path)
    assert path.read_bytes() == before
    write_presentation([TITLE], path, force=True)
    assert pptx.Presentation(path).slides[0].shapes.title.text == "Title"


def test_a_failed_export_leaves_the_old_file_whole(tmp_path: Path, monkeypatch) -> None:
    def fail(*_) -> None:
        raise OSError(28, "No space left on device")

    path = tmp_path / "deck.pptx"
    write_presentation([TITLE], path)
    before = path.read_bytes()
    monkeypatch.setattr(Path, "replace", fail)
    with pytest.raises(BadInput, match="can't be written: No space left"):
        write_presentation([TITLE, TITLE], path)
    assert [*tmp_path.glob("*")] == [path] and path.read_bytes() == before


def test_without_the_extra_the_command_names_it_before_it_plays_anything(tmp_path: Path) -> None:
    program = "import sys; sys.modules['pptx'] = None; from playground.cli import main; main()"
    arguments = ["export", "semester", "--week", "99", "--to", "pptx", "-o", "deck.pptx"]
    ran = subprocess.run(
        [sys.executable, "-c", program, *arguments], cwd=tmp_path, capture_output=True, text=True
    )
    assert ran.returncode == 2 and "python-pptx>=" in ran.stderr
