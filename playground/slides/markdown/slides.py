"""Pages as the slides of Pandoc and Quarto: `#` begins a section, and `##` a slide.

Pandoc takes the highest heading that has text under it for that of slides. So a section's heading
has nothing under it, and its text and notes go to the next slide.
"""

from collections.abc import Iterator, Sequence
from itertools import count
from textwrap import indent

from playground.slides.alt_text import describe_figure
from playground.slides.markdown.blocks import NO_CAPTION, render_alarm, render_blocks
from playground.slides.markdown.document import render_document, render_heading
from playground.slides.markdown.fitting import (
    COMPACT_SIZE,
    HEADING_SIZE,
    TEXT_SIZE,
    fit_page,
    measure_share,
)
from playground.slides.markdown.inline import render_image, render_line
from playground.slides.markdown.pictures import Pictures
from playground.slides.page import Image, Page
from playground.text.styled_text import Line

_LATEX = [
    r"\ifdefined\setbeamersize",
    r"  \setbeamersize{text margin left=4mm, text margin right=4mm}",
    r"  \addtobeamertemplate{frametitle}{}{\vspace{1mm}}",
    r"\fi",
]

_STYLE = f"""\
<style>
.reveal .slides .level2 {{ box-sizing: border-box; padding: 0 48px; text-align: left; }}
.reveal .slides .level2 h2 {{ font-size: {HEADING_SIZE}px; text-transform: none; }}
.reveal .slides .level2 img {{ display: block; margin: 0 auto; max-width: 100%; }}
.reveal .slides .compact {{ font-size: {COMPACT_SIZE}px; }}
</style>"""

_SETTINGS = f"""\
width: 1920
height: 1080
navigationMode: linear
aspectratio: 169
classoption: 10pt
urlcolor: blue
linkcolor: "."
format:
  revealjs:
    include-in-header:
      text: |
{indent(_STYLE, " " * 8)}"""
"""`format` is for Quarto, which drops the raw blocks of `header-includes`. `fontsize` in place of
`classoption` would also reach its reveal.js, and make the text tiny. Coloured links would make
Beamer's sections red, but for a `linkcolor` that means the current one.
"""

_COMPACT = f" {{.compact shrink={round(100 - 100 * COMPACT_SIZE / TEXT_SIZE)}}}"
"""The attributes that make a slide's text smaller: the class in reveal.js, `shrink` in Beamer."""


def render_slides(pages: Sequence[Page], pictures: Pictures) -> str:
    """Render a deck. Its first page is the title."""
    cover, *rest = pages
    parts = []
    notes = cover.speaker_notes
    numbers = count(2)  # the cover is the first slide
    for page in rest:
        notes += page.speaker_notes
        if _is_section(page):
            caption = page.place if page.kind == "lesson" else ""  # a week's is the deck's title
            parts.append(render_heading(1, page.title, caption))
            next(numbers)  # a section's heading gets a slide too
            if not page.text:
                continue
            page = Page("text", "This week", text=page.text)
        parts += _render_slide(page, next(numbers), pictures, notes)
        notes = []
    return render_document(cover, parts, _SETTINGS, _LATEX, _STYLE)


def _is_section(page: Page) -> bool:
    return page.kind in ("week", "lesson") and not page.is_pointer


def _render_slide(
    page: Page, number: int, pictures: Pictures, notes: Sequence[Line]
) -> Iterator[str]:
    place = " · ".join(filter(None, [page.place, f"slide {number}"]))
    fit = fit_page(page._replace(place=place))

    def measure_image(image: Image) -> int:
        return max(int(100 * fit.scale * measure_share(page, image)), 1)

    heading = render_heading(2, page.title, place)
    yield heading + _COMPACT if fit.is_compact else heading
    yield render_blocks(page.text, measure_image)
    if page.figure.elements:
        path = pictures.locate_figure(page)
        yield render_image(describe_figure(page), path, int(100 * fit.scale)) + NO_CAPTION
    yield from map(render_alarm, page.alarms)
    if notes:
        yield "\n".join(["::: notes", "\n\n".join(map(render_line, notes)), ":::"])
