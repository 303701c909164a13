"""Chooses the narration of one run: a script's step, a challenge's task or a search's trace.

`page` shows the first of these that applies:

1. the trace that a search found (`trail`), while the user follows it
2. without a script, only a note on a lane's copy or on the given state, if there is one
3. in a challenge, the feedback on a claim that its goal is impossible, or else the grade
4. the reason why the narration is withheld: the run differs from what the script describes
5. a page of rules
6. the opening page, before the script's first step
7. a challenge's hint, which is a step of its script without commands
8. the script's current step, or the conclusion after the last one

One step may take several key presses. The base classes keep track of how much of it has been shown:

    wave         the group of the step's events that is on the screen; None once its result is
    open         its question waits for an answer; afterwards it is `answered`
    sheet        the page of rules that replaces its narration, if any
    has_more     the next key shows more of this step, instead of executing the next one

`Questions` has a timeline of the script's end, with `_is_over`, `finished` and `concluded`.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from itertools import chain
from typing import TYPE_CHECKING, NamedTuple

from playground.catalog.catalog import ProtocolFile
from playground.catalog.joining import NarratedStep
from playground.catalog.scenario import Question
from playground.player.action_ids import ActionId
from playground.player.actions import Upcoming, key_of
from playground.player.challenge_status import ChallengeStatus
from playground.player.divergence import Divergence
from playground.player.first_lessons import CLAIMED_FILE, record_completed
from playground.player.hints import Hints
from playground.player.narration_text import (
    answer_hint,
    conclusion_lines,
    docstring_lines,
    failure_line,
    format_sources,
    given_line,
    lane_line,
    next_part_hint,
    question_lines,
    recap,
    trace_lines,
)
from playground.player.open_session import OpenSession
from playground.player.rule_pages import RulesNarrator, find_opening
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback, PlayedStep
from playground.session.verbs import StepVerb
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible, plain_text
from playground.views.lesson_rules import LessonRules
from playground.views.rules import RuleSheet, collect_sheets

if TYPE_CHECKING:
    from playground.checking.findings.report import Trail
    from playground.core import Envelope
    from playground.notation.commands import Command

WRAPPING_LOSS = 3
"""The estimated columns of a line that stay empty because its next word does not fit."""

END_LINE = line(("End of the script. Continue on your own.", "kind"))


class StoryPage(NamedTuple):
    """The narration of one step, in the parts that a screen places separately.

    recap   a summary of the steps that were skipped on opening
    text    what goes above the stage, as far as it fits; if empty, the last event is shown there
    prompt  what goes below the stage: a question, a challenge's task, rules, or the keys to press
    """

    recap: list[Line]
    text: list[Line]
    prompt: list[Line]


class ScriptNarrator(RulesNarrator):
    """Narrates the script of an open session."""

    def __init__(self, opened: OpenSession) -> None:
        super().__init__(_plan_rules(opened), _find_opening(opened))
        self._opened = opened
        self.hints = Hints(opened)
        self._playback = opened.playback
        self._challenge = ChallengeStatus(opened)
        self.par = self._challenge.par  # the number of moves to compare a solution with
        self.trail: Trail | None = None  # the trace that a search found
        self._divergence: Divergence | None = None
        # The position of the file's key `start`, to which its recap belongs. The session may have
        # opened elsewhere, because of a course or `--until`.
        self._start = 0
        self._skipped_to_start = False  # whether the steps up to there were played unseen
        if script := opened.playback:
            self.origin = script.file.path, script.numbering  # for the record of answers
            self._divergence = Divergence(script)
            self._start = script.numbering.count(script.scenario.start)
            self._skipped_to_start = script.position >= self._start

    @property
    def _done(self) -> int:
        return self._playback.position if self._playback else 0

    def _list_protocols(self) -> list[ProtocolFile]:
        return [self._opened.session.protocol]

    def _list_sheets(self) -> list[RuleSheet]:
        if self._rules is None:
            return collect_sheets(self._opened.session, discreet=False)  # no answer to give away
        return self._rules.list_all(self._answered_up_to, self.solved)

    @property
    def _is_at_rules(self) -> bool:
        if self._challenge.task and self._opened.attempt and self._opened.attempt.has_begun:
            return False  # starting over returns to the task
        return super()._is_at_rules and self.walked is None and not self.is_past_step

    @property
    def withholds_rules(self) -> bool:
        return super().withholds_rules and not self.solved

    @property
    def walked(self) -> int | None:
        """The number of steps taken along the search's trace, or None if the run is not on it."""
        return self.trail.at(self._opened.session) if self.trail is not None else None

    def max_step_lines(self, columns: int) -> int:
        """Estimate the lines of the script's longest narration, without its question."""
        script = self._playback
        assert script is not None
        # The paragraphs at each position from 0 on, and then those of the conclusion.
        pages = [[script.session.protocol.title]]
        pages += [step.say.split("\n\n") for step in script.scenario.step]
        pages.append([plain_text(each) for each in conclusion_lines(self._lesson)])
        pages[self._start] += map(plain_text, recap(script.scenario, self._start))
        room = columns - WRAPPING_LOSS  # wrapping every step would delay the start
        return max(sum(len(text.strip()) // room + 1 for text in page) for page in pages)

    @property
    def has_script(self) -> bool:
        """Whether there is anything to narrate: steps, a challenge or exercises."""
        playback = self._playback
        return playback is not None and bool(
            playback.total or playback.scenario.challenge or playback.scenario.exercise
        )

    @property
    def found_more(self) -> bool:
        """Whether the search's trace has another step."""
        trail = self.trail
        position = self.walked
        return trail is not None and position is not None and position < len(trail.answer.sentences)

    @property
    def place(self) -> str:
        """The position in the trace or the script, such as "3 of 8"; "" without either."""
        if self.trail is not None and (position := self.walked) is not None:
            return f"{position} of {len(self.trail.answer.sentences)}"
        return self._playback.place if self._playback and self._playback.total else ""

    @property
    def heading(self) -> str:
        """The position, and whether the run has left an unfinished script."""
        if self.trail is not None and self.walked is not None:
            return f"{self.trail.answer.name} · {self.place}"
        if self._challenge.has_unjudged_claim:
            return "claimed impossible"
        if self._challenge.task is not None:
            return "✓ challenge solved" if self.solved else self._describe_unsolved()
        left = self._opened.has_left_script and not self._is_over
        return f"{self.place} · off script" if left else self.add_wave(self.place)

    def _describe_unsolved(self) -> str:
        progress = self.place if self._opened.has_commands else self.hints.describe()
        return f"challenge · {progress}" if progress else "challenge"

    @property
    def has_hint(self) -> bool:
        """Whether an unsolved challenge has a hint left, as its script's next step."""
        return self.hints.left > 0 and not self.solved

    @property
    def upcoming(self) -> Upcoming:
        """The footer's name for what the next key shows; the rest of this step precedes a hint."""
        return "hint" if self.has_hint and not self.has_more else super().upcoming

    def record(self, played: PlayedStep) -> list[Expectation]:
        """Record the result of a step and return its unmet expectations."""
        assert self._divergence is not None
        self._divergence.record(played)
        if played.number <= self._start:  # the user is seeing the steps that were skipped
            self._skipped_to_start = False
        self._challenge.record_step()
        self.reset_question(played.number)
        return [*self._divergence.failed]

    @property
    def withheld(self) -> Line:
        """Why the narration may be false of this run; empty if it holds."""
        return self._divergence.reason if self._divergence else ()

    @property
    def proof(self) -> int | None:
        """The session step that demonstrates the question's answer, once that is revealed."""
        if self.question is None or not self.answered or self._playback is None:
            return None
        return self._playback.proof(self._question_key)

    @property
    def narrated(self) -> NarratedStep | None:
        """The step whose events the stage is to show, as long as the run follows the script."""
        playback = self._playback
        if playback is None or playback.is_past_step or self.withheld:
            return None
        return playback.joining.find_narrated(playback.position, playback.find_end)

    def current_text(self) -> list[Line]:
        """Return the current step's narration or, before the first step, the protocol's title."""
        playback = self._playback
        assert playback is not None
        if reason := self.withheld:
            return [reason]
        if sheet := self.sheet:
            return sheet.draw()
        if self.concluded:
            return conclusion_lines(self._lesson)
        if not playback.position:
            return [line(make_visible(playback.session.protocol.title))]
        return parse_paragraphs(playback.scenario.step[playback.position - 1].say)

    def _given_lines(self) -> list[Line]:
        """Return a note on the values that were filled in to complete a given state. It is shown
        until the user has taken a step from there.
        """
        session = self._opened.session
        has_begun = self._opened.played and session.state.step > 0
        return [given_line(session.given)] if session.given and not has_begun else []

    @property
    def _is_over(self) -> bool:
        return self._playback is not None and self._playback.over

    @property
    def _lesson(self) -> str:
        """The conclusion of a plain script. A challenge and a tutorial have it in their result."""
        playback = self._playback
        if playback is None or not playback.total:
            return ""
        return "" if self._challenge.task or playback.scenario.exercise else playback.conclusion

    @property
    def solved(self) -> bool:
        return self._challenge.solved

    def describe_task(self) -> list[Line]:
        """Return a challenge's goal and allowed moves; [] for any other script."""
        return self._challenge.describe_task()

    def record_progress(self) -> None:
        """Remember a finished lesson or an answered challenge. A tutorial records itself."""
        playback = self._playback
        is_completed = self.solved if self._challenge.task else self.finished
        if playback and self._challenge.has_unjudged_claim:
            record_completed(playback.file.path, CLAIMED_FILE)
        if playback and is_completed and not playback.scenario.exercise:
            record_completed(playback.file.path)
        if is_completed and self._challenge.task:
            self._opened.journal.mark_solved()

    @property
    def opens_midway(self) -> bool:
        """Whether this is the step at which the script opened, with earlier ones left unseen."""
        return self._skipped_to_start and self._start > 1 and self._done == self._start

    def _find_question(self) -> tuple[Question | None, int]:
        playback = self._playback
        if playback is None or not playback.position or self.withheld:
            return None, 0
        return playback.scenario.step[playback.position - 1].ask, playback.position

    def lines(self) -> list[Line]:
        """Return the narration for a view that has room for all of it: the page, and details."""
        playback = self._playback
        lines = [*chain(*self.page())]
        if self.walked is not None or self._challenge.grade:
            return lines  # a trace or a grade is not about a step of the script
        if playback is None:
            return self._free_play_lines
        is_off_script = not playback.is_in_sync
        if self.withheld and is_off_script:  # the step's commands do not explain this state
            return lines
        position = playback.position
        if not position:  # no commands have run yet, so cite the scenario's sources instead
            return [*lines, *format_sources(playback.scenario.seeds)]
        # One key press may have played several joined steps.
        shown = playback.joining.list_shown(position)
        commands = [command for step in shown for command in step.do]
        return [*lines, line((make_visible(" · ".join(commands)), "dim"))] if commands else lines

    def describe_idle(self) -> str:
        """Say which keys let an idle run go on, unless an exercise would refuse them."""
        return "" if self.is_guided else self._opened.why_idle()

    # The next eight members are hooks for `TutorialNarrator`.

    @property
    def exercise(self) -> list[Line]:
        """The text of the exercise that waits for the user, if there is one."""
        return []

    @property
    def taught_actions(self) -> tuple[ActionId, ...] | None:
        """The actions that a tutorial has introduced, most relevant first; None outside one."""
        return None

    @property
    def form_values(self) -> dict[str, str]:
        """The values with which a tutorial's exercise starts a form."""
        return {}

    def record_action(self, action: ActionId) -> None:
        """Take note of an action of the user's that adds no command to the session."""

    @property
    def is_guided(self) -> bool:
        """Whether an exercise waits that accepts only its own command."""
        return False

    def refuse_action(self, action: str) -> str:
        """Say why an exercise does not accept the action of a key, or return ""."""
        return ""

    def refuse_commands(self, commands: Sequence[Command]) -> str:
        """Say why an exercise does not accept these commands as its solution, or return ""."""
        return ""

    @property
    def required_message(self) -> int | None:
        """The key of the message on which an exercise must act, if it names one."""
        return None

    def find_forbidden(self, selected: Envelope | None) -> frozenset[StepVerb]:
        """Return the verbs that the rules of an unsolved challenge exclude now."""
        if self._challenge.task is None or self.solved:
            return frozenset()
        return self._challenge.task.find_forbidden(self._opened.session.world, selected)

    @property
    def request_values(self) -> dict[str, str]:
        """The values with which the form for a request starts in a challenge."""
        return self._challenge.suggest_request()

    @property
    def asking(self) -> bool:
        """Whether the current step has a question, even if it has been answered."""
        question, _ = self._question()
        return question is not None

    @property
    def is_past_step(self) -> bool:
        """Whether the run has events after the current step, other than along a search's trace."""
        return self.walked is None and self._playback is not None and self._playback.is_past_step

    def _build_opening_page(self, playback: Playback) -> StoryPage:
        """Return the page before the script's first step."""
        given = self._given_lines()
        if not playback.total:  # there is no step to start
            about = self._challenge.describe_task() or parse_paragraphs(playback.conclusion)
            return StoryPage([], text=[*given, *about] or self.current_text(), prompt=[])
        start = line((f"{key_of('next')} ", "key"), "starts the script.")
        if given:  # the picture needs the prompt's row
            return StoryPage([], text=[*given, *self._challenge.describe_task(), start], prompt=[])
        opening = self._challenge.describe_task() or self.announce_rules() or self.current_text()
        return StoryPage([], text=opening, prompt=[start])

    def page(self) -> StoryPage:
        """Return what must be visible before the user continues."""
        if self.trail is not None and (walked := self.walked) is not None:
            first, *rest = trace_lines(self.trail.answer, walked)
            return StoryPage([], text=[first], prompt=rest)
        if self._opened.is_lane and not self._opened.played:
            about = lane_line(self._opened.pending_key, key_of("menu"))
            return StoryPage([], text=[about], prompt=[])
        if self._playback is None:
            return StoryPage([], text=self._given_lines(), prompt=[])
        if verdict := self._challenge.judge_claim():
            return StoryPage([], text=verdict, prompt=[self._challenge.state_goal()])
        if grade := self._challenge.grade:
            first, *rest = self._challenge.describe_result(grade, self._hint_lines())
            return StoryPage([], text=[first], prompt=rest)
        return self._build_script_page(self._playback)

    def _build_script_page(self, playback: Playback) -> StoryPage:
        # A step's expectations describe the state that the script alone has at its end.
        are_due = playback.is_in_sync
        failed = self._divergence.failed if self._divergence and are_due else []
        if reason := self.withheld:
            return StoryPage([], text=[], prompt=[reason, *map(failure_line, failed)])
        if sheet := self.sheet:
            text = [*self._given_lines(), self.sheet_hint()]
            goal = [self._challenge.state_goal()] if self._challenge.task else []
            return StoryPage([], text=[*goal, *text], prompt=sheet.draw())
        if not playback.position:
            return self._build_opening_page(playback)
        if self.hints.is_showing:
            return self._build_hint_page(playback)
        return self._build_step_page(playback)

    def _build_hint_page(self, playback: Playback) -> StoryPage:
        """Keep a challenge's task, the last step with commands, and put the hint below."""
        steps = playback.scenario.step[: playback.position]
        task = next((step for step in reversed(steps) if step.do), steps[0])
        prompt = [*self._hint_lines(), *self._challenge.describe_task()]
        return StoryPage([], text=parse_paragraphs(task.say), prompt=prompt)

    def _hint_lines(self) -> list[Line]:
        return [*self.current_text(), *question_lines(self)] if self.hints.is_showing else []

    def _build_step_page(self, playback: Playback) -> StoryPage:
        """Return a step's narration, with its question and a challenge's task as the prompt."""
        needs_recap = self._skipped_to_start and not self.concluded
        earlier = recap(playback.scenario, playback.position) if needs_recap else []
        text = self.current_text()
        prompt = [*question_lines(self), *self._challenge.describe_task()]
        if self._challenge.task:
            text = [*text, *self._given_lines()]
        elif self.finished and not self.has_more:  # no rules or conclusion are still to come
            prompt.append(END_LINE)
        return StoryPage(recap=earlier, text=text, prompt=prompt)

    @property
    def hint(self) -> str:
        """The keys that answer the open question or, at the end, continue the course.

        This is unrelated to a challenge's `hints`.
        """
        if self.open:
            return answer_hint(self, key_of("next"))
        has_steps = self._playback is not None and self._playback.total > 0
        is_all_shown = has_steps and self._is_over and not self.has_more
        if (is_all_shown or self.solved) and self.walked is None:
            return next_part_hint(self._opened.following)
        return ""

    @cached_property
    def _free_play_lines(self) -> list[Line]:
        """The text for free play: the first keys to try, and the protocol's description."""
        protocol = self._opened.session.protocol
        lines = [line((make_visible(protocol.title), "strong")), *docstring_lines(protocol)]
        lines += [each for sheet in self._list_sheets() for each in ((), *sheet.draw())]
        hint = line(
            (f"{key_of('next')} ", "key"),
            "runs an event, ",
            (f"{key_of('deliver')} ", "key"),
            "delivers, ",
            (f"{key_of('help')} ", "key"),
            "lists all keys.",
        )
        return [hint, (), *lines]


def _plan_rules(opened: OpenSession) -> LessonRules | None:
    script = opened.playback
    if script is None:
        return None
    return LessonRules(script.scenario, opened.session, script.file.path, opened.place)


def _find_opening(opened: OpenSession) -> int:
    """Return the earliest position for the pages of rules: where a course opens the lesson, or 0.

    The file's own `start` does not count. In a challenge they never come before the first step.
    """
    script = opened.playback
    if script is None:
        return 0
    opening = find_opening(script.numbering, opened.place)
    return max(opening, min(script.total, 1)) if script.scenario.challenge else opening
