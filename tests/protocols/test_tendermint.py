"""Facts about Tendermint: its cost, the rules that no lesson shows, and its traitors."""

import pytest

from playground.catalog import scenarios
from playground.catalog.catalog import load
from playground.catalog.scenario import load as load_scenario
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.session.state import cost
from protocols.blockchain.tendermint import Precommit, Prevote, Validator
from tests.helpers import played

NAME = "blockchain/tendermint"


def start(n=4):
    return [f"ask v{i} Propose value={'ABCDEFGHIJ'[i - 1]}" for i in range(1, n + 1)]


def feed(*messages, n=4):
    """Return the last validator after it has received these forged messages, in this order."""
    last = f"v{n}"
    run = played(NAME, f"ask {last} Propose value=Z", setup={"n": n})
    for i in range(1, n):
        run.execute(f"corrupt v{i} silent")
    for message in messages:
        kind, src, *fields = message.split()
        if kind == "fire":
            run.execute(f"fire {last} {src}")
        else:
            run.execute(f"forge {kind} {src}>{last} {' '.join(fields)}")
            run.execute(f"deliver {kind} {src}>{last}")
    return run.world.nodes[last]


def proposal(round, value, valid_round=-1):
    return f"Proposal v{round + 1} round={round} value={value} valid_round={valid_round}"


def votes(kind, round, value, *voters):
    return [f"{kind} v{i} round={round} value={value}" for i in voters]


def own_votes(validator, kind):
    own = (m.body for m in validator.log if m.by == validator.pid)
    return {vote.round: vote.value for vote in own if isinstance(vote, kind)}


@pytest.mark.parametrize("n", [4, 5, 7])
def test_it_costs_n_less_1_times_2n_plus_1_messages_and_3_delays(n):
    run = played(NAME, *start(n), "finish", setup={"n": n})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == ((n - 1) * (2 * n + 1), 3)


@pytest.mark.parametrize(("n", "quorum"), [(3, 3), (4, 3), (5, 4), (6, 5), (7, 5)])
def test_a_decision_takes_precommits_of_more_than_two_thirds(n, quorum):
    polka = [proposal(0, "A"), *votes("Prevote", 0, "A", *range(1, n))]
    for others, decision in (quorum - 2, None), (quorum - 1, "A"):
        precommits = votes("Precommit", 0, "A", *range(1, others + 1))
        assert feed(*polka, *precommits, n=n).decision == decision


def test_only_the_rounds_proposer_may_propose():
    assert feed("Proposal v2 round=0 value=B valid_round=-1").step == "propose"


def test_an_invalid_block_gets_a_prevote_for_nil_and_no_decision():
    v4 = feed(proposal(0, "BAD"), *votes("Precommit", 0, "BAD", 1, 2, 3))
    assert (own_votes(v4, Prevote), v4.decision) == ({0: None}, None)


def test_an_equivocator_counts_once_towards_a_timeout():
    twice = [proposal(0, "A"), "Prevote v1 round=0 value=A", "Prevote v1 round=0 value=B"]
    assert feed(*twice).scheduled == frozenset()
    assert feed(*twice, "Prevote v2 round=0 value=B").scheduled == {"prevote"}


def test_a_validator_skips_to_a_round_on_messages_from_f_plus_1_validators():
    one = ["Prevote v1 round=2 value=A", "Precommit v1 round=2 value=A"]
    assert feed(*one).round == 0
    assert feed(*one, "Precommit v2 round=2 value=B").round == 2


LOCK_A_IN_1 = [*votes("Prevote", 1, "A", 1, 2), proposal(1, "A")]
ENTER_2 = votes("Precommit", 2, "C", 1, 2)


def test_a_lock_yields_to_a_later_quorum_but_not_to_an_earlier_one():
    lock_a = [proposal(0, "A"), *votes("Prevote", 0, "A", 1, 2)]
    later = feed(*lock_a, *votes("Prevote", 1, "B", 1, 2, 3), *ENTER_2, proposal(2, "B", 1))
    earlier = feed(*LOCK_A_IN_1, *votes("Prevote", 0, "B", 1, 2, 3), *ENTER_2, proposal(2, "B", 0))
    assert (later.locked_value, own_votes(later, Prevote)[2]) == ("A", "B")
    assert (earlier.locked_value, own_votes(earlier, Prevote)[2]) == ("A", None)


def test_a_locked_block_may_be_proposed_as_a_new_one():
    assert own_votes(feed(*LOCK_A_IN_1, *ENTER_2, proposal(2, "A")), Prevote)[2] == "A"


def test_a_quorum_after_precommitting_nil_sets_the_valid_value_but_no_lock():
    split = [proposal(0, "A"), "Prevote v1 round=0 value=A", "Prevote v2 round=0 value=B"]
    v4 = feed(*split, "fire TimeoutPrevote", "Prevote v3 round=0 value=A")
    assert (v4.valid_value, v4.locked_value, own_votes(v4, Precommit)) == ("A", None, {0: None})


def test_precommits_of_an_earlier_round_still_decide():
    assert feed(*ENTER_2, proposal(0, "A"), *votes("Precommit", 0, "A", 1, 2, 3)).decision == "A"


def test_the_backdated_proposal_gets_no_prevote_from_correct_validators():
    steps = load_scenario(scenarios.find("tm_backdated")).scenario.step[:3]
    run = played(NAME, *(line for step in steps for line in step.do))
    assert [run.world.nodes[pid].step for pid in ("v3", "v4")] == ["propose", "propose"]
    run.execute("finish")
    assert {v.decision for v in run.world.correct(Validator)} == {"A"}


@pytest.mark.parametrize("timers", [0, pytest.param(2, marks=pytest.mark.slow)])
@pytest.mark.parametrize("lesson", ["tm_no_lock", "tm_backdated"])
def test_no_schedule_forks_the_chain_from_where_a_known_bug_does(lesson, timers):
    steps = load_scenario(scenarios.find(lesson)).scenario.step[:2]
    run = played(NAME, *(line for step in steps for line in step.do))
    result = find_violation(run, SearchOptions(timers=timers)).result
    assert (result.complete, result.violation) == (True, None)


def test_two_amnesiacs_of_four_can_fork_the_chain_without_double_signing():
    steps = load_scenario(scenarios.find("tm_no_lock")).scenario.step
    lines = [line for step in steps for line in step.do]
    run = played(NAME, "corrupt v3 amnesiac", "corrupt v4 amnesiac", *lines)
    assert (run.verdicts()["agreement"], run.outside()) == ("violated", ["2 traitors > 1"])


@pytest.mark.parametrize("strategy", load(NAME).strategies(Validator))
def test_the_others_decide_one_valid_block_despite_a_byzantine_proposer(strategy):
    run = played(NAME, f"corrupt v1 {strategy}", *start()[strategy == "silent" :], "finish")
    assert set(run.verdicts().values()) == {"holds", "reached"}


def test_without_validation_the_invalid_block_is_decided():
    lines = ["corrupt v1 invalid_proposer", *start(), "finish"]
    assert played(NAME, *lines, setup={"bug": "no_validation"}).verdicts()["validity"] == "violated"
