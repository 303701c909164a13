"""Saves a session as a scenario that replays to the same state.

Each step of the run becomes one line of the notation. The lines are grouped into the steps of the
saved script: one for each executed step of the original script, which keeps its narration, and one
for each of the user's inputs, timers or faults with the deliveries that follow it. The scenario
ends by expecting the known verdicts.

`executed` lists the script steps that were played, each with the range of the session steps that it
took. Session step n is `lines[n - 1]`.
"""

import os
import re
from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import Any

import msgspec

from playground.catalog.scenario import Scenario, ScenarioStep, assumptions_of, dump, find_overrides
from playground.files.writing import write_text
from playground.notation.commands import SelectingCommand
from playground.notation.grammar import parse
from playground.notation.quotes import straighten_quotes
from playground.session.playback.outside import BreachDescriptions
from playground.session.playback.portable import relate_protocol, spell_setup, strip_folders
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.state import State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
    is_choice,
)
from playground.session.verdicts import run_to_end
from playground.text.errors import BadInput

MAX_DESCRIBED_MESSAGES = 500
"""The number of messages in flight above which a saved script names them only by id. Checking
that a kind and link are unambiguous takes a look at each.
"""

FULL_STEP_LINES = 6
"""The length from which a step ends with its kind of message. It suits one press of `space`."""

_DEVICE = re.compile(r"(con|prn|aux|nul|com\d|lpt\d) *(\.|$)|.*:", re.IGNORECASE)
"""Names that Windows opens as a device, or as a hidden stream of another file."""


def file_of(name: str) -> Path:
    """Return the path for a typed name, which may be in quotes. Raises BadInput."""
    name = re.sub(r"""^(["'])(.*)\1$""", r"\2", straighten_quotes(name.strip()))
    try:
        path = Path(name).expanduser()
    except RuntimeError:
        raise BadInput(f"unknown home folder in {name}") from None
    if path.name in ("", "..") or "\0" in name or (os.name == "nt" and _DEVICE.match(path.name)):
        raise BadInput(f"{name or 'nothing'} is not a valid file name")
    return path if path.suffix.lower() == ".toml" else path.with_name(f"{path.name}.toml")


def as_scenario(
    session: Session,
    title: str,
    lesson: str = "",
    executed: Sequence[tuple[range, ScenarioStep]] = (),
    lines: Sequence[str] = (),
) -> Scenario:
    """Return the run so far as a scenario that expects its verdicts. Executed script steps keep
    their narration. `lines` are the run's `script_lines`, if the caller has them already.
    """
    verdicts = session.verdicts().items()
    known = {name: word for name, word in verdicts if word != "open"}
    steps = _merge_steps(session, lines or script_lines(session), executed)
    scenario = describe_run(session, title, lesson, steps, expect_verdicts(session, known))
    default = session.protocol.model(session.nodes)
    scenario.model = find_overrides(session.world.rules.model, default)
    return scenario


def expect_verdicts(session: Session, verdicts: Mapping[str, str]) -> dict[str, Any]:
    """Return the expectation of these verdicts, and of the assumptions that the run has broken."""
    # A property with a node's name is left out, since that key expects the node to be up or down.
    named = {name: word for name, word in verdicts.items() if name not in session.world.nodes}
    return {**named, "outside": BreachDescriptions(session)}


def describe_run(
    session: Session, title: str, lesson: str, steps: list[ScenarioStep], end: dict[str, Any]
) -> Scenario:
    """Return a scenario with the session's protocol, set-up and model."""
    name = session.protocol.name
    return Scenario(
        title=title.replace(name, strip_folders(name)),
        protocol=session.protocol.place,
        lesson=lesson,
        setup=spell_setup(session.protocol, session.setup),
        model=assumptions_of(session.world.rules.model),
        step=steps,
        end=end,
        program_hash=session.protocol.program_hash(),
    )


def _merge_steps(
    session: Session, lines: Sequence[str], executed: Sequence[tuple[range, ScenarioStep]]
) -> list[ScenarioStep]:
    """Interleave the executed script steps with the user's own commands."""
    steps: list[ScenarioStep] = []
    here = 0
    for taken, step in _drop_undone(executed, len(lines)):
        first, last = taken.start - 1, taken.stop - 1  # steps count from 1, and lines from 0
        steps += _group_commands(session, lines, here, first)
        kept = ScenarioStep(say=step.say, ask=step.ask, notes=step.notes, summary=step.summary)
        kept.figure = step.figure
        kept.fields = step.fields
        kept.do = list(lines[first:last])
        # It stays a part of the step before only if no command of the user has come between.
        kept.continues = step.continues and first == here and bool(steps)
        steps.append(kept)
        here = last
    return [*steps, *_group_commands(session, lines, here, len(lines))] or [ScenarioStep()]


