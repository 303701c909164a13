"""Checks what `why` says of a replay without a fault, by really playing the commands without it.

`run live N` in a student's commands stands for N presses of `enter`, which act on the selected
message as on the screen. Nothing of the replay in `playground.why` takes part.
"""

import re
from collections import Counter
from contextlib import suppress

from playground.core import Elapse
from playground.notation.grammar import parse
from playground.protocol.detector import Leader, Recovered, Suspect, Trust
from playground.session.live import LiveSchedule, SettlingSchedule
from playground.session.spelling import spell
from playground.text.errors import BadInput
from playground.views.selection import Selection
from tests.why.checker import Claim
from tests.why.first_faults import list_fates
from tests.why.student_runs import FAULT_PATTERN, play_commands, press

SETTLING_STEPS = 500


class Keyboard:
    """A session after these commands. `faults` has the index of the command behind each fault's
    step.
    """

    def __init__(self, name, commands):
        self.session = play_commands(name, ())
        self.selection = Selection(self.session.state)
        self.faults = {}
        for index, line in enumerate(commands):
            before = self.session.state.step
            presses = re.fullmatch(r"run live (\d+)", line)
            for key in ["enter"] * int(presses[1]) if presses else [line]:
                with suppress(BadInput):
                    self._press(key)
            if re.match(FAULT_PATTERN, line) and self.session.state.step == before + 1:
                self.faults[before + 1] = index

    def _press(self, key):
        session, selection = self.session, self.selection
        selection.find_due(session.properties, session.seed)
        if key.startswith(("drop", "duplicate")):
            selection.select(session.resolver.flights(session.state, parse(key))[0].key)
        if key != "enter":
            press(session, key)
        elif selection.action:
            session.execute(spell(session.state, selection.action))
        elif selection.flight:
            session.execute(f"deliver {selection.flight.name}")
        selection.follow(session.state)

    def count_results(self, until):
        """Let a copy settle, with clocks up to a time, and count each node's results."""
        later = self.session.fork()
        live = LiveSchedule(later.properties, later.seed)

        def is_over(state):
            action = None if until is None else live.next(state)
            return isinstance(action, Elapse) and state.world.time.now + action.by > until

        with suppress(BadInput):
            later.run(SettlingSchedule(later.properties, is_over, later.seed), SETTLING_STEPS)
        reports = (Suspect, Trust, Recovered, Leader) if later.state.requests else ()
        told = (each for event in later.past() for each in event.outputs)
        return Counter(each for each in told if not isinstance(each[1], reports))


def check_comparisons(name, commands):
    """Yield a claim for each fault of which `why` compares a replay."""
    played = Keyboard(name, commands)
    if played.session.state.list_alarms():
        return
    for fate in list_fates(played.session):
        index = played.faults.get(fate.fault.step.number)
        if fate.comparison and index is not None:
            twin = Keyboard(name, [*commands[:index], *commands[index + 1 :]])
            yield check_comparison(fate.comparison, played, twin)._replace(detail=(name, commands))


def check_comparison(found, played, twin):
    ours, real = (each.count_results(found.until) for each in (played, twin))
    if not found.differences:
        absent = found.world.down | found.world.corrupt
        compared = (each for each in ours + real if each[0] not in absent)
        return Claim("same results", all(ours[each] == real[each] for each in compared))
    is_true = all(ours[each] and not real[each] for each in found.extra)
    return Claim("other results", is_true and all(real[e] and not ours[e] for e in found.lacking))
