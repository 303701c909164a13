"""A review: the missed questions, asked again one after another, each within its lesson."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from playground.catalog.course import CoursePlace, load_script
from playground.catalog.parts import Numbering, Until
from playground.player.actions import key_of
from playground.player.answers import AnswerRecord, LessonQuestion
from playground.text.english import format_count
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, join_pages


@dataclass(frozen=True)
class Review:
    """A position in a review: the question `number`, counted from 0.

    origin  the last part of the week whose score page began it; None if the menu did
    """

    questions: Sequence[LessonQuestion]
    origin: CoursePlace | None = None
    number: int = 0

    @property
    def asked(self) -> LessonQuestion:
        return self.questions[self.number]

    @property
    def until(self) -> Until:
        """The step or part at which the question is open. Raises BadInput."""
        return Numbering(load_script(self.asked.script).step).until(self.asked.position)

    @property
    def following(self) -> Review | None:
        """The next question that is still missed. Playing on may have settled some."""
        later = [n for n in self._list_still_missed() if n > self.number]
        return replace(self, number=later[0]) if later else None

    @property
    def heading(self) -> str:
        return f"missed question {self.number + 1} of {len(self.questions)}"

    def describe_keys(self, next_key: str, has_more: bool) -> str:
        """Return the keys that go on, once no question is open."""
        onward = "next missed question" if self.following else "ends the review"
        playing = f" · {next_key} continues this lesson" if has_more else ""
        return f"{key_of('app.following')} {onward}{playing}"

    def summarize(self) -> str:
        total = len(self.questions)
        missed = len(self._list_still_missed())
        settled = f"{total - missed} of {format_count(total, 'missed question')} now right"
        return f"{settled}; {missed} will come back" if missed else settled

    def retell(self) -> list[Line]:
        """Return the narration before the question's own, step by step. Raises BadInput."""
        tables = load_script(self.asked.script).step[: self.asked.position - 1]
        told = (parse_paragraphs(table.say) for table in tables if table.say.strip())
        return join_pages(told)

    def _list_still_missed(self) -> list[int]:
        missed = {(asked.script, asked.position) for asked in AnswerRecord().list_missed()}
        places = ((asked.script, asked.position) for asked in self.questions)
        return [n for n, place in enumerate(places) if place in missed]
