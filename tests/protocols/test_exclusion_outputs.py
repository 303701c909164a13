"""Mutual exclusion is judged by what processes output, and correct variants are not accused."""

import pytest

from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import Timer, upon
from playground.protocol.exclusion import Enter, Entered, Leave, Left
from protocols.coordination import lamport_mutex, maekawa_mutex, ricart_agrawala, token_mutex
from protocols.coordination.central_mutex import Client, Grant, Request
from tests.protocols.planting import list_failures, play_planted

ROLES = {
    "central_mutex": Client,
    "lamport_mutex": lamport_mutex.Process,
    "maekawa_mutex": maekawa_mutex.Process,
    "ricart_agrawala": ricart_agrawala.Process,
    "token_mutex": token_mutex.Process,
}


def rewrite_outputs(role, replacements):
    """Return a subclass that replaces each output of the given kinds by a list of others."""

    class Rewritten(role):
        def output(self, output):
            for each in replacements.get(type(output), [output]):
                super().output(each)

    return Rewritten


def search_visits(name, variant):
    """Search all runs in which the first process enters twice, and the second once."""
    run = play_planted(name, variant, "")
    first, second = ("c1", "c2") if name == "central_mutex" else ("p1", "p2")
    asks = [f"{pid} {each}" for pid in (first, first, second) for each in ("Enter", "Leave")]
    return find_violation(run, SearchOptions(asks=parse_inputs(run, asks), timers=2)).result


@pytest.mark.parametrize("name", ROLES)
@pytest.mark.parametrize(
    "replacements",
    [{Entered: []}, {Entered: [Left()]}, {Entered: [Entered()] * 2}, {Left: [Entered()]}],
    ids=["silent", "left for entered", "twice", "entered for left"],
)
def test_a_wrong_or_missing_output_is_noticed(name, replacements):
    who = "c1" if name == "central_mutex" else "p1"
    script = f"ask {who} Enter; run fifo 6; ask {who} Leave"
    wrong = rewrite_outputs(ROLES[name], replacements)
    assert list_failures(name, wrong, script) == {"outputs_faithful"}


class EntersAtOnce(Client):
    @upon(Enter)
    def want(self):
        super().want()
        self.output(Entered())


def test_two_that_output_entered_violate_mutual_exclusion():
    assert list_failures("central_mutex", EntersAtOnce, "ask c1 Enter") == set()
    script = "ask c1 Enter; ask c2 Enter"
    assert list_failures("central_mutex", EntersAtOnce, script) == {"mutual_exclusion"}


class EntersWithTheToken(token_mutex.Process):
    def enter_if_you_may(self):
        if self.pid == "p2":
            self.phase = "inside"
            self.output(Entered())


class NeverWaits(Client):
    @upon(Enter)
    def want(self):
        self.send(Request(), to=self.server)


class StartsOver(ricart_agrawala.Process):
    @upon(Enter)
    def want(self):
        self.phase = "out"
        super().want()


@pytest.mark.parametrize(
    ("name", "wrong", "script"),
    [
        ("token_mutex", EntersWithTheToken, "fire p1 Pass; deliver *"),
        ("central_mutex", NeverWaits, "ask c1 Enter"),
        ("ricart_agrawala", StartsOver, "ask p1 Enter; run fifo 2; ask p1 Enter"),
    ],
)
def test_a_process_that_acts_against_its_requests_is_noticed(name, wrong, script):
    assert list_failures(name, wrong, script) == {"outputs_faithful"}


@pytest.mark.parametrize("name", ["central_mutex", "token_mutex"])
@pytest.mark.parametrize("omitted", [(Left,), (Entered, Left)], ids=["no Left", "no outputs"])
def test_a_subclass_may_omit_outputs_and_has_no_more_states(name, omitted):
    quiet = search_visits(name, rewrite_outputs(ROLES[name], dict.fromkeys(omitted, ())))
    assert (quiet.complete, quiet.violation) == (True, None)
    assert quiet.states == search_visits(name, rewrite_outputs(ROLES[name], {})).states


class Later(Timer):
    pass


class ReportsLater(Client):
    @upon(Grant)
    def enter(self, src):
        self.phase = "inside"
        self.set_timer(Later())

    @upon(Later)
    def report(self):
        self.output(Entered())

    @upon(Leave)
    def leave(self):
        self.cancel_timer(Later())
        super().leave()


class ReportsEarlier(Client):
    @upon(Grant)
    def enter(self, src):
        self.output(Entered())
        self.set_timer(Later())

    @upon(Later)
    def go_in(self):
        self.phase = "inside"


class AnswersAgain(Client):
    @upon(Enter)
    def want(self):
        super().want()
        if self.phase == "inside":
            self.output(Entered())


@pytest.mark.parametrize("variant", [ReportsLater, ReportsEarlier, AnswersAgain])
def test_a_subclass_may_output_at_other_times(variant):
    result = search_visits("central_mutex", variant)
    assert (result.complete, result.violation) == (True, None)