def _drop_undone(
    executed: Sequence[tuple[range, ScenarioStep]], end: int
) -> list[tuple[range, ScenarioStep]]:
    """Omit the script steps that rewind the run, and the steps that they undid."""
    kept = []
    # From the last backwards: a step stays if it leads forwards, and ends by `end`, where the next
    # one that stays begins.
    for taken, step in reversed(executed):
        if taken.start <= taken.stop <= end + 1:
            kept.append((taken, step))
            end = taken.start - 1
    return kept[::-1]


def _group_commands(
    session: Session, lines: Sequence[str], first: int, last: int
) -> Iterator[ScenarioStep]:
    """Yield the user's commands between two session steps, in groups. No command is divided."""
    if first == last:
        return
    action = session.history.action
    ends = {end for end in session.ends() if first < end < last}
    # A crash within an event stays with that event.
    ends -= {end for end in ends if isinstance(action(end + 1), CrashInStep)}
    causes = [end for end in ends if _is_routine(action(end)) and not _is_routine(action(end + 1))]
    for begin, stop in pairwise([first, *sorted(causes), last]):
        for end in range(begin + 1, stop - FULL_STEP_LINES // 2 + 1):  # leave half a step over
            is_new_kind = lines[end - 1].split()[1:2] != lines[end].split()[1:2]
            if end in ends and is_new_kind and end - begin >= FULL_STEP_LINES:
                yield ScenarioStep(do=list(lines[begin:end]))
                begin = end
        yield ScenarioStep(do=list(lines[begin:stop]))


def _is_routine(action: SessionAction) -> bool:
    """Check whether an action only settles a message or a choice that an earlier one has caused."""
    return isinstance(action, MessageAction | EditInFlight) or is_choice(action)


def script_lines(session: Session, steps: range | None = None) -> list[str]:
    """Return the lines of the notation for these steps, by default all up to the current state."""
    return run_to_end(_spell_history(session, steps))


def _spell_history(session: Session, steps: range | None = None) -> Generator[int, None, list[str]]:
    history = session.history
    if steps is None:
        steps = range(1, history.step + 1)
    lines = []
    before = history.at(steps.start - 1)
    for step, result in history.walk(steps.start, steps.stop - 1):
        lines.append(_spell_action(session, before, history.action(step)))
        before = result.state
        yield step
    return lines


def save_in_slices(
    session: Session,
    path: Path,
    title: str,
    lesson: str = "",
    executed: Sequence[tuple[range, ScenarioStep]] = (),
    solves: str = "",
    impossible: bool = False,
) -> Generator[int]:
    """Save the session atomically, yielding the number of steps converted so far.

    `solves` names the attempted challenge, and `impossible` is a claim about it. Raises BadInput.
    """
    lines = yield from _spell_history(session)
    # Compute the verdicts in slices. They are cached for `as_scenario`.
    for _ in session.judging():
        yield len(lines)
    scenario = as_scenario(session, title, lesson, executed, lines)
    write(msgspec.structs.replace(scenario, solves=solves, impossible=impossible), path)


def write(scenario: Scenario, path: Path) -> None:
    """Write a scenario completely or not at all. Raises BadInput."""
    write_text(format_scenario(scenario, path), path)


def format_scenario(scenario: Scenario, path: Path) -> str:
    """Return the text of a scenario that is to be saved at this path."""
    is_solution = bool(scenario.solves)  # it goes to another machine
    protocol = relate_protocol(scenario.protocol, path.parent, always=is_solution)
    # Descriptions may be reworded; the names of assumptions are stable.
    end = {k: v.names if isinstance(v, BreachDescriptions) else v for k, v in scenario.end.items()}
    return dump(msgspec.structs.replace(scenario, protocol=protocol, end=end))


def _spell_action(session: Session, before: State, action: SessionAction) -> str:
    """Format an action, and name its message so that the line survives an edit of the script."""
    line = spell(before, action)
    if isinstance(action, ReplayMessage):
        among = session.history.list_sent(before.step)
    elif (
        isinstance(action, MessageAction | EditInFlight)
        and len(before.flights) <= MAX_DESCRIBED_MESSAGES
    ):
        among = before.in_flight()
    else:
        return line
    with suppress(BadInput):  # an edit may set a value that the notation can't read back
        command = parse(line)
        assert isinstance(command, SelectingCommand)
        line = str(session.resolver.describe(command, among))
    return line
