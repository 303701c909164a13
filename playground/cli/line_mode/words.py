"""The words that the line mode knows besides the notation, and its help."""

from collections.abc import Callable
from typing import NamedTuple

from playground.cli.line_mode.controls import Controls
from playground.cli.line_mode.reports import Reporter
from playground.cli.line_mode.voice import print_command, recite, say
from playground.notation.command_help import NOTATION_HELP, SCREEN_HELP
from playground.notation.grammar import COMMAND_WORDS, parse
from playground.player.open_session import OpenSession
from playground.text.errors import BadInput, nearest_name
from playground.tui.forms.suggest import completions
from playground.views.grouping import group_by

MAX_EXAMPLES = 8

SHORT_FORMS = {"": "next", "!": "why", "?": "help", "exit": "quit", "run": "run live 100"}
"""Whole lines that stand for others. Lessons and experiments name `!` and `run`."""


class Quit(Exception):
    """The user leaves the line mode."""


class Word(NamedTuple):
    """`act` gets the rest of the line if the word `has_argument`."""

    act: Callable[..., None]
    help: str
    has_argument: bool = True


class Words:
    def __init__(self, opened: OpenSession, reporter: Reporter, controls: Controls) -> None:
        self._opened = opened
        self._controls = controls
        self._words = {
            "next": Word(
                controls.go_on, "plays the next step or event, as an empty line does", False
            ),
            "answer": Word(controls.answer, "tells the answer; a number picks a choice"),
            "messages": Word(reporter.list_messages, 'those in flight; "messages m3" previews m3'),
            "state": Word(reporter.tell_state, 'of each node; "state p1" tells all of p1'),
            "events": Word(reporter.list_events, 'of the last move; "events 5 9" tells 5 to 9'),
            "picture": Word(reporter.read_picture, "the protocol's picture, row by row", False),
            "look": Word(reporter.look, "the current step or task again", False),
            "goal": Word(reporter.tell_goal, "a challenge's goal, and all verdicts", False),
            "rules": Word(reporter.tell_rules, "the protocol's rules", False),
            "why": Word(reporter.explain, "explains a failure, or what became of the faults"),
            "attacks": Word(
                controls.list_attacks, 'ready-made forgeries; "attacks m3": edits of m3'
            ),
            "attack": Word(controls.attack, '"attack 1" sends the first of them'),
            "until": Word(controls.run_until, '"until p1 decided" runs until that holds'),
            "back": Word(controls.go_back, "returns to the script, or restarts a challenge", False),
            "impossible": Word(controls.claim, "claims that no run reaches the goal", False),
            "save": Word(controls.save, 'saves the run or solution, as in "save mine.toml"'),
            "help": Word(self._help, '"help forge" explains that command, with examples'),
            "quit": Word(self._quit, "ends the line mode", False),
        }

    def execute(self, line: str) -> None:
        """Execute a line. Lessons write commands after the screen's colon. Raises BadInput."""
        typed = line.strip().removeprefix(":").strip()
        typed = SHORT_FORMS.get(typed, f"answer {typed}" if typed.isdecimal() else typed)
        if typed.startswith("#"):
            return
        name, *rest = typed.split(maxsplit=1)
        word = self._words.get(name)
        if word is None:
            self._refuse_unknown(name)
            self._controls.execute([parse(typed)])
        elif word.has_argument:
            word.act("".join(rest))
        elif rest:
            raise BadInput(f"{name} takes nothing after it")
        else:
            word.act()

    def _refuse_unknown(self, name: str) -> None:
        """Raise BadInput unless a word begins a command of the notation."""
        if name in COMMAND_WORDS:
            return
        if any(name == example.split()[0] for example, _ in SCREEN_HELP):
            raise BadInput(f"{name} does not work in the line mode")
        closest = nearest_name(name, [*self._words, *COMMAND_WORDS])
        advice = f"did you mean {closest}?" if closest else "help lists the commands"
        raise BadInput(f"unknown command {name!r}; {advice}")

    def _help(self, name: str) -> None:
        if not name:
            say(f"Commands that change the run: {', '.join(COMMAND_WORDS)}.")
            say(*(f"{name}: {word.help}." for name, word in self._words.items()))
        elif name in self._words:
            say(f"{name}: {self._words[name].help}.")
        else:
            self._refuse_unknown(name)
            self._explain_command(name)

    def _explain_command(self, verb: str) -> None:
        """Print the forms of a command, and examples as they must be typed."""
        recite(*(f'"{form}": {does}.' for form, does in NOTATION_HELP if form.split()[0] == verb))
        examples = [*dict.fromkeys(completions(self._opened.session, f"{verb} "))]
        if verb == "forge":  # one of each kind, since nothing else lists the kinds
            examples = [alike[0] for alike in group_by(lambda x: x.split()[1], examples).values()]
        else:
            examples = examples[:MAX_EXAMPLES]
        for example in examples:
            print_command("In this run", example)

    def _quit(self) -> None:
        if self._opened.journal.writing:
            say('"playground --plain --resume" continues this run.')
        raise Quit
