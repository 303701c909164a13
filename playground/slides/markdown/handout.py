"""Pages as a handout for students: running text without notes, and with the answers last.

Slides repeat a step's narration under each of its figures, and a figure over each part of a long
text. A handout prints each once. Figures are numbered, so that text can refer to an earlier one.
"""

from collections.abc import Hashable, Sequence
from functools import partial
from itertools import pairwise

from playground.slides.alt_text import describe_figure
from playground.slides.markdown.blocks import render_alarm, render_blocks
from playground.slides.markdown.document import render_document, render_heading
from playground.slides.markdown.fitting import measure_share
from playground.slides.markdown.inline import render_image, render_plain
from playground.slides.markdown.pictures import Pictures
from playground.slides.page import RIGHT_CHOICE_TAG, Block, Image, Page, Paragraph
from playground.slides.slide import Shape, Text
from playground.text.styled_text import Line, line

_SETTINGS = "geometry: margin=2cm\nlinks-as-notes: true"
"""On paper, a link's address is a footnote."""

_LATEX = [r"\interlinepenalty=10000"]
"""A sheet ends between paragraphs, and so not between a figure and its caption. No paragraph is
longer than a slide.
"""

PICTURE_PERCENT = 80
"""Of the text's width. Three figures then fit on a sheet, and their labels are about 6 pt."""


def render_handout(pages: Sequence[Page], pictures: Pictures) -> str:
    """Render a handout. The first page is its title."""
    cover, *rest = pages
    handout = _Handout(pictures, cover)
    for page, following in zip(rest, _list_following_kinds(rest), strict=True):
        handout.add(page, is_within_lesson=following == "figure")
    return render_document(cover, handout.finish(), _SETTINGS, _LATEX)


def _list_following_kinds(pages: Sequence[Page]) -> list[str]:
    """Return for each page the kind of the next one that is not text."""
    kinds = []
    kind = ""
    for page in reversed(pages):
        kinds.append(kind)
        if page.kind != "text":
            kind = page.kind
    return kinds[::-1]


