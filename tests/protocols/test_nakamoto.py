"""Facts about Nakamoto consensus: its rules, its verdicts, and the figures in its lessons."""

from collections import defaultdict
from fractions import Fraction
from functools import cache
from math import comb, exp, factorial
from types import SimpleNamespace

import pytest

from playground.catalog import courses, scenarios
from playground.cli.run import run as main
from playground.protocol.events import Send
from playground.protocol.execution import run_handler, with_strategy
from playground.session.state import cost
from playground.session.verdicts import bugs, is_guaranteed
from playground.views.message_labels import Labels, Payload
from protocols.blockchain import nakamoto
from protocols.blockchain.nakamoto import (
    FORK,
    Block,
    Mine,
    NewBlock,
    Pay,
    block_tree,
    list_payments,
    setup,
)
from protocols.blockchain.nakamoto_traitor import DoubleSpender, Selfish
from tests.helpers import played, session
from tests.protocols.planting import list_failures

NAME = "blockchain/nakamoto"


def mine(*miners):
    return [line for pid in miners for line in (f"ask {pid} Mine", f"deliver NewBlock {pid}>*")]


@pytest.mark.parametrize("n", [1, 3, 6])
def test_a_payment_goes_to_the_other_miners_and_a_block_to_all_other_nodes(n):
    run = played(NAME, "ask a Pay coin=x payee=shop", *mine("a"), "finish", setup={"n": n})
    assert cost(run.state)["total"] == (n - 1) + n


@pytest.mark.parametrize("confirmations", [1, 2, 6])
def test_the_merchant_accepts_once_at_exactly_its_confirmations(confirmations):
    run = played(NAME, "ask a Pay coin=x payee=shop", setup={"confirmations": confirmations})
    for height in range(1, 8):
        for line in mine("a"):
            run.execute(line)
        assert len(run.world.nodes["shop"].accepted) == (height >= confirmations)


def test_a_miner_takes_the_first_of_two_conflicting_payments_and_only_once():
    pay = ["ask a Pay coin=x payee=b", "ask a Pay coin=x payee=shop"]
    shop = played(NAME, *pay, *mine("a", "a", "a")).world.nodes["shop"]
    assert ([p.payee for p in list_payments(shop.chain)], shop.accepted) == (["b"], ())


@pytest.mark.parametrize(
    "chain",
    [
        "(Block(c, 2, ()),)",
        "(Block(c, 1, (Payment((x,), a),)), Block(c, 2, (Payment((x,), b),)))",
    ],
)
def test_a_chain_with_a_gap_or_a_double_spend_is_ignored(chain):
    run = played(NAME, "corrupt c", f"forge NewBlock c>a chain={chain}", "deliver *")
    assert run.world.nodes["a"].chain == ()


def test_a_block_that_is_forged_in_a_correct_miners_name_does_not_block_propagation():
    run = played(NAME, "corrupt c", "forge NewBlock c>a chain=(Block(a, 1, ()),)", "finish")
    assert run.verdicts()["propagation"] == "reached"


def test_consistency_and_finality_are_not_guaranteed_even_among_correct_miners():
    lines = ["ask a Pay coin=x payee=shop", *mine("a", "a")]
    run = played(NAME, *["ask b Mine"] * 3, *lines, "finish")
    model = run.world.rules.model
    unpromised = {p.name for p in run.properties if not is_guaranteed(model, p)}
    assert unpromised == {b.property for b in run.state.broken} == {"consistency", "finality"}
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])


def test_the_page_claims_a_search_only_for_the_guaranteed_properties(capfd):
    assert main(["explain", NAME]) == 0
    page = " ".join(capfd.readouterr().out.split())
    assert "finds no violation of a guaranteed property" in page
    assert page.count("It is not guaranteed here.") == 2


def test_the_picture_draws_each_block_once_and_each_fork_below_its_parent():
    run = session(NAME)
    for line in ["ask b Mine", *mine("a"), "ask c Mine", *mine("a", "a"), "deliver NewBlock b>*"]:
        run.execute(line)
    rows = [[getattr(c, "value", c) for c in row] for row in block_tree.draw(run.world).rows]
    assert rows == [
        ["chain", "G", "A1", "A2", "A3", "a, b, c, shop"],
        ["fork 1", "", FORK, "C2", "", "stale"],
        ["fork 2", FORK, "B1", "", "", "stale"],
    ]


