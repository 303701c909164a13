"""Seeded random runs as a student makes them on the screen: a fault, a repair, and on with the run.

Requests are those that the form proposes, and crashed nodes recover whether or not the model allows
it. Each run has a *twin*, with the same commands but without the faults.
"""

import re
from collections.abc import Iterable
from contextlib import suppress
from random import Random

from playground.catalog.catalog import load
from playground.session.demo import start_free_play
from playground.session.finishing import spell_settling
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.simulate import workload
from playground.session.verdicts import run_to_end
from playground.text.errors import BadInput
from playground.tui.forms.message_forms import ask_form

FAULT_PATTERN = r"crash|cut|drop|duplicate|ask \w+ Accuse"
MAX_STEPS = 250


def play_commands(name: str, commands: Iterable[str]) -> Session:
    """Open a protocol as the screen does, and run those commands that are possible."""
    session = start_free_play(load(name), {})
    for line in (*workload(session), *commands):
        press(session, line)
    return session


def play_twin(name: str, commands: Iterable[str]) -> Session:
    return play_commands(name, (line for line in commands if not re.match(FAULT_PATTERN, line)))


def draw_commands(name: str, seed: int) -> list[str]:
    """Return commands, and `F` for that key. They end at the first violation."""
    student = _Student(play_commands(name, ()), Random(f"{name} {seed}"))
    for _ in range(student.random.randint(1, 3)):
        student.go_on()
        student.make_fault()
        student.go_on()
        student.repair()
    student.go_on()
    if student.random.random() < 0.6:
        student.enter("F")
    return student.commands


def press(session: Session, line: str) -> None:
    with suppress(BadInput):
        for command in run_to_end(spell_settling(session)) if line == "F" else [line]:
            session.execute(command)


class _Student:
    def __init__(self, session: Session, random: Random) -> None:
        self.session = session
        self.random = random
        self.victim = random.choice(session.world.rules.pids)  # students repeat their faults
        self.commands: list[str] = []

    def enter(self, line: str) -> None:
        before = self.session.state
        if before.list_alarms() or before.step > MAX_STEPS:
            return
        press(self.session, line)
        steps = self.session.state.step - before.step
        if steps and line.startswith(("drop", "duplicate")):
            # The script names the message by its link, which is easier to read than its number.
            self.commands.append([*script_lines(self.session)][-1])
        elif steps:  # a press of `enter` that does nothing is no command
            self.commands.append(f"run live {steps}" if line.startswith("run") else line)

    def go_on(self) -> None:
        for key in self.random.choices(["a", "enter", "F"], [2, 3, 1], k=self.random.randint(0, 2)):
            if key == "a":
                self._ask()
            else:
                self.enter("F" if key == "F" else f"run live {self.random.choice([1, 2, 4, 9])}")

    def _ask(self) -> None:
        with suppress(BadInput):  # no node takes a request
            form = ask_form(self.session, {})
            self.enter(form.spell(form.values()))

    def make_fault(self) -> None:
        pids = self.session.world.rules.pids
        pid = self.random.choice([self.victim, self.random.choice(pids)])
        rest = ",".join(each for each in pids if each != pid)
        faults = 2 * [f"crash {pid}", f"cut {{{pid}}} | {{{rest}}}"]
        if flights := self.session.state.in_flight():
            message = self.random.choice(flights).name
            faults += [f"drop {message}", f"drop {message}", f"duplicate {message}"]
        self.enter(self.random.choice(faults))

    def repair(self) -> None:
        world = self.session.world
        repairs = [f"recover {pid}" for pid in sorted(world.down)]
        for repair in [*repairs, "heal"] if world.cuts else repairs:
            if self.random.random() < 0.8:
                self.enter(repair)
