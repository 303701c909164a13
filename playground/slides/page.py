"""A page of lecture material: what all writers get, in place of a script.

A page says what is shown, and fits on one 16:9 slide. Its figure is drawn already. Its text is not
wrapped, so that each writer can use the paragraphs, lists and tables of its own format.
"""

from collections.abc import Sequence
from typing import Literal, NamedTuple

from playground.slides.slide import Figure
from playground.text.blocks import Block, Image, Paragraph, Role, Table
from playground.text.styled_text import Line, line

__all__ = ["Block", "Image", "Page", "PageKind", "Paragraph", "Role", "Table"]

PageKind = Literal["course", "week", "lesson", "text", "figure"]
"""The first three are title pages, each of which begins a section."""

CHOICE_NUMBER_TAG = "choice number"
RIGHT_CHOICE_TAG = "right"
"""These tags mark the number before a choice, and the right choice after a repeated question. They
have no other use, so a writer can tell both by them, also after a paragraph has been split."""

RIGHT_CHOICE_SIGN = "✓"


class Page(NamedTuple):
    """A page. Only one of the kind "text" has tables and images.

    place   its part in a lesson or course, such as "question"; on a title page, the caption
    size    the font size at which its text fits
    figure  drawn between the heights `top` and `bottom` of a slide
    alarms  failing verdicts and unmet expectations, which stand between the figure and the text
    notes   the lecturer's private notes
    step    the script's step, such as "3 of 8". It is not drawn, as steps are not slides
    is_failure   its alarms report a failure, and not only the loss of what is not promised
    replaces_run it closes a lesson whose run is too long to draw
    spare        if it does so with text alone, a page with the nodes' state, for its figure's file
    """

    kind: PageKind
    title: str
    place: str = ""
    text: Sequence[Block] = ()
    size: int = 0
    figure: Figure = Figure(())
    top: int = 0
    bottom: int = 0
    alarms: Sequence[Line] = ()
    notes: Sequence[Line] = ()
    step: str = ""
    is_failure: bool = True
    replaces_run: bool = False
    spare: Page | None = None

    @property
    def position(self) -> str:
        """Its step and its place, such as "step 3 of 8 · question"."""
        step = f"step {self.step}" if self.step else ""
        return " · ".join(filter(None, [step, self.place]))

    @property
    def is_pointer(self) -> bool:
        """Whether it stands for a lesson that an index has shown before, and names its slide."""
        return self.kind == "lesson" and bool(self.text)

    @property
    def alarm_fill(self) -> str:
        return "alarm" if self.is_failure else "card"

    @property
    def paragraphs(self) -> list[Paragraph]:
        return [block for block in self.text if isinstance(block, Paragraph)]

    @property
    def speaker_notes(self) -> list[Line]:
        """The private notes, and then what the figure leaves out."""
        notes = [*self.notes]
        if omitted := "; ".join(self.figure.remarks):
            notes.append(line(f"About the figure: {omitted}."))
        return notes

    def omit_speaker_notes(self) -> Page:
        return self._replace(notes=(), figure=self.figure._replace(remarks=()))