def test_the_picture_says_where_a_node_is_that_lacks_the_newest_block():
    run = played(NAME, "ask a Mine")
    assert block_tree.draw(run.world).rows[0][-1] == "a; b, c, shop at G"
    for line in ["deliver NewBlock a>b,c", "ask b Mine"]:
        run.execute(line)
    assert block_tree.draw(run.world).rows[0][-1] == "b; a, c at A1; shop at G"


def test_a_shortened_label_names_the_new_block_before_its_parent():
    message = NewBlock((Block("a", 1, ()), Block("b", 2, ())))
    for columns in range(2, 12):
        assert Labels([])[Payload(message)].fit_content(columns).startswith("B2")


# ---- probabilities
#
# The lessons' figures come from closed formulas. The tests below also compute them from the real
# handlers, by following every sequence of block finders with its probability. Messages arrive
# before the next block is found, as in both papers.


def submit(nodes, pid, request):
    """Return the nodes after an input and all messages that it causes. The newest message arrives
    first, and c gets each before b does, so b follows c's block in a tie and a follows its own.
    """
    nodes, pending = dict(nodes), [(pid, (), request)]
    while pending:
        pid, src, event = pending.pop()
        fields = [getattr(event, name) for name in event.names()]
        nodes[pid], effects = run_handler(
            nodes[pid], nodes[pid].handlers[type(event)], [*src, *fields]
        )
        pending += [(e.to, (pid,), e.message) for e in effects if isinstance(e, Send)]
    return nodes


def start_with(strategy, confirmations):
    nodes = {node.pid: node for node in setup(confirmations=confirmations)}
    return nodes | {"c": with_strategy(nodes["c"], strategy)}


def bound_double_spend(q, confirmations, blocks):
    """Return the probability that the attack succeeds within this many blocks, and an upper bound
    for the rest: from z blocks behind, the attacker leads with probability (q/p)^(z+1).
    """
    first = submit(start_with(DoubleSpender, confirmations), "c", Pay("x", "shop"))
    states, odds, won = {(0, 0): first}, {(0, 0): 1.0}, 0.0
    for _ in range(blocks):
        following = defaultdict(float)
        for (public, private), chance in odds.items():
            for pid, share, key in (
                ("a", 1 - q, (public + 1, private)),
                ("c", q, (public, private + 1)),
            ):
                if key not in states:
                    states[key] = submit(states[public, private], pid, Mine())
                shop = states[key]["shop"]
                is_undone = bool({*shop.accepted} - {*list_payments(shop.chain)})
                assert is_undone == (key[1] > key[0] >= confirmations)
                if is_undone:
                    won += chance * share
                else:
                    following[key] += chance * share
        odds = following
    rest = sum(p * min(1, (q / (1 - q)) ** (a - c + 1)) for (a, c), p in odds.items())
    return won, won + rest


def double_spend_chance(q, z, lead=1):
    """The attacker has k blocks when the others have z, and must then gain this lead."""
    p = 1 - q
    return 1 - sum(
        comb(k + z - 1, k) * p**z * q**k * (1 - (q / p) ** (z - k + lead)) for k in range(z + 1)
    )


def nakamotos_estimate(q, z):
    """Section 11 of the paper."""
    ratio = q / (1 - q)
    mean = z * ratio
    return 1 - sum(
        mean**k * exp(-mean) / factorial(k) * (1 - ratio ** (z - k)) for k in range(z + 1)
    )


def selfish_revenue(alpha, gamma):
    """Equation 8 of Eyal and Sirer."""
    gained = alpha * (1 - alpha) ** 2 * (4 * alpha + gamma * (1 - 2 * alpha)) - alpha**3
    return gained / (1 - alpha * (1 + (2 - alpha) * alpha))


def measure_selfish_revenue(alpha, gamma, blocks):
    """Return c's expected share of the blocks that are added until all follow one chain again."""
    states, own, total = {(): (start_with(Selfish, 1), 1.0)}, 0.0, 0.0
    shares = {"a": (1 - alpha) * (1 - gamma), "b": (1 - alpha) * gamma, "c": alpha}
    for _ in range(blocks):
        following = {}
        for nodes, chance in states.values():
            is_tie = len(nodes["c"].chain) == len(nodes["a"].chain) > 0
            for pid, share in (shares if is_tie else {"a": 1 - alpha, "c": alpha}).items():
                after = submit(nodes, pid, Mine())
                if (chain := after["a"].chain) == after["c"].chain:
                    own += chance * share * sum(block.miner == "c" for block in chain)
                    total += chance * share * len(chain)
                else:
                    key = chain, after["c"].chain
                    following[key] = after, following.get(key, (None, 0))[1] + chance * share
        states = following
    return own / total


