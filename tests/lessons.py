"""Measures how the included lessons are told, and finds what breaks the rules for a lesson.

    python -m tests.lessons              the faults of all lessons, and the balance of the answers
    python -m tests.lessons NAME...      also the events and the chain of each part of these
    python -m tests.lessons --record     at a release, record the new lessons and the new parts

The rules are in docs/teaching.md. A part is one press of `space`. Its chain is its longest path of
dependent events. In a comparison, the worst lane counts.
"""

import re
import sys
import tomllib
from collections import Counter
from functools import cache
from pathlib import Path
from typing import NamedTuple
from zlib import crc32

from playground.catalog import comparisons, scenarios
from playground.catalog.course import load_script
from playground.catalog.parts import Numbering
from playground.catalog.scenario import load
from playground.session.causality import involved_nodes
from playground.session.playback.playback import Playback
from playground.teaching.compare.lanes import SideBySide

MAX_EVENTS, MAX_CHAIN, MAX_AFTER_CLIMAX = 30, 6, 5
MAX_ADVANTAGE = 0.05
"""By how much a rule of thumb, such as "pick the longest choice", may beat guessing."""

RECORD = Path(__file__).parent / "compatibility" / "released_steps.txt"
PARTS_RECORD = RECORD.with_name("released_parts.txt")

SOURCE = re.compile(r"\b(?:lectures?|slides?|decks?|quiz\w*)\b", re.IGNORECASE)
SOURCE_IN_NOTES = re.compile(r"\bthe (?:lectures?|decks?|slides?)\b|\b(?:quiz|slide) \d", re.I)
YES_OR_NO = re.compile(r"(yes|no)(?:$|[,:;.])", re.IGNORECASE)


class Part(NamedTuple):
    """`after_climax` counts the events after the first violation of a property in this part."""

    events: int
    chain: int
    after_climax: int
    fingerprint: int


@cache
def files():
    paths = [*scenarios.files().values(), *scenarios.challenges().values()]
    return {path.stem: path for path in sorted({*paths, *comparisons.files().values()})}


@cache
def script_of(name):
    return load_script(files()[name])


@cache
def semester():
    """The names of the lessons and challenges on the one path."""
    path = scenarios.ROOT / "courses" / "semester.toml"
    parts = tomllib.loads(path.read_text(encoding="utf-8"))["part"] if path.exists() else []
    return [part["play"].rpartition("/")[2] for part in parts if "play" in part]


def count_chain(events, pids):
    at_node, at_send, longest = Counter(), Counter(), 0
    for event in events:
        nodes = involved_nodes(event, pids)
        depth = 1 + max(at_send[event.id], *(at_node[pid] for pid in nodes), 0)
        for pid in nodes:
            at_node[pid] = depth
        for sent in event.sent:
            at_send[sent.name] = depth
        longest = max(longest, depth)
    return longest


class Measured:
    """Measures each part of a script as it is played. A fingerprint covers all events so far."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.parts, self._prints = [], Counter()

    def next(self):
        sessions = [*self.sessions.values()] if isinstance(self, SideBySide) else [self.session]
        before = [session.state.step for session in sessions]
        played, lanes = super().next(), []
        for i, session in enumerate(sessions):
            taken = getattr(played, "taken", range(before[i] + 1, session.state.step + 1))
            events = [*session.past(taken)]
            for e in events:
                event = f"{e.number} {e.verb} {e.id} {e.kind} {e.pid}"
                self._prints[i] = crc32(event.encode(), self._prints[i])
            first = session.state.broken[0].step if session.state.broken else 0
            after = taken.stop - 1 - first if first in taken else 0
            lanes.append((len(events), count_chain(events, session.world.rules.pids), after))
        ends = [self._prints[i] for i in range(len(sessions))], [s.state.step for s in sessions]
        fingerprint = crc32("".join(map(str, ends)).encode())
        self.parts.append(Part(*map(max, zip(*lanes, strict=True)), fingerprint))
        return played


class MeasuredPlayback(Measured, Playback):
    pass


class MeasuredComparison(Measured, SideBySide):
    pass


def measure(name):
    path = files()[name]
    compared = comparisons.exists(str(path))
    script = MeasuredComparison(path) if compared else MeasuredPlayback(load(path))
    for _ in script.play():
        pass
    return script.parts


def format_steps(name, parts):
    """Return a lesson's line of the record: its start, and the fingerprint of each step."""
    script = script_of(name)
    numbering = Numbering(script.step)
    ends = [parts[numbering.count(n + 1) - 1] for n in range(numbering.steps)]
    return [str(script.start), *(f"{part.fingerprint % 0x10000:04x}" for part in ends)]


