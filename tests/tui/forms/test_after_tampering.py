"""What the dialogs show can be built after any tampering, even with values that no node sends.

It needs no screen, so it reaches many more states and choices than `test_any_keys.py`.
"""

from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from random import Random

import pytest

from playground.attacks.forger import Forger
from playground.attacks.ready import search_attacks
from playground.attacks.trials import describe_draft
from playground.catalog.catalog import load, names
from playground.core import Envelope
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.text.errors import BadInput
from playground.tui.dialogs import pages
from playground.tui.forms import fault_forms, message_forms, search_form
from playground.tui.forms.console import Console, build_console, console_notes
from playground.tui.forms.form import Form, FormMaker
from tests.helpers import with_workload
from tests.sweeps import is_core, pick_core
from tests.tampering import STEPS, attacks, moments

FORMS: list[FormMaker] = [
    maker
    for module in (fault_forms, message_forms, search_form)
    for name, maker in vars(module).items()
    if name.endswith("_form")
]


def tamper(name: str) -> Iterator[tuple[Session, Envelope]]:
    """Yield a session after each of many attacks, with the message that was tampered with."""
    session = with_workload(load(name))
    session.execute(f"run live {STEPS}")
    end = session.history.mark()
    todo = [(at, f, lines) for _, at, f in moments([session]) for lines in attacks(at, f)]
    Random(name).shuffle(todo)
    for state, flight, lines in todo:
        session.history.go(state.step)
        with suppress(BadInput):
            for line in lines:
                session.execute(line)
        if session.state.step > state.step:
            yield session, flight.envelope
        session.history.roll_back(end)


def vary(session: Session, make: FormMaker, random: Random, **values: str) -> Iterator[Form]:
    """Yield a form as it opens, and with another choice in each field on which others depend."""
    form = make(session, values)
    yield form
    for field in form.fields:
        if field.steers and field.choices:
            yield make(session, form.values() | {field.key: random.choice(field.choices)})


def check_console(session: Session, like: Envelope, random: Random) -> None:
    def make(session: Session, values: dict[str, str]) -> Console:
        return build_console(session, values, like)

    traitors = random.choice([like.src, like.dst, f"{like.src},{like.dst}"])
    for form in vary(session, make, random, src=traitors):
        assert isinstance(form, Console)
        for row in form.fields[: len(form.options)]:
            assert not form.options[row.name][row.choices[0]].lines, "the first changes nothing"
            for choice in row.choices[1:]:
                values = form.values() | {row.key: choice}
                console_notes(session, form, values)
                is_futile = form.options[row.name][choice].is_futile
                assert is_futile or not find_refusal(session, form.spell(values)), choice


def find_refusal(session: Session, commands: str) -> str:
    """Execute some commands, take them back, and return why one was refused, if any was."""
    mark = session.history.mark()
    try:
        for line in commands.splitlines():
            session.execute(line)
    except BadInput as error:
        return f"{line}: {error}"
    finally:
        session.history.roll_back(mark)
    return ""


def check_forms(session: Session, random: Random) -> None:
    for make in FORMS:
        with suppress(BadInput):  # which the screen shows as a notice
            for form in vary(session, make, random):
                if not form.problems(form.values()):
                    assert form.spell(form.values())


def check_pages(session: Session) -> None:
    assert pages.history_page(session)
    assert pages.changes_page(session, "0", "")
    for pid in session.world.rules.pids:
        assert pages.node_page(session, pid, 0)


def check_sheet(session: Session) -> None:
    """Edit the newest message, which is the tampered one or an answer to it."""
    for flight in session.state.in_flight()[-1:]:
        with suppress(BadInput):
            forger = Forger(session, flight)
            for attack in run_to_end(search_attacks(forger, flight.envelope)):
                assert describe_draft(forger, attack.draft, 118, 2)
                assert forger.list_rows(attack.draft)


def check_dialogs(name: str, trials: int) -> None:
    random = Random(name)
    for session, like in islice(tamper(name), trials):
        check_console(session, like, random)
        check_forms(session, random)
        check_pages(session)
        check_sheet(session)


@pytest.mark.parametrize(
    "name", pick_core(names(), also="bg_from_ic fixed_timeout multi_paxos rpc")
)
def test_dialogs_can_be_built_after_tampering(name: str) -> None:
    check_dialogs(name, 1)


@pytest.mark.usefixtures("few_attacks")
@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_dialogs_can_be_built_after_many_kinds_of_tampering(name: str) -> None:
    check_dialogs(name, 8 if is_core(name) else 4)
