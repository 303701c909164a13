"""Assembles a presentation: a slide for each page, speaker notes, and sections."""

from __future__ import annotations

from collections.abc import Sequence
from io import BytesIO

from pptx.opc.constants import CONTENT_TYPE, RELATIONSHIP_TYPE
from pptx.opc.packuri import PackURI
from pptx.oxml.slide import CT_NotesSlide
from pptx.parts.slide import NotesSlidePart
from pptx.presentation import Presentation
from pptx.slide import NotesMaster, Slide

from playground.teaching.slides.page import Page
from playground.teaching.slides.powerpoint.filling import fill_slide
from playground.teaching.slides.powerpoint.markup import parse, quote
from playground.teaching.slides.powerpoint.paragraphs import render_note
from playground.teaching.slides.powerpoint.signature import UNSIGNED, sign
from playground.teaching.slides.powerpoint.template import create_presentation
from playground.text.styled_text import Line, make_visible

MAX_PROPERTY_LENGTH = 255

SECTIONS_EXTENSION = "{521415D9-36F7-43E2-AB2F-B90AF26B5E84}"
POWERPOINT_2010 = "http://schemas.microsoft.com/office/powerpoint/2010/main"


def render_presentation(pages: Sequence[Page]) -> bytes:
    """Return the content of the file. Raises BadInput."""
    presentation, layouts = create_presentation()
    layout_of = {"figure": layouts.figure, "text": layouts.text}
    for number, page in enumerate(pages, 1):
        slide = presentation.slides.add_slide(layout_of.get(page.kind, layouts.title))
        fill_slide(slide, page)
        if page.speaker_notes:
            _add_notes(slide, number, page.speaker_notes, presentation.notes_master)
    _add_sections(presentation, pages)
    presentation.core_properties.title = make_visible(pages[0].title)[:MAX_PROPERTY_LENGTH]
    presentation.core_properties.identifier = UNSIGNED
    file = BytesIO()
    presentation.save(file)
    return sign(file.getvalue())


def _add_notes(slide: Slide, number: int, notes: Sequence[Line], master: NotesMaster) -> None:
    """Do what `Slide.notes_slide` does, which visits all parts of the file to find a free name."""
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
    kind = "week" if sum(page.kind == "week" for page in pages) > 1 else "lesson"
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