def format_parts(name, parts):
    """Return the fingerprint of each part that has a letter, as in "1a=5706"."""
    numbering = Numbering(script_of(name).step)
    labelled = ((numbering.label(n), part) for n, part in enumerate(parts, 1))
    return [f"{n}={part.fingerprint % 0x10000:04x}" for n, part in labelled if not n.isdigit()]


@cache
def released(record=RECORD):
    rows = record.read_text(encoding="utf-8").splitlines()
    return {row.split()[0]: row.split()[1:] for row in rows if not row.startswith("#")}


def find_faults(name, parts):
    script = script_of(name)
    numbering = Numbering(script.step)
    if name in released() and (now := format_steps(name, parts)) != (was := released()[name]):
        if len(now) != len(was):
            yield f"it has {len(now) - 1} steps, and was released with {len(was) - 1}"
        elif now[0] != was[0]:
            yield f"it was released with start = {was[0]}"
        else:
            first = next(n for n in range(len(was)) if now[n] != was[n])
            yield f"step {first} does not end where it did when it was released"
    for moved in sorted({*released(PARTS_RECORD).get(name, ())} - {*format_parts(name, parts)}):
        yield f"step {moved.partition('=')[0]} does not end where it did when it was released"
    if SOURCE.search(f"{script.title} {script.lesson} {script.recap}"):
        yield "the title, conclusion or recap cites a lecture"
    for done, (step, part) in enumerate(zip(script.step, parts, strict=True), 1):
        label = f"step {numbering.label(done)}"
        asked = [step.ask.question, step.ask.why, *step.ask.choices] if step.ask else []
        if SOURCE.search(" ".join([step.say, *asked])) or SOURCE_IN_NOTES.search(step.notes):
            yield f"{label} cites a lecture"
        if done > numbering.last:
            continue
        if not (step.say or step.ask):
            yield f"{label} has no narration"
        if step.ask and not step.ask.why and name in semester():
            yield f"{label} does not explain its answer"
        if part.events > MAX_EVENTS and not step.summary:
            yield f"{label} has {part.events} events"
        if part.chain > MAX_CHAIN and not step.summary and name in semester():
            yield f"{label} has a chain of {part.chain} events"
        if part.after_climax > MAX_AFTER_CLIMAX:
            yield f"{label} goes on for {part.after_climax} events after the first violation"


def rate_rules_of_thumb(names):
    """Return, for each way to answer without reading, its right answers, those of guessing, and
    the number of questions to which it applies. A tie is broken at random.
    """
    asks = [step.ask for name in names for step in script_of(name).step if step.ask]
    rules = {
        "longest": lambda all: [c for c in all if len(c) == max(map(len, all))],
        "shortest": lambda all: [c for c in all if len(c) == min(map(len, all))],
        "first": lambda all: all[:1],
        "last": lambda all: all[-1:],
    }
    chance = sum(1 / len(ask.choices) for ask in asks)
    rates = {}
    for name, rule in rules.items():
        picks = [(ask.answer, rule(ask.choices)) for ask in asks]
        rates[name] = sum((right in some) / len(some) for right, some in picks), chance, len(asks)
    words = Counter(m[1].lower() for ask in asks if (m := YES_OR_NO.match(ask.answer)))
    return rates | {w: (words[w], words.total() / 2, words.total()) for w in ("yes", "no")}


def write_record(record, rows):
    lines = record.read_text(encoding="utf-8").splitlines()
    comments = [line for line in lines if line.startswith("#")]
    entries = [" ".join([name, *words]) for name, words in rows.items() if words]
    record.write_text("\n".join([*comments, *entries, ""]), encoding="utf-8")


def record_release():
    """Add to both records. A moved step or part is a fault, so no released entry can change."""
    measured = {name: measure(name) for name in files()}
    faults = [f"{name}: {fault}" for name in files() for fault in find_faults(name, measured[name])]
    if faults:
        sys.exit("\n".join(faults))
    steps = {name: format_steps(name, parts) for name, parts in measured.items()}
    write_record(RECORD, released() | steps)
    write_record(PARTS_RECORD, {name: format_parts(name, measured[name]) for name in sorted(steps)})


def main(words):
    names = words or [*files()]
    for name in names:
        parts = measure(name)
        if words:
            numbering = Numbering(script_of(name).step)
            sizes = [f"{numbering.label(n)}: {p.events}/{p.chain}" for n, p in enumerate(parts, 1)]
            sizes.insert(numbering.last, "stop")
            print(f"{name}, events/chain:", ", ".join(sizes))
        for fault in find_faults(name, parts):
            print(f"{name}: {fault}")
    for rule, (right, chance, total) in rate_rules_of_thumb(names).items():
        print(f"{rule} is right in {right:.0f} of {total} questions, guessing in {chance:.0f}")


if __name__ == "__main__":
    if sys.argv[1:] == ["--record"]:
        record_release()
    else:
        main(sys.argv[1:])
