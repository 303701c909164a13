"""The protocol's rules within a narration: as pages of the script, and on request."""

from abc import abstractmethod
from collections.abc import Iterable
from functools import cached_property

from playground.catalog.catalog import ProtocolFile
from playground.catalog.course import CoursePlace
from playground.catalog.parts import Numbering, Until
from playground.catalog.protocol_index import name_module
from playground.catalog.scenario import Question
from playground.player.actions import Upcoming, key_of
from playground.player.narration_text import docstring_lines
from playground.player.questions import Questions
from playground.session.session import Session
from playground.shell import quote
from playground.teaching.lecture.place import LecturePlace
from playground.text.english import join_words
from playground.text.styled_text import Line, join_pages, line, make_visible
from playground.views.lesson_rules import LessonRules
from playground.views.rules import RuleSheet, collect_sheets


class RulesNarrator(Questions):
    """Adds a page to a script for each protocol that it introduces.

    A page shows the numbered rules of one protocol (a sheet, see `views/rules.py`). The key for the
    rules lists all sheets of the run, but only those that the script introduces become pages.

    A script postpones its rules until the position `rules.due` if they would give away an answer.
    Otherwise, or if the lesson opens after that position, the pages are where it opens. Each key
    press there turns one. With two sheets, the screen shows:

    after so many turns      0                         1        2
    opens at position 0      sheet 1                   sheet 2  (the key takes step 1 instead)
    opens at a later step    sheet 1                   sheet 2  the step's narration
    postponed                the step and its answer   sheet 1  sheet 2
    """

    def __init__(self, rules: LessonRules | None, opening: int) -> None:
        """`opening` is the position at which the lesson begins."""
        super().__init__()
        self._rules = rules
        due = rules.due if rules else 0  # 0 unless the script postpones them
        self._pages_position = max(due, opening) if rules else 0
        self._is_postponed = due > 0 and due >= opening
        self._page_turns = 0  # counted by `tell_more`

    @property
    @abstractmethod
    def _done(self) -> int:
        """The position in the script."""

    @abstractmethod
    def _list_protocols(self) -> Iterable[ProtocolFile]:
        """Return the protocols that run."""

    @abstractmethod
    def _list_sheets(self) -> list[RuleSheet]:
        """Return all rules of the run, without what would give away an answer."""

    @cached_property
    def _introduced_sheets(self) -> list[RuleSheet]:
        """The pages. Finding them reads other lessons, so that waits until they are needed."""
        return self._rules.list_introduced() if self._rules else []

    @cached_property
    def has_rules(self) -> bool:
        return bool(self._list_sheets())

    @property
    def _is_at_rules(self) -> bool:
        """Whether the script is at the pages. They wait while a step is shown in parts (`wave`),
        and while the narration does not apply to the run (`withheld`).
        """
        is_there = self._done == self._pages_position
        return is_there and not (self.wave or self.withheld) and bool(self._introduced_sheets)

    @property
    def sheet(self) -> RuleSheet | None:
        """The rules that replace the narration now, if any."""
        # Postponed pages begin with the first turn, since their step is told before them.
        index = self._page_turns - 1 if self._is_postponed else self._page_turns
        if self._is_at_rules and 0 <= index < len(self._introduced_sheets) and not self.concluded:
            return self._introduced_sheets[index]
        return None

    def _question(self) -> tuple[Question | None, int]:
        """A page of rules replaces the question too."""
        return (None, 0) if self.sheet else super()._question()

    @property
    def turns_page(self) -> bool:
        """Whether `tell_more` would show rules, or the step that they precede."""
        if not self._is_at_rules or self.open:  # an open question gets its answer first
            return False
        pages = len(self._introduced_sheets)
        if self._pages_position:  # the step's narration is a page too; position 0 has none
            pages += 1
        return self._page_turns + 1 < pages

    @property
    def upcoming(self) -> Upcoming:
        """The footer's name for what comes next, unless that is a step or an answer."""
        return "conclusion" if self.concludes_next else ""

    @property
    def concludes_next(self) -> bool:
        return super().concludes_next and not self.turns_page

    @property
    def has_more(self) -> bool:
        return super().has_more or self.turns_page

    def tell_more(self) -> bool:
        if not self.turns_page:
            return super().tell_more()
        self._page_turns += 1
        return True

    def turn_all_pages(self) -> None:
        """Show what was shown last at this position, after going back to it."""
        while self.turns_page:
            self._page_turns += 1

    def tell_less(self) -> bool:
        # A step's question comes before its postponed pages, and after other pages.
        is_on_page = self._is_at_rules and self._page_turns > 0 and not self.concluded
        if is_on_page and (self.question is None or not self.answered):
            self._page_turns -= 1
            return True
        return super().tell_less()

    @property
    def until(self) -> Until:
        """The position in the script, as `--until` would name it."""
        return self.origin[1].until(self._done) if self.origin else 0

    def reset_question(self, number: int) -> None:
        super().reset_question(number)
        self._page_turns = 0

    def sheet_hint(self) -> Line:
        """Return the keys for a page of rules."""
        following = "continues" if self._done or self.turns_page else "starts the script"
        return line(
            (f"{key_of('next')} ", "key"),
            f"{following}. ",
            (f"{key_of('rules')} ", "key"),
            "shows the rules at any time.",
        )

    @property
    def _answered_up_to(self) -> int:
        """The position up to which the user has seen every answer."""
        return self._done - 1 if self.open or self.wave else self._done

    @property
    def withholds_rules(self) -> bool:
        """Whether the script postpones its rules, and their step has not been answered yet."""
        return self._rules is not None and self._answered_up_to < self._rules.due

    def announce_rules(self) -> list[Line]:
        """Say when the postponed rules of the protocols that the script introduces come, if any."""
        if self._rules is None or not self.withholds_rules or not self._introduced_sheets:
            return []
        titles = make_visible(join_words([sheet.title for sheet in self._introduced_sheets]))
        when = f"after step {self._rules.due_step}, because they would give away an answer"
        return [line("New in this lesson: ", (titles, "strong"), f". The rules follow {when}.")]

    def describe_rules(self, selected: Session | None = None) -> list[Line]:
        """Return all rules of the run, or when they come, or what is known instead.

        In a comparison, those of the `selected` lane come first.
        """
        sheets = self._list_sheets()
        if selected is not None:
            first = {sheet.protocol for sheet in collect_sheets(selected, discreet=True)}
            sheets.sort(key=lambda sheet: sheet.protocol not in first)
        if sheets and self._rules is not None and self.withholds_rules:
            when = f"This lesson shows the rules after step {self._rules.due_step}"
            return [line(f"{when}, because they would give away an answer.")]
        missing = self._list_without_rules(sheets)
        if not sheets:
            return join_pages([_note_missing(each), *docstring_lines(each)] for each in missing)
        notes = [[_note_missing(each)] for each in missing]
        return join_pages([*notes, *(sheet.draw() for sheet in sheets)])

    def _list_without_rules(self, sheets: Iterable[RuleSheet]) -> list[ProtocolFile]:
        """Return the protocols of the run that none of these sheets is about, each once."""
        stated = {sheet.protocol for sheet in sheets}
        protocols = {name_module(each.module): each for each in self._list_protocols()}
        return [each for name, each in protocols.items() if name not in stated]

    def resume(self, here: LecturePlace) -> None:
        """Tell as much of the current step as a lecture had told, and take its votes."""
        told = here.told, here.concluded, here.rules
        while (self.answered, self.concluded, self.sheet.protocol if self.sheet else "") != told:
            if not self.tell_more():
                break
        self.votes.update(dict(here.votes))
        self.lectured = here.presented

    def adopt(self, here: LecturePlace) -> None:
        """Mirror the lecturer's screen, including the sheet that it shows.

        Which sheets a script introduces depends on the lecturer's course. So the one that `here`
        names, if any, becomes the only page, at the current position.
        """
        self._introduced_sheets = []  # or a page would hide the question that is being copied
        super().adopt(here)
        shown = [sheet for sheet in self._list_sheets() if sheet.protocol == here.rules]
        self._introduced_sheets = shown
        self._pages_position = self._done
        self._is_postponed = False
        self._page_turns = 0


def _note_missing(protocol: ProtocolFile) -> Line:
    name = make_visible(protocol.name)
    command = f"playground explain {quote(name)}"
    return line(f"{name} has no numbered rules of its own. ", (command, "code"), " shows its code.")


def find_opening(numbering: Numbering, place: CoursePlace | None) -> int:
    """Return the position at which a lesson begins: its start in a course, or else 0."""
    is_taught = place is not None and not place.file.is_index
    return numbering.count(place.part.start) if place and is_taught else 0