class _Handout:
    def __init__(self, pictures: Pictures, cover: Page) -> None:
        self._pictures = pictures
        self._parts: list[str] = []
        self._level = 1  # of the headings of lessons
        self._title = cover.title  # the last heading
        self._lesson = cover.title  # the last of a lesson
        self._answers: list[list[Page]] = []  # the pages that answer each question
        self._printed: list[Page] = []  # the page of each figure
        self._numbers: dict[str | bytes, int] = {}  # of the figures, by their files' content
        self._numbers_by_content: dict[Hashable, int] = {}
        self._last_number = 0  # of the figure that the reader has last been shown or sent to
        self._narration: list[Paragraph] = []  # of the last page with a figure
        self._alarms: Sequence[Line] = ()

    def add(self, page: Page, is_within_lesson: bool) -> None:
        if any(paragraph.role == "answer" for paragraph in page.paragraphs):
            self._answers[-1].append(page)
        elif page.kind == "figure" or any(each.role != "narration" for each in page.paragraphs):
            self._add_step(page)
        elif page.replaces_run:
            self._add_closing_text(page)
        elif not page.is_pointer:  # a handout has no slide numbers to point to
            self._add_heading(page, is_within_lesson)
            self._add_blocks(page, page.text)
            self._add_figure(page)

    def finish(self) -> list[str]:
        """Add the answers, and return all parts."""
        if self._answers:
            self._parts += ["```{=latex}\n\\clearpage\n```", render_heading(1, "Answers")]
        for number, pages in enumerate(self._answers, 1):
            self._add_answer(number, pages)
        return self._parts

    def _add_heading(self, page: Page, is_within_lesson: bool) -> None:
        """Add a page's title, unless it only continues the previous page of text."""
        if page.kind == "text" and page.title == self._title:
            return
        self._title = page.title
        if page.kind == "text" and is_within_lesson:  # a heading would claim the steps after it
            self._parts.append(f"**{render_plain(page.title)}**")
            return
        self._parts.append(render_heading(1 if page.kind == "week" else self._level, page.title))
        if page.kind == "week":
            self._level = 2
        if page.kind == "lesson":
            self._lesson = page.title
        self._narration = []
        self._alarms = ()

    def _add_closing_text(self, page: Page) -> None:
        """Add text that closes a lesson. Its title stands before it only if that names a lane."""
        if page.title != self._lesson:
            self._parts.append(f"**{render_plain(page.title)}**")
        self._add_blocks(page, page.text)

    def _add_step(self, page: Page) -> None:
        """Add a page's narration if it is new, then its figure, and then any question."""
        narration = [each for each in page.paragraphs if each.role == "narration"]
        if narration != self._narration:
            self._add_blocks(page, narration)
        self._narration = narration
        self._add_figure(page)
        self._add_alarms(page)
        question = [each for each in page.paragraphs if each.role != "narration"]
        is_open = self._answers and not self._answers[-1]  # a long question takes several pages
        if question and not is_open:  # it begins here, and `add` collects its answer's pages
            self._answers.append([])
            question = _label(f"Question {len(self._answers)}.", question)
        self._add_blocks(page, question)

    def _add_answer(self, number: int, pages: Sequence[Page]) -> None:
        """Add the answer to question `number`: its text once, and then its figures."""
        text = pages[0].paragraphs
        for before, page in pairwise(pages):
            if page.text != before.text:  # or it only shows another figure
                text += page.paragraphs
        self._add_blocks(pages[0], _label(f"Question {number}.", _drop_question(text)))
        self._last_number = 0  # so that each answer shows or names its figure
        self._alarms = ()
        for page in pages:
            self._add_figure(page, is_answer=True)
            self._add_alarms(page)

    def _add_blocks(self, page: Page, blocks: Sequence[Block]) -> None:
        self._parts.append(render_blocks(blocks, partial(_measure_image, page)))

    def _add_alarms(self, page: Page) -> None:
        self._parts += [render_alarm(each) for each in page.alarms if each not in self._alarms]
        self._alarms = page.alarms

    def _add_figure(self, page: Page, is_answer: bool = False) -> None:
        """Print a new figure, or refer to an earlier one unless the reader has just seen it."""
        if not page.figure.elements:
            return
        path = self._pictures.locate_figure(page)
        content = self._pictures.files[path]
        number = self._numbers.get(content) or self._find_redrawn(page, is_answer)
        if not number:
            number = self._print_figure(page, path)
        elif number != self._last_number:
            self._parts.append(f"*See figure {number}.*")
            self._alarms = self._printed[number - 1].alarms
        self._numbers[content] = number
        self._last_number = number

    def _print_figure(self, page: Page, path: str) -> int:
        self._printed.append(page)
        number = len(self._printed)
        self._numbers_by_content[_list_contents(page)] = number
        image = render_image(describe_figure(page), path, PICTURE_PERCENT)
        subject = " · ".join(filter(None, [page.title, page.place]))
        caption = render_plain(f"Figure {number}: {subject}")
        self._parts.append(f"{image}\\\n*{caption}*")
        return number

    def _find_redrawn(self, page: Page, is_answer: bool) -> int:
        """Return the number of the figure that this one repeats at another height, or 0.

        A step may repeat the last figure, and an answer any of its lesson.
        """
        number = self._numbers_by_content.get(_list_contents(page), 0)
        if not number or self._printed[number - 1].bottom == page.bottom:
            return 0  # at the same height, a different file is a different figure
        return number if is_answer or number == self._last_number else 0


def _list_contents(page: Page) -> Hashable:
    """Return what a figure shows, without the positions."""
    contents: list[Hashable] = [page.title]
    for element in page.figure.elements:
        match element:
            case Text():
                contents.append((element.cells, element.faded))
            case Shape():
                contents.append((element.name, element.stroke, element.fill, element.dashes))
    return tuple(contents)


def _measure_image(page: Page, image: Image) -> int:
    return max(int(PICTURE_PERCENT * measure_share(page, image)), 1)


def _label(label: str, text: Sequence[Paragraph]) -> list[Paragraph]:
    first, *rest = text
    return [first._replace(cells=line((f"{label} ", "strong"), *first.cells)), *rest]


def _drop_question(answer: Sequence[Paragraph]) -> Sequence[Paragraph]:
    """Return an answer from the right choice on. A slide repeats the question before that."""
    for index, paragraph in enumerate(answer):
        tags = [tag for _, tag in paragraph.cells]
        if RIGHT_CHOICE_TAG in tags:
            cells = paragraph.cells[tags.index(RIGHT_CHOICE_TAG) :]
            return [paragraph._replace(cells=cells), *answer[index + 1 :]]
    return answer
