"""Runs whose first message is dropped or duplicated, as by a newcomer's first key.

`python -m tests.why.first_faults` counts what `why` says about them, in all protocols.
"""

# ruff: noqa: T201

from collections import Counter

from playground.catalog.catalog import load, names
from playground.session.session import Session
from playground.session.simulate import workload
from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.views.selection import Selection
from playground.why import explain, explain_survival
from playground.why.run import read_run
from playground.why.story.aftermath import describe_aftermath
from playground.why.survival.fates import find_fates
from tests.why.fate_claims import list_false_findings

VERBS = ("drop", "duplicate")
AFTERMATHS = ("run live 200", "finish")

MAX_QUIET_STEPS = 30
"""How long a protocol may take to send its first message."""


def open_protocol(name):
    """Return a session as the screen opens it, run on until a message is in flight."""
    session = Session(load(name))
    for line in workload(session):
        session.execute(line)
    for _ in range(MAX_QUIET_STEPS):
        if not session.state.flights:
            session.execute("run live 1")
    return session


def play(name, *lines):
    session = open_protocol(name)
    for line in lines:
        session.execute(line)
    return session


def list_fates(session):
    run = run_to_end(read_run(session, session.state.step))
    return run_to_end(find_fates(session, run)).each


def describe_fate(fate):
    """Return what a story says of a fault's findings, if the protocol states no reasons."""
    rows = filter(None, (describe_aftermath(fate, finding) for finding in fate.findings))
    return "\n".join(each.opening + each.text for each in rows)


def read_answer(session):
    return [plain_text(row.text).strip() for row in run_to_end(explain_survival(session)).rows]


def play_first_fault(name, verb, after):
    """Return the session after the fault and its after, or None if no message is ever sent."""
    session = open_protocol(name)
    flight = Selection(session.state).flight
    if flight is None:
        return None
    session.execute(f"{verb} {flight.name}")
    session.execute(after)
    return session


def classify(session):
    """Return the outcome of a run's only fault, after checking it, or why it has none."""
    if session is None:
        return "no message"
    if explain(session):
        return "fails"
    fates = run_to_end(explain_survival(session)).fates
    if list_false_findings(session, fates):
        return "false"
    return fates[0].outcome


if __name__ == "__main__":
    for after in AFTERMATHS:
        for verb in VERBS:
            counts = Counter(classify(play_first_fault(name, verb, after)) for name in names())
            print(f"{verb}, {after}: {dict(counts.most_common())}", flush=True)
