"""The page that closes a protocol's experiment: its answer, its moves, and a lesson.

The page never reads the run, so it cannot misjudge it. A user whose run disagrees with the answer
lets the moves play on a new branch, and compares the two.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from playground.catalog import scenarios
from playground.catalog.experiments import find_lesson, quote_rules
from playground.lazy import lazy_import
from playground.player.actions import key_of
from playground.text.errors import BadInput
from playground.text.markdown import style_prose
from playground.text.styled_text import line, make_visible
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.part import GesturePart, PlayView

if TYPE_CHECKING:
    from playground.session import simulate
    from playground.tui.dialogs import pick_screen
    from playground.tui.gestures import experiment
else:
    simulate = lazy_import("playground.session.simulate")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")
    experiment = lazy_import("playground.tui.gestures.experiment")

PLAY = "play"


class AnswerPage(GesturePart):
    def __init__(self, play: PlayView, commands: Commands, dialogs: Dialogs) -> None:
        super().__init__(play)
        self._commands = commands
        self._dialogs = dialogs

    def open(self) -> None:
        choices = [*self._list_choices()]
        gap = [pick_screen.Item(())] if choices else []
        first = choices[0].value if choices else ""
        items = [*self._list_answer(), *gap, *choices]
        page = pick_screen.PickScreen("the experiment", items, at=first)
        self.screen.call_later(self.screen.app.push_screen, page, self._follow)

    def _list_answer(self) -> Iterator[pick_screen.Item]:
        demo = self.opened.demo
        yield pick_screen.Item(line(("Try: ", "key"), *style_prose(demo.experiment)))
        yield pick_screen.Item(line(("Answer: ", "key"), *style_prose(demo.answer)))
        for number, rule in quote_rules(self.session.protocol, demo.answer).items():
            if rule:
                yield pick_screen.Item(line((f"Rule {number}: ", "dim"), *style_prose(rule)))

    def _list_choices(self) -> Iterator[pick_screen.Item]:
        demo = self.opened.demo
        if demo.moves:
            text = line(("Play it from the start  ", "strong"), ("your own run is kept", "dim"))
            yield pick_screen.Item(text, PLAY)
        if not demo.lesson:
            return
        try:
            path = find_lesson(self.session.protocol, demo.lesson)
        except BadInput as error:
            yield pick_screen.Item(line((make_visible(error.brief), "warn")))
        else:
            text = line(("Open the lesson  ", "strong"), make_visible(scenarios.read_title(path)))
            yield pick_screen.Item(text, f"app.example({str(path)!r})")

    def _follow(self, choice: str | None) -> None:
        if choice == PLAY:
            self._play_moves()
        else:
            self._dialogs.run_choice(choice)

    def _play_moves(self) -> None:
        try:
            commands = experiment.spell_experiment(self.session.protocol)
        except BadInput as error:
            self.play.notice(f"the experiment's moves fail: {error.brief}")
            return
        history = self.session.history
        branch = history.branch
        self._commands.act("goto 0")
        self._commands.act_on_all(simulate.workload(self.session))
        self._commands.act_on_all(commands)
        notice = f"this is the experiment's end; `{key_of('undo')}` steps back"
        if history.branch is not branch:
            notice += f", and `{key_of('history')}` lists your own run as branch {branch.number}"
        self.play.notice(notice, wrong=False)
        self.play.sync()  # or all changes since the start would seem to be the last event's
