"""A stuck goal is named by what releases it, and what is named does release it."""

import random
import re
from contextlib import suppress
from typing import get_args

import pytest

from playground.catalog import catalog, scenarios
from playground.catalog.catalog import load
from playground.catalog.scenario import load as load_scenario
from playground.core import Ask
from playground.session.live import LiveSchedule, SettlingSchedule
from playground.session.playback.playback import Playback
from playground.session.verdicts import run_to_end
from playground.text.errors import BadInput
from playground.text.verdict import STUCK, Word
from playground.views.progress import judge_rows
from playground.why import explain
from playground.why.continuation import continue_fairly
from tests.helpers import ROOT, playback, played, with_workload
from tests.session.goals import judge_goals
from tests.sweeps import sweep

PROPOSED = ("ask p1 Propose value=A", "run fifo 2")
VOTED = ("ask c Begin", "deliver Prepare *")
ELECTED = ("fire p1 ElectionTimeout", "finish")


def play_lesson(name, until=None):
    lesson = Playback(load_scenario(scenarios.find(name)))
    list(lesson.play(until))
    return lesson.session


@pytest.mark.parametrize(
    ("protocol", "lines", "goal", "words"),
    [
        ("two_phase_commit", (*VOTED, "crash c"), "decided", "blocked until c recovers"),
        (
            "two_phase_commit",
            (*VOTED, "crash c", "cut {p1} | {c,p2,p3}"),
            "decided",
            "blocked until the network heals and c recovers",
        ),
        (
            "paxos",
            (*PROPOSED, "crash p1"),
            "chosen",
            "blocked (one way out: p2 repeats p1's request)",
        ),
        ("gossip", ("ask p1 Learn", "crash p1"), "all_know", "blocked (one way out: p1 recovers)"),
        (
            "two_phase_commit",
            ("ask c Begin", "drop Prepare c>p2", "forge Vote p2>c vote=yes"),
            "decided",
            "blocked (one way out: c's VoteTimeout fires now)",
        ),
        ("paxos", (*PROPOSED, "crash a2", "crash a3"), "chosen", "blocked until a2 or a3 recovers"),
        (
            "raft",
            (*ELECTED, "cut {p1} | {p2,p3}", "ask p1 Submit command=Y"),
            "committed",
            "blocked only where p1 is cut off, until the network heals",
        ),
    ],
)
def test_a_stuck_goal_names_the_repairs_that_it_needs(protocol, lines, goal, words):
    assert judge_goals(played(protocol, *lines))[goal].format_word() == words


@pytest.mark.parametrize(
    ("lesson", "goal", "words"),
    [
        ("px_duel", "chosen", "livelock while p1 and p2 keep sending Prepare"),
        ("rf_no_check_quorum", "committed", "blocked until the network heals"),
        ("partial_broadcast", "agreement", "blocked"),
        ("urb_no_majority", "validity", "blocked while p2 and p3 are down"),
        ("ring_deadlock", "delivered", "blocked"),
    ],
)
def test_a_lesson_ends_on_its_cause(lesson, goal, words):
    assert judge_goals(play_lesson(lesson))[goal].format_word() == words


def test_a_goal_that_a_live_run_reaches_waits_for_no_repair():
    session = with_workload(load("viewstamped_replication"))
    partition = ("run fifo 9", "cut {p1} | {p2,p3}", "run live 7")
    for line in (*partition, "drop m11", "run live 6", "cut p3>p2"):
        session.execute(line)
    assert session.verdicts()["committed"] == "blocked"
    verdict = judge_goals(session)["committed"]
    assert verdict.format_word() == "blocked if a timeout fires too early"
    assert not verdict.detail
    session.execute("run live 5")
    assert session.verdicts()["committed"] == "reached"


def test_a_cycle_that_the_fair_order_leaves_is_a_livelock_despite_a_partition():
    session = with_workload(load("raft_snapshots"))
    for line in ("cut p2>p1", "cut p1>p3", "run live 20"):
        session.execute(line)
    assert judge_goals(session)["committed"].word == "livelock"


def test_a_tolerated_crash_beside_a_partition_is_not_the_cause():
    session = with_workload(load("virtual_synchrony"))
    for line in ("run live 3", "crash p1", "cut {p3} | {p1,p2}"):
        session.execute(line)
    scopes = {verdict.scope for verdict in judge_goals(session).values() if verdict.scope}
    assert scopes and not any("p1" in scope for scope in scopes)


def test_why_leaves_out_a_crash_that_only_awaits_its_report():
    session = with_workload(load("multi_paxos"))
    for line in ("run live 6", "crash p1", "cut {p2} | {p1,p3}"):
        session.execute(line)
    assert [fault.kind for fault in explain(session).culprits] == ["partition"]


