"""What the line mode says: after a command only what is new, and the rest on request."""

import re
from collections.abc import Iterator

from playground.catalog.experiments import quote_rules
from playground.cli.line_mode.voice import recite, say, say_notice
from playground.cli.play_text import describe_verdicts
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.player.actions import PLAY_ACTIONS
from playground.player.narration_text import question_lines
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import SOLVERS_OFF, OpenSession
from playground.session.state import InFlightMessage
from playground.session.verdicts import run_to_end
from playground.text.english import add_full_stop, join_words
from playground.text.errors import BadInput
from playground.text.markdown import style_prose
from playground.text.styled_text import Line, line
from playground.text.verdict import STUCK
from playground.values import replace
from playground.views.effect import describe_effect
from playground.views.event_text import event_text
from playground.views.grouping import list_nodes_by_fact
from playground.views.narration import describe_action
from playground.views.node_view import NodeView, node_view
from playground.views.open_question import HIDDEN_EFFECT_LINE
from playground.views.progress import judge_rows
from playground.views.property_rows import PropertyRow
from playground.views.spoken.events import count_flights, tell_event, tell_flights
from playground.views.spoken.nodes import summarize_node, tell_node, tell_timers
from playground.views.spoken.pictures import read_pictures
from playground.views.spoken.signs import spell_value
from playground.why import answer_why, describe_no_failure
from playground.why.analysis import settle_blames
from playground.why.rows import MARGIN

MAX_TOLD_EVENTS = 8
"""Of more events from one command, only the result is told. Each takes seconds to hear."""

UNLIMITED_COLUMNS = 1000
"""The room for sentences that the screen shortens to fit."""


