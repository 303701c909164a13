"""Views quote a protocol's reasons in place of their generic words."""

import pytest

from playground.catalog.catalog import load
from playground.checking.findings.counterexample import narrate_steps
from playground.session.session import Session
from playground.text.styled_text import plain_text
from playground.views.effect import describe_effect, describe_tick, describe_trial, try_delivery
from playground.views.event_trace import EventTrace
from playground.views.narration import narrate
from playground.views.preview import preview
from playground.views.requests import _explain_ignored
from playground.views.stage.captions import describe_step
from tests.helpers import played
from tests.readability import caption
from tests.tui.driver import on_screen, playing

AUCTION = '''"""An auction."""
from playground.protocol import *

class Offer(Input): price: int
class Bid(Message): price: int
class Nack(Message): pass
class Sold(Output): price: int
class Opened(Output): pass

class Node(Role):
    best: int = 5

    @upon(Offer)
    def offer(self, price):
        if self.best > 8:
            self.explain(t"keeps its money: it is content")
            return
        self.send(Bid(price), to="s")

    @upon(Bid)
    def judge(self, src, price):
        """Take a higher bid."""
        if price == 0:
            self.explain(t"opens: nobody has bid")
            self.output(Opened())
        elif price <= self.best:
            self.explain(t"refuses {price}: it has {self.best}")
            self.send(Nack(), to=src)
        else:
            self.explain(t"takes {price}: that beats {self.best}")
            self.note(price)
        self.explain(t"has looked at the bid of {price}, and is done with it")

    def note(self, price):
        if price < 100:
            self.best = price
            self.output(Sold(price))
        else:
            self.explain(t"doubts {price}: that is too much")
            self.best = 0

    @upon(Nack)
    def give_up(self, src):
        pass

def setup():
    return [Node("b"), Node("s")]

def model(nodes):
    return Model()

def workload(nodes):
    return []

@always()
def fine(system):
    return True
'''


@pytest.fixture
def bid(tmp_path):
    def send(price, *lines):
        (path := tmp_path / "auction.py").write_text(AUCTION)
        session = Session(load(str(path)))
        for line in (f"ask b Offer price={price}", *lines):
            session.execute(line)
        return session

    return send


@pytest.mark.parametrize(
    ("columns", "opening"),
    [
        (76, "s received Bid price 3 from b. It"),
        (50, "s received Bid from b. It"),
        (40, "On Bid from b, s"),
        (25, "s"),
    ],
)
def test_a_caption_gives_up_the_cause_before_the_first_reason(bid, columns, opening):
    assert caption(bid(3, "deliver m1"), columns) == f"{opening} refuses 3: it has 5."


@pytest.mark.parametrize(("columns", "opening"), [(78, "If it arrives"), (30, "Next")])
def test_a_preview_says_that_the_step_is_yet_to_come(bid, columns, opening):
    session = bid(3)
    said = plain_text(describe_effect(session, session.state, 0, columns))
    assert said == f"{opening}, s refuses 3: it has 5."


def test_a_preview_that_its_caller_introduces_has_no_opening(bid):
    session = bid(3)
    trial = try_delivery(session, session.state, 0)
    assert plain_text(describe_trial(trial, 78, is_introduced=True)) == "s refuses 3: it has 5."


def test_a_reason_never_displaces_an_output(bid):
    session = bid(7, "deliver m1")
    assert caption(session, 40) == "s takes 7: that beats 5 (Sold 7)."
    assert all("Sold" in caption(session, n) for n in range(45, 90))
    assert "takes" not in caption(session, 30)


def test_an_output_is_not_repeated_after_its_own_verb(bid):
    assert caption(bid(0, "deliver m1")).endswith("It opens: nobody has bid.")


def test_an_open_question_hides_the_reason(bid):
    session = bid(3, "deliver m1")
    said = describe_step(session.last(), session.history.at(1), session.state, 76, asking=True)
    assert plain_text(said) == "s received Bid price 3 from b and refused with Nack."


def test_the_pane_has_the_reason_in_place_of_the_docstring_and_omits_its_code(bid):
    session = bid(3)
    found = preview(session, session.state.flight("m1"))
    assert found.effects == ("refuses 3: it has 5", "sends Nack to b")
    assert not found.rule
    assert not any("explain" in each.text for each in found.code)


def test_a_helper_keeps_an_else_that_begins_with_a_reason(bid):
    session = bid(100)
    code = [each.text for each in preview(session, session.state.flight("m1")).code]
    assert code[-2:] == ["│ else:", "│     self.best = 0"]


def test_a_reason_does_not_hide_the_condition_that_stops_a_request(bid):
    session = bid(9, "deliver m1", "ask s Offer price=1")
    assert _explain_ignored(session.world, "s", session.last().event) == "s has best 9"


