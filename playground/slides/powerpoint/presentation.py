"""Assembles a presentation: a slide for each page, speaker notes, and sections.

For each new slide and page of notes, python-pptx searches all earlier ones for a free name and id.
That takes quadratic time, so both are added here, under the number of their page.
"""

from collections.abc import Sequence
from io import BytesIO

from pptx.opc.constants import CONTENT_TYPE, RELATIONSHIP_TYPE
from pptx.opc.packuri import PackURI
from pptx.oxml.slide import CT_NotesSlide
from pptx.parts.slide import NotesSlidePart, SlidePart
from pptx.presentation import Presentation
from pptx.slide import NotesMaster, Slide, SlideLayout

from playground.slides.page import Page
from playground.slides.powerpoint.filling import fill_slide
from playground.slides.powerpoint.markup import parse, quote
from playground.slides.powerpoint.paragraphs import render_note
from playground.slides.powerpoint.signature import UNSIGNED, sign
from playground.slides.powerpoint.template import create_presentation
from playground.text.styled_text import Line, make_visible

MAX_PROPERTY_LENGTH = 255

FIRST_SLIDE_ID = 256

SECTIONS_EXTENSION = "{521415D9-36F7-43E2-AB2F-B90AF26B5E84}"
POWERPOINT_2010 = "http://schemas.microsoft.com/office/powerpoint/2010/main"


def render_presentation(pages: Sequence[Page]) -> bytes:
    """Return the content of the file."""
    presentation, layouts = create_presentation()
    layout_of = {"figure": layouts.figure, "text": layouts.text}
    notes_master = presentation.notes_master
    for number, page in enumerate(pages, 1):
        slide = _add_slide(presentation, number, layout_of.get(page.kind, layouts.title))
        fill_slide(slide, page, number)
        if page.speaker_notes:
            _add_notes(slide, number, page.speaker_notes, notes_master)
    _add_sections(presentation, pages)
    presentation.core_properties.title = make_visible(pages[0].title)[:MAX_PROPERTY_LENGTH]
    presentation.core_properties.identifier = UNSIGNED
    file = BytesIO()
    presentation.save(file)
    return sign(file.getvalue())


def _add_slide(presentation: Presentation, number: int, layout: SlideLayout) -> Slide:
    name = PackURI(f"/ppt/slides/slide{number}.xml")
    package = presentation.part.package
    # python-pptx has no annotations for this method.
    part = SlidePart.new(name, package, layout.part)  # type: ignore[no-untyped-call]
    link = presentation.part.rels._add_relationship(RELATIONSHIP_TYPE.SLIDE, part)
    entry = f'<p:sldId id="{FIRST_SLIDE_ID + number - 1}" r:id="{link}"/>'
    presentation.element.get_or_add_sldIdLst().extend(parse(entry))
    slide: Slide = part.slide
    slide.shapes.clone_layout_placeholders(layout)
    return slide


def _add_notes(slide: Slide, number: int, notes: Sequence[Line], master: NotesMaster) -> None:
    name = PackURI(f"/ppt/notesSlides/notesSlide{number}.xml")
    part = NotesSlidePart(
        name, CONTENT_TYPE.PML_NOTES_SLIDE, slide.part.package, CT_NotesSlide.new()
    )
    part.relate_to(master.part, RELATIONSHIP_TYPE.NOTES_MASTER)
    part.relate_to(slide.part, RELATIONSHIP_TYPE.SLIDE)
    slide.part.relate_to(part, RELATIONSHIP_TYPE.NOTES_SLIDE)
    part.notes_slide.clone_master_placeholders(master)
    [empty] = part.notes_slide.notes_placeholder.element.xpath("p:txBody/a:p")
    empty.getparent().extend(parse("".join(map(render_note, notes))))
    empty.getparent().remove(empty)


def _add_sections(presentation: Presentation, pages: Sequence[Page]) -> None:
    """Begin a section at each week, or at each lesson if there is at most one week."""
    weeks = [page for page in pages if page.kind == "week"]
    kind = "week" if len(weeks) > 1 else "lesson"
    starts = [n for n, page in enumerate(pages) if n == 0 or page.kind == kind]
    if len(starts) == 1:
        return
    ids = presentation.element.xpath("p:sldIdLst/p:sldId/@id")
    sections = []
    for start, end in zip(starts, [*starts[1:], len(pages)], strict=True):
        slides = "".join(f'<p14:sldId id="{each}"/>' for each in ids[start:end])
        name = quote(pages[start].title[:MAX_PROPERTY_LENGTH])
        sections.append(
            f'<p14:section name="{name}" id="{{00000000-0000-4000-8000-{start:012X}}}">'
            f"<p14:sldIdLst>{slides}</p14:sldIdLst></p14:section>"
        )
    extension = (
        f'<p:extLst><p:ext uri="{SECTIONS_EXTENSION}">'
        f'<p14:sectionLst xmlns:p14="{POWERPOINT_2010}">{"".join(sections)}</p14:sectionLst>'
        "</p:ext></p:extLst>"
    )
    presentation.element.extend(parse(extension))
