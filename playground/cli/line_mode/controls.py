"""The words of the line mode that change the run, or save it. Each raises BadInput."""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from playground.attacks.forger import Forger
from playground.attacks.ready import search_attacks
from playground.attacks.trials import describe_attack
from playground.cli.line_mode.reports import UNLIMITED_COLUMNS, Reporter
from playground.cli.line_mode.voice import print_command, recite, say, say_notice
from playground.files.encodings import try_read_text
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.player.continuation import choose_continuation
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import SOLVERS_OFF, OpenSession
from playground.player.saved_files import needs_consent, propose_name, warn_if_unsolved
from playground.protocol.demos import Demo
from playground.session.demo import choose_command, demo_of, find_next_action
from playground.session.playback.save import file_of
from playground.session.playback.until import look_ahead
from playground.session.state import State
from playground.session.verdicts import run_to_end
from playground.session.waiting import NothingToDo
from playground.text.english import capitalise, join_words
from playground.text.errors import BadInput
from playground.text.styled_text import line


class Controls:
    """`may_ask` says that a person types the lines, and can answer a question on a file."""

    def __init__(
        self, opened: OpenSession, narrator: ScriptNarrator, reporter: Reporter, may_ask: bool
    ) -> None:
        self._opened = opened
        self._session = opened.session
        self._narrator = narrator
        self._reporter = reporter
        self._may_ask = may_ask
        self._attacks: tuple[State | None, list[str]] = None, []  # as listed in that state
        self._saved: dict[Path, str] = {}  # what this session wrote to each file

    def execute(self, commands: Iterable[c.Command]) -> None:
        """Execute commands together, and tell what has happened."""
        first = self._session.state.step
        for command in commands:
            next_key = self._session.state.keys  # which a message that it forges will get
            with suppress(NothingToDo):  # it is explained below
                self._session.do(self._opened.check_allowed(command))
            if isinstance(command, c.NavigationCommand):
                self._reporter.tell_place()
                self._reporter.tell_news()
                return
        if self._session.state.step > first:
            self._opened.join_steps(first)
        elif isinstance(command, c.ScheduleCommand) and find_next_action(self._session) is None:
            self._explain_idle()
        elif isinstance(command, c.ScheduleCommand):
            say('Nothing happens; "next" goes on.')
        else:
            say("Done.")
        self._reporter.tell_news(first)
        forged = self._session.state.flights.get(next_key)
        if forged and isinstance(command, c.ForgeCommand | c.EditCommand):
            say(f'{forged.name} is in flight; "deliver {forged.name}" delivers it.')

    def _explain_idle(self) -> None:
        say_notice(f"nothing happens; {self._opened.why_idle()}")

    def go_on(self) -> None:
        narrator = self._narrator
        match choose_continuation(self._opened, narrator):
            case "event":
                self._run_event()
            case "more":
                narrator.tell_more()
                self._reporter.tell_news()
            case "no hint":
                say_notice(narrator.hints.explain_lack(narrator.solved))
            case "step":
                self._play_step()
            case _:
                say('The script is over. "step" runs one more event.')

    def _run_event(self) -> None:
        session = self._session
        demo = Demo() if self._opened.playback else demo_of(session.protocol)
        action = find_next_action(session)
        command = choose_command(session, demo, action)
        if isinstance(command, str) and session.refusal(command):  # as in an edited protocol
            command = choose_command(session, Demo(), action)
        if isinstance(command, str):
            recite(f'The demo adds "{command}".')
            command = parse(command)
        if command is None:
            self._explain_idle()
        else:
            self.execute([command])

    def _play_step(self) -> None:
        opened = self._opened
        assert opened.playback is not None, "only a script has steps"
        first = self._session.state.step
        position = opened.playback.position
        try:
            self._narrator.record(opened.finish(opened.begin()))
        except BadInput as error:
            self._reporter.tell_events(first)  # the commands before the failed one
            raise BadInput(opened.explain_failed_step(error.brief)) from None
        if self._session.state.step > first:
            opened.join_steps(opened.step_start(first, position))
        self._reporter.tell_news(first, is_new_step=True)
        if not opened.is_continued_off_script:  # else the expectations are about another run
            say(*(each.describe_failure() for each in opened.end() if not each.ok))

    def answer(self, number: str) -> None:
        narrator = self._narrator
        if self._opened.demo.answer and not number:
            self._reporter.answer_experiment()
            return
        if narrator.question is None or not narrator.open:
            raise BadInput("no question is open")
        if number:
            narrator.pick(_read_choice(number, len(narrator.question.choices)))
            say_notice(narrator.record_error)
        else:
            narrator.reveal()
        self._reporter.tell_news()

    def go_back(self) -> None:
        script = self._opened.playback
        if script is None:
            raise BadInput("there is no script; goto 0 returns to the start")
        self.execute([c.GoToCommand(str(script.return_target))])

    def run_until(self, condition: str) -> None:
        self.execute([run_to_end(look_ahead(self._session, condition))])

    def claim(self) -> None:
        self._opened.claim_impossible()
        say("You claim that no run reaches the goal.")
        self._reporter.tell_news()

    def list_attacks(self, selector: str) -> None:
        if not self._opened.solvers_allowed:
            raise BadInput(f"{SOLVERS_OFF}; help forge has the form of each message")
        flight = self._reporter.find_flights(selector)[0] if selector else None
        forger = Forger(self._session, flight)
        found = run_to_end(search_attacks(forger, flight.envelope if flight else None))
        possible = [attack for attack in found if attack.trial]
        self._attacks = self._session.state, [forger.spell(attack.draft) for attack in possible]
        for number, attack in enumerate(possible, 1):
            effect = describe_attack(forger, attack, UNLIMITED_COLUMNS)
            sender, receivers = forger.endpoints(attack.draft)
            link = f"from {sender} to {join_words(receivers)}"
            say(line(f"Attack {number}, {link}: {attack.name}. ", *effect))
        if possible:
            say('"attack 1" sends the first.')
        else:
            say(f"No ready-made attack can be sent now. {found[0].obstacle if found else ''}")

    def attack(self, number: str) -> None:
        state, attacks = self._attacks
        if state is not self._session.state or not attacks:
            raise BadInput("first list the ready-made forgeries, with attacks")
        lines = attacks[_read_choice(number, len(attacks)) - 1].splitlines()
        for each in lines:
            print_command("Command", each)
        self.execute(map(parse, lines))

    def save(self, name: str) -> None:
        path = file_of(name or propose_name(self._opened))
        if needs_consent(path, self._saved.get(path)) and not self._confirm(path):
            raise BadInput(f"{path} exists, so nothing was saved; choose another name")
        self._opened.begin_save(str(path)).finish()
        self._saved[path] = try_read_text(path)
        recite(capitalise(warn_if_unsolved(self._opened, path)) or f"Saved {path}")

    def _confirm(self, path: Path) -> bool:
        if self._may_ask:
            recite(f"Replace {path}?")
        return self._may_ask and input("y or n: ").strip().lower() in ("y", "yes")


def _read_choice(number: str, count: int) -> int:
    if number not in map(str, range(1, count + 1)):
        raise BadInput(f"choose a number from 1 to {count}")
    return int(number)
