"""Challenges and solutions that the tests of grading share."""

import re
from pathlib import Path

from playground.catalog import scenarios
from playground.catalog.scenario import load
from playground.teaching.grading.challenge import Grade, Task

BEGIN = ["ask p1 Enter", "ask p2 Enter"]


WIN = [
    "deliver Request p1>p2", "deliver Reply p2>p1", "forge Reply p1>p2 time=1",
    "deliver Reply p1>p2",
]  # fmt: skip


def solution(*lines: str) -> str:
    return (
        'title = "Mine"\nprotocol = "coordination/ricart_agrawala"\n'
        f'solves = "challenges/one_forged_yes"\n[[step]]\ndo = {[*lines]!r}\n'
    )


TASK = scenarios.find("one_forged_yes").read_text()


GOOD = solution(*BEGIN, *WIN).replace("challenges/one_forged_yes", "task.toml")


def write(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text, encoding="utf-8")


IMPOSSIBLE = "forgeries=0"


def remove_par(source):
    without, count = re.subn(r"(?m)^par *=.*$", "", source)
    assert count == 1
    return without


ELECTION = ["fire p2 ElectionTimeout", "deliver RequestVote p2>p3", "deliver Vote p3>p2"]


def write_challenge(who: str, answer: str, name: str = "task.toml", bounds: str = "") -> str:
    """Ask whether a server can win. p2 can, and p3 can't."""
    Path(name).write_text(
        f'title = "Can {who} lead?"\nprotocol = "raft"\nlesson = "SECRET"\n'
        '[setup]\np1.log = "1 2 2"\np2.log = "1 2"\np3.log = "1 1 1 1"\n'
        '[[step]]\nsay = "One server may time out."\nnotes = "SECRET"\n[challenge]\n'
        f'goal = "way {who}.state == leader {bounds} crashes=0 timers=1 time=any"\n'
        f"impossible = {answer}\n"
    )
    return name


def grade(name: str, lines: str) -> Grade:
    file = load(scenarios.find(name))
    opening = [line for step in file.scenario.step for line in step.do]
    return Task(file).grade([*opening, *filter(None, lines.split("; "))])