def test_full_sentences_have_all_reasons_and_brief_ones_the_first(bid):
    session = bid(3, "deliver m1")
    action = "s receives m1 from b: Bid with price 3."
    reason = "s refuses 3: it has 5."
    send = "s sends m2 to b: Nack."
    full = narrate(session.last(), session.history.at(1))
    assert full == f"{action} {reason} s has looked at the bid of 3, and is done with it. {send}"
    assert narrate_steps(session, range(2, 3)) == [f"{action} {reason}"]
    assert narrate(session.last()) == f"{action} {send}"  # as saved counterexamples have it


@pytest.mark.parametrize(("columns", "quoted"), [(80, [1, 0]), (46, [0, 1]), (30, [0, 0])])
def test_a_trace_quotes_a_reason_where_that_takes_no_further_line(bid, columns, quoted):
    [(_, rows)] = EventTrace(bid(100, "deliver m1"), columns).format_steps(range(2, 3))
    facts = [[*map(plain_text, row.facts)] for row in rows]
    assert [each.count("takes 100: that beats 5") for each in facts] == quoted


def play_om(*faults):
    """Return OM(1) just before its last round ends."""
    rounds = ("run fifo 3", "tick", "run fifo 6")
    return played("om", "ask c Command value=ATTACK", *faults, "tick", *rounds)


DECISION = "decides ATTACK as c's order, by a majority of"


def test_nodes_that_say_the_same_share_the_reason_for_the_end_of_a_round():
    session = play_om()
    said = plain_text(describe_tick(session, session.state, 78))
    assert said == f"Next, each of l1,l2,l3 {DECISION} 3 to 0."
    session.execute("tick")
    assert caption(session, 100) == f"Round 2 ended. Each of l1,l2,l3 {DECISION} 3 to 0."
    assert caption(session, 76) == f"Each of l1,l2,l3 {DECISION} 3 to 0."


def test_a_node_with_other_words_is_only_counted():
    rounds = ("tick", "run fifo 3", "tick", "drop Order l1>l3", "run fifo 5", "tick")
    session = played("om", "ask c Command value=ATTACK", *rounds)
    assert caption(session, 80) == f"Each of l1,l2 {DECISION} 3 to 0 (+1 more)."


def test_a_traitor_does_not_displace_the_reason_of_the_loyal_nodes():
    session = play_om("corrupt l3 turncoat")
    session.execute("tick")
    assert caption(session, 76) == f"Each of l1,l2 {DECISION} 2 to 1."


def test_no_reason_hides_that_nodes_decide_differently():
    proposals = ("ask p1 Propose value=A", "ask p2 Propose value=B")
    session = played("flood_set", *proposals, "tick", "tick", "tick")
    assert caption(session, 120) == "Round 2 ended: p1 decided A; p2 decided B."


def test_an_open_question_hides_the_reason_for_the_end_of_a_round():
    session = play_om()
    before = session.state
    session.execute("tick")
    said = describe_step(session.last(), before, session.state, 100, asking=True)
    assert plain_text(said) == "Round 2 ended: l1,l2,l3 decided ATTACK."


def test_a_trace_has_a_row_for_the_reason_of_a_decision_at_the_end_of_a_round():
    session = play_om()
    session.execute("tick")
    step = session.state.step
    [(_, rows)] = EventTrace(session, 80).format_steps(range(step, step + 1))
    assert plain_text(rows[-1].margin).strip() == "l1,l2,l3"
    assert [*map(plain_text, rows[-1].facts)] == [f"{DECISION} 3 to 0"]


QUESTION = """
title = "Refusal"
protocol = "paxos"

[[step]]
do = ["ask p1 Propose value=A", "ask p2 Propose value=B", "deliver Prepare p2>a1"]

[[step]]
do = ["deliver Prepare p1>a1"]
ask = {question = "Why not?", choices = ["its promise", "its value"], answer = "its promise"}
"""


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_the_screen_quotes_no_reason_at_an_open_question(tmp_path, keys):
    (path := tmp_path / "refusal.toml").write_text(QUESTION)
    async with playing(str(path), until=2) as d:
        await d.press(*keys)
        assert "Why not?" in d.text()
        assert "refuses" not in d.text()


@on_screen
async def test_a_small_screen_shows_a_refusal_before_and_after_it_happens():
    async with playing("paxos", (80, 24)) as d:
        await d.command("ask p2 Propose value=B")
        await d.command("deliver Prepare p2>*")
        assert "a1 refuses ballot (1,p1)" in d.text()
        await d.press("enter")
        assert "▎ a1 refuses ballot (1,p1)" in d.text()