class Reporter:
    def __init__(self, opened: OpenSession, narrator: ScriptNarrator) -> None:
        self._opened = opened
        self._session = opened.session
        self._narrator = narrator
        self._page: list[Line] = []  # the narration as it was last said
        self._verdicts: dict[str, str] = {}  # the word for each property, likewise

    def introduce(self) -> None:
        opened = self._opened
        recite(add_full_stop(opened.title))
        say_notice(opened.notice)
        say_notice(opened.warning)
        does = "gives a hint" if self._narrator.has_hint else "goes on"
        say(f'An empty line {does}, and "help" lists the commands.')
        roles = list_nodes_by_fact((view.pid, view.full_role) for view in self._list_nodes())
        say(f"Nodes: {'; '.join(f'{join_words(pids)} ({role})' for role, pids in roles.items())}.")
        if traitors := sorted(self._session.world.corrupt):
            say(f"Traitors: {join_words(traitors)}.")
        self.look()

    def look(self) -> None:
        self._page = []
        self._verdicts = {}
        self.tell_place()
        self.tell_news(is_new_step=True)
        if experiment := self._opened.demo.experiment:
            experiment = re.sub(r" \(`(.)`\)", _name_key, experiment)
            answer = ' "answer" tells.' if self._opened.demo.answer else ""
            recite(line("Try: ", *style_prose(experiment), answer))

    def tell_place(self) -> None:
        last = self._session.last()
        place = f"After event {last.number}: {describe_action(last)}" if last else "At the start."
        say(f"{place} {count_flights(self._session.state)}")

    def tell_news(self, first: int | None = None, is_new_step: bool = False) -> None:
        """Say the events after `first`, and what is new in the verdicts and the narration."""
        narrator = self._narrator
        page = narrator.page()
        drawn = question_lines(narrator)
        opening = [*page.recap, *page.text, *narrator.feedback]
        prompt = [*self._ask(), *(each for each in page.prompt if each not in drawn)]
        script = self._opened.playback
        if is_new_step and script and script.position and not script.scenario.challenge:
            say(f"Step {narrator.place}.")
            self._page = []
        if is_new_step or first is None:  # a step announces its events, but a grade follows them
            self._recite_new(opening)
        if first is not None:
            self.tell_events(first)
        self._tell_new_verdicts(has_events=first is not None)
        self._recite_new([*opening, *prompt])
        self._page = [*opening, *prompt]

    def _recite_new(self, lines: list[Line]) -> None:
        recite(*(each for each in lines if each not in self._page))
        self._page += lines

    def _ask(self) -> Iterator[Line]:
        question = self._narrator.question
        if question and self._narrator.open:
            yield line("Question: ", *style_prose(question.question))
            for number, choice in enumerate(question.choices, 1):
                yield line(f"Choice {number}: {add_full_stop(choice)}")
            yield line("Type the number of your choice.")

    def _judge(self) -> list[PropertyRow]:
        run_to_end(settle_blames(self._session))
        return self._opened.select_shown(judge_rows(self._session), self._narrator.guards_answer)

    def _tell_new_verdicts(self, has_events: bool) -> None:
        """Tell each new failure, a goal that events have reached, and one that is stuck no more."""
        rows = self._judge()
        known = self._verdicts
        changed = [row for row in rows if row.word != known.get(row.name) and row.is_news]
        new = [row for row in changed if row.is_alarm]
        if has_events:  # they have named the violations, so only the blame is new
            new = [] if self._opened.attempt else new[:1]
            new += (row for row in changed if row.word == "reached")
        new += (row for row in changed if row.is_missed)
        new += (row for row in changed if row.word == "open" and known.get(row.name) in STUCK)
        self._verdicts |= {row.name: row.word for row in rows}
        say(*(sentence for sentence, _ in describe_verdicts(self._session, rows=new)))

    def tell_events(self, first: int) -> None:
        """Tell the events after `first`. Of many, tell only the violations and the last outputs."""
        state = self._session.state
        if state.step - first <= MAX_TOLD_EVENTS:
            self._tell_each(range(first + 1, state.step + 1))
            return
        say(f'Events {first + 1} to {state.step} happen; "events" tells them.')
        for step in dict.fromkeys(each.step for each in state.broken if each.step > first):
            self._tell_each(range(step, step + 1))
        pids = (pid for pid in state.world.rules.pids if pid in state.last_outputs)
        recent = (pid for pid in pids if state.last_outputs[pid].step > first)
        outputs = ((pid, event_text(state.last_outputs[pid].output)) for pid in recent)
        for output, nodes in list_nodes_by_fact(outputs).items():
            say(f"Last output of {join_words(nodes)}: {spell_value(output)}.")
        say(count_flights(state))

    def _tell_each(self, steps: range) -> None:
        has_reasons = not self._narrator.guards_answer
        for before, record, _ in self._session.retrace(steps):
            # A challenge allows faults beyond the model, and its grade names the others.
            told = replace(record, outside=()) if self._opened.attempt else record
            recite(f"Event {record.number}: {tell_event(told, before, has_reasons)}")

    def list_events(self, span: str) -> None:
        here = self._session.state.step
        ends = span.split() or [str(self._opened.previous_end + 1), str(here)]
        if not here:
            say("No event has happened yet.")
        elif len(ends) <= 2 and all(each in map(str, range(1, here + 1)) for each in ends):
            self._tell_each(range(min(map(int, ends)), max(map(int, ends)) + 1))
        else:
            raise BadInput(f"give one or two numbers from 1 to {here}, as in events 1 {here}")

    def list_messages(self, selector: str) -> None:
        state = self._session.state
        if not selector:
            say(count_flights(state), *tell_flights(state, state.in_flight()))
            say(*map(tell_timers, self._list_nodes()))
            return
        for flight in self.find_flights(selector):
            effect = describe_effect(self._session, state, flight.key, UNLIMITED_COLUMNS)
            say(*tell_flights(state, [flight]))
            say(HIDDEN_EFFECT_LINE if self._narrator.guards_answer else effect)

    def find_flights(self, selector: str) -> list[InFlightMessage]:
        try:
            command = parse(f"deliver {selector}")
        except BadInput:
            raise BadInput("name one message, as in m3 or Accept p1>a2") from None
        assert isinstance(command, c.MessageCommand)
        find = self._session.resolver.flights
        return [f for each in c.split_by_link(command) for f in find(self._session.state, each)]

    def _list_nodes(self) -> list[NodeView]:
        state = self._session.state
        return [node_view(pid, None, state) for pid in state.world.rules.pids]

    def tell_state(self, name: str) -> None:
        session = self._session
        if name:
            say(*tell_node(node_view(session.resolver.node(name), None, session.state)))
        else:
            say(*map(summarize_node, self._list_nodes()))

    def read_picture(self) -> None:
        rows = [*read_pictures(self._session, self._narrator.guards_answer)]
        say(*rows or ["This protocol has no picture."])

    def tell_goal(self) -> None:
        recite(*self._narrator.describe_task())
        say(*(sentence for sentence, _ in describe_verdicts(self._session, rows=self._judge())))
        if breaches := self._session.outside():
            say(f"Outside the model: {join_words(breaches)}.")

    def tell_rules(self) -> None:
        recite(*self._narrator.describe_rules())

    def explain(self, name: str) -> None:
        if not self._opened.solvers_allowed:
            raise BadInput(SOLVERS_OFF)
        answer = run_to_end(answer_why(self._session, name or None, self._opened.playback))
        rows = answer.rows(shows_code=False)
        for row in rows:
            is_cited = row.step and row.indent == MARGIN  # its first cell is the margin
            say(line(f"Event {row.step}: ", *row.text[1:]) if is_cited else row.text)
        if not rows:
            say_notice(describe_no_failure(self._session, name))

    def answer_experiment(self) -> None:
        answer = self._opened.demo.answer
        rules = quote_rules(self._session.protocol, answer)
        recite(style_prose(answer))
        recite(*(line(f"Rule {n}: ", *style_prose(rule)) for n, rule in rules.items() if rule))


def _name_key(aside: re.Match[str]) -> str:
    """Name the command for an experiment's aside on a key, unless the experiment has that word."""
    words = (action.id for action in PLAY_ACTIONS if action.keys == aside[1])
    return "".join(f' ("{word}")' for word in words if word not in aside.string)