def test_a_duel_is_a_livelock_although_an_acceptor_is_down():
    session = played("paxos", "crash a3", "ask p1 Propose value=A", "ask p2 Propose value=B")
    for proposer, rival in [("p1", "p2"), ("p2", "p1")] * 4:
        session.execute(f"fire {proposer} Retry")
        for kind, sender in [("Prepare", proposer), ("Accept", rival), ("Promise", "*")]:
            with suppress(BadInput):  # the first round has no Accept yet
                session.execute(f"deliver {kind} {sender}>*")
        with suppress(BadInput):
            session.execute("deliver AcceptRefused *")
    assert judge_goals(session)["chosen"].word == "livelock"


@pytest.mark.parametrize(("word", "ok"), [("livelock", True), ("blocked", True), ("open", False)])
def test_either_word_is_expected_of_a_cycle_that_a_repair_ends(word, ok):
    source = scenarios.find("rf_no_check_quorum").read_text("utf-8")
    lesson = playback(source.replace('committed = "livelock"', f'committed = "{word}"'))
    list(lesson.play())
    assert lesson.session.verdicts()["committed"] == "livelock"
    assert [each.ok for each in lesson.end() if each.what == "committed"] == [ok]


def test_blocked_is_not_expected_of_a_livelock():
    source = scenarios.find("px_duel").read_text("utf-8").replace('"livelock"', '"blocked"')
    lesson = playback(source)
    list(lesson.play())
    assert not all(each.ok for each in lesson.end())


def inject_faults(session, rng):
    """Crash a node, isolate one, or do both, after some events."""
    pids = session.world.rules.pids
    session.execute(f"run fifo {rng.randrange(1, 8)}")
    alone, victim = rng.choice(pids), rng.choice(pids)
    others = ",".join(pid for pid in pids if pid != alone)
    faults = [f"crash {victim}", f"cut {{{alone}}} | {{{others}}}"]
    for line in rng.choice([faults[:1], faults[1:], faults]):
        if others and session.refusal(line) is None:
            session.execute(line)


def carry_out(session, release):
    """Make the repairs as a user would, with commands."""
    if release.heals:
        session.execute("heal")
    for pid in release.recovers:
        session.execute(f"recover {pid}")
    oracle = LiveSchedule(session.properties)
    while release.reports and (report := oracle.report(session.state)):
        session.history.do(report)
    for repeat in release.repeats:
        for asked in repeat.inputs:
            session.history.do(Ask(release.find_repeater(repeat.owner), asked))


def is_reached_live(session, goal):
    live = SettlingSchedule(session.properties, lambda state: goal in state.goals, by_rank=True)
    session.run(live, 100)
    return goal in session.state.goals


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_the_named_repairs_release_the_goal_in_every_protocol(name):
    for seed in range(2):
        session = with_workload(load(name))
        inject_faults(session, random.Random(f"{name} {seed}"))
        goals = {p.name: p for p in session.properties}
        stuck_at = session.state.step
        stalls = run_to_end(session.compute_outlook()).stalls
        assert stalls.keys() == {goal for goal, word in session.verdicts().items() if word in STUCK}
        for goal, stall in stalls.items():
            session.history.go(stuck_at)
            if stall.ends_in_live_run:
                assert is_reached_live(session, goal)
            elif stall.until:
                assert stall.word == "blocked" and not is_reached_live(session, goal)
                session.history.go(stuck_at)
                carry_out(session, stall.until)
                future = run_to_end(continue_fairly(session.state, goals[goal], 0, lambda: 0))
                assert goal in future.last.goals, stall.until.repairs
            elif stall.despite:
                carry_out(session, stall.despite)
                assert session.verdicts()[goal] != "reached"


def list_lessons_on_livelocks():
    for name, path in scenarios.installed_files().items():
        source = path.read_text("utf-8")
        if "[[lane]]" not in source and "livelock" in source.lower():
            yield name


@pytest.mark.parametrize("name", [*list_lessons_on_livelocks()])
def test_a_lesson_that_speaks_of_a_livelock_shows_one(name):
    lesson = Playback(load_scenario(scenarios.find(name)))
    scenario = lesson.scenario
    prose = " ".join([scenario.title, scenario.lesson, *(step.say for step in scenario.step)])
    if "livelock" in prose.lower():
        words = {row.word for _ in lesson.play() for row in judge_rows(lesson.session)}
        assert "livelock" in words


def test_the_manual_defines_each_word_once():
    page = (ROOT / "docs/verdicts.md").read_text("utf-8")
    section = page.partition("## The words")[2].partition("\n## ")[0]
    defined = re.findall(r"^\| ([a-z ]+) \|", section, re.MULTILINE)
    so_far = re.findall(r"\*(holds|reached|open)\*", section)
    assert sorted(defined + so_far) == sorted(get_args(Word))