@cache
def read_words(name):
    path = courses.find(name) if name == "blockchains" else scenarios.find(name)
    return " ".join(path.read_text("utf-8").split())


@pytest.mark.parametrize(("q", "z"), [(0.1, 2), (0.3, 2), (0.1, 6), (0.3, 6)])
def test_the_double_spender_succeeds_as_often_as_the_formula_says(q, z):
    least, most = bound_double_spend(q, z, blocks=20)
    assert most == pytest.approx(double_spend_chance(q, z))
    assert 0.6 * most < least < most


def test_the_lessons_quote_the_chances_of_a_double_spend():
    low, high, low6, high6 = (double_spend_chance(q, z) for z in (2, 6) for q in (0.1, 0.3))
    assert f"in {low:.1%} of its attempts, and with 30% in {high:.0%}" in read_words(
        "nk_double_spend"
    )
    six = read_words("nk_six_confirmations")
    assert f"from {low:.1%} to {low6:.3%} if it has 10%" in six
    assert f"from {high:.0%} to {high6:.1%} if it has 30%" in six


@pytest.mark.parametrize(
    ("lesson", "z", "digits"), [("nk_double_spend", 2, 1), ("nk_six_confirmations", 6, 3)]
)
def test_the_lessons_say_how_their_odds_differ_from_nakamotos_formula(lesson, z, digits):
    low, high = (nakamotos_estimate(q, z) for q in (0.1, 0.3))
    assert f"gives higher odds: {low:.{digits}%} and {high:.0%}." in read_words(lesson)
    assert low > double_spend_chance(0.1, z) and high > double_spend_chance(0.3, z)
    low, high = (double_spend_chance(q, z, lead=0) for q in (0.1, 0.3))
    assert f"as a success, the odds are {low:.{digits}%} and {high:.0%}." in read_words(lesson)


def test_the_course_quotes_nakamotos_table():
    assert nakamotos_estimate(0.3, 5) == pytest.approx(0.1773523, abs=1e-7)
    for q in 0.1, 0.3, 0.4:
        z = next(z for z in range(100) if nakamotos_estimate(q, z) < 0.001)
        assert f"{z} blocks against {q:.0%}" in read_words("blockchains")


@pytest.mark.parametrize(("alpha", "gamma"), [(0.1, 1), (0.2, 0), (0.25, 0.5)])
def test_the_selfish_miner_earns_what_equation_8_says(alpha, gamma):
    measured = measure_selfish_revenue(alpha, gamma, blocks=30)
    assert measured == pytest.approx(selfish_revenue(alpha, gamma), abs=0.001)


def test_the_lesson_quotes_the_revenue_and_thresholds_of_selfish_mining():
    quoted = f"40% of the hash power earns {selfish_revenue(0.4, 0):.0%} of the rewards"
    assert quoted in read_words("nk_selfish")
    for alpha, gamma in (Fraction(1, 3), 0), (Fraction(1, 4), Fraction(1, 2)):
        assert selfish_revenue(alpha, gamma) == alpha
        assert selfish_revenue(alpha - 0.01, gamma) < alpha - 0.01
        assert selfish_revenue(alpha + 0.01, gamma) > alpha + 0.01


# ---- planted changes


class Hasty(nakamoto.Merchant):
    def trim_unconfirmed(self, chain):
        return chain


def test_a_merchant_that_miscounts_confirmations_is_noticed():
    script = "; ".join(["ask a Pay coin=x payee=shop", *mine("a")])
    assert list_failures(NAME, Hasty, script) == {"results_correct"}


def test_validity_does_not_rely_on_the_nodes_check_for_double_spends(monkeypatch):
    monkeypatch.setattr(nakamoto, "find_double_spends", lambda payments: [])
    run = played(NAME, "ask a Pay coin=x payee=b", "ask a Pay coin=x payee=shop", "ask a Mine")
    assert run.verdicts()["validity"] == "violated"


def test_a_forged_chain_without_blocks_has_a_label():
    assert nakamoto.describe_tip(nakamoto.NewBlock(())) == "empty"


def test_the_order_of_observed_facts_does_not_change_the_words_of_a_fork():
    nodes = nakamoto.setup(confirmations=1)
    forks = [("a", (Block(miner, 1, ()),)) for miner in "ab"]

    def check(facts):
        return nakamoto.consistency(SimpleNamespace(seen=lambda _: facts, correct=lambda _: nodes))

    assert check(forks) == check(forks[::-1]) == "node a confirmed both B1 and A1"
