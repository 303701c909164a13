"""Carries out ready-made attacks as the keys do, and measures how often the first does harm.

    python -m tests.first_forgery DELIVERIES [PROTOCOL ...]

presses `f enter enter` after that many deliveries, and runs on, in each protocol.
"""

# ruff: noqa: T201

import sys
from collections import Counter
from statistics import median, quantiles
from time import process_time

from playground.attacks.forger import Forger
from playground.attacks.order import LONG_RUN
from playground.attacks.ready import search_attacks
from playground.attacks.trials import Attack, describe_attack
from playground.catalog.catalog import load, names
from playground.session.schedule import find_next_delivery
from playground.session.session import Session
from playground.session.simulate import workload
from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.tui.keys.enter import spell_enter
from playground.views.selection import Selection


def open_protocol(name: str, deliveries: int = 0) -> Session:
    """Open a protocol as the screen does, and run live until some messages have been delivered."""
    session = Session(load(name))
    for line in workload(session):
        session.execute(line)
    while deliveries and session.state.step < LONG_RUN and session.execute("run live 1"):
        last = session.last()
        if last and last.verb == "deliver":
            deliveries -= 1
    return session


def press_f(session: Session) -> tuple[Forger, list[Attack]]:
    forger = Forger(session)
    flight = Selection(session.state).flight
    return forger, run_to_end(search_attacks(forger, flight.envelope if flight else None))


def press_enter_twice(forger: Forger, attack: Attack) -> int:
    """Send an attack, and take the step that is then selected. Return the forgery's key."""
    session = forger.session
    for line in forger.spell(attack.draft).splitlines():
        session.execute(line)
    key = session.state.keys - 1
    selection = Selection(session.state)
    selection.select(find_next_delivery(session.state, key), by_hand=False)
    selection.find_due(session.properties, session.seed)
    session.execute(spell_enter(selection))
    return key


def list_violated(session: Session) -> set[str]:
    return {each.caption for each in session.state.list_alarms()}


def go_back(session: Session, step: int) -> None:
    if session.state.step > step:
        session.execute(f"undo {session.state.step - step}")


def classify_first(forger: Forger, attacks: list[Attack]) -> str:
    """Carry out the first attack, and say whether it violates what the run alone does not."""
    session = forger.session
    if not attacks or attacks[0].trial is None:
        return "none can be sent"
    session.execute(f"run live {LONG_RUN}")
    anyway = list_violated(session)
    go_back(session, forger.state.step)
    press_enter_twice(forger, attacks[0])
    if list_violated(session) - anyway:
        return "violates on delivery"
    session.execute(f"run live {LONG_RUN}")
    return "violates later" if list_violated(session) - anyway else "no violation"


def main(deliveries: str, *protocols: str) -> None:
    results = Counter[str]()
    costs = []
    for name in protocols or names():
        session = open_protocol(name, int(deliveries))
        begun = process_time()
        forger, attacks = press_f(session)
        costs.append(round(1000 * (process_time() - begun)))
        said = [f"{a.name}: {plain_text(describe_attack(forger, a, 140))}" for a in attacks[:1]]
        result = classify_first(forger, attacks)
        results[result] += 1
        print(name, f"[{result}]", f"{costs[-1]} ms", *said, flush=True)
    print(dict(results))
    if len(costs) > 1:
        high = quantiles(costs, n=10, method="inclusive")[-1]
        print(f"CPU in ms: median {median(costs)}, 90th percentile {high}, worst {max(costs)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
