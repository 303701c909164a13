"""--time and --memory end a search of a large cluster, wherever it is when they run out."""

import sys
from pathlib import Path

import pytest

from playground.checking.model_checker.alarm import GRACE_TICKS, Alarm, pause_alarms

pytestmark = pytest.mark.filterwarnings("ignore:.* had not returned")

SLOW = "for _ in range(10**15): pass"
PLACES = {
    "setup": "    if clients < 1:\n",
    "handler": "        self.payload = text\n",
    "property": "    return all((pid, output.text)",
}


def make_slow(echo: Path, place: str) -> Path:
    line = PLACES[place]
    assert line in echo.read_text()
    indent = line[: len(line) - len(line.lstrip())]
    loop = "for _ in range(10**15 if system.seen(submissions) else 0): pass"
    loop = loop if place == "property" else SLOW
    echo.write_text(echo.read_text().replace(line, f"{indent}{loop}\n{line}"))
    return echo


@pytest.mark.parametrize(
    ("place", "more"),
    [
        pytest.param("property", "", marks=pytest.mark.slow),
        ("handler", ""),
        pytest.param("handler", "--walks 9", marks=pytest.mark.slow),
        pytest.param("handler", "--property termination", marks=pytest.mark.slow),
        pytest.param("handler", "--corrupt 1 --forgeries 1", marks=pytest.mark.slow),
    ],
)
def test_a_slow_step_is_stopped_by_the_time_limit(cli, echo, place, more):
    line = f"--set clients=20 --time 0.5 --json {more}"
    ran = cli("search", make_slow(echo, place), *line.split())
    assert (ran.status, ran.json["verdict"], ran.json["stopped"]) == (0, "bounded", "seconds")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "place"), [("search", "setup"), ("fuzz", "setup"), ("fuzz", "handler")]
)
def test_a_size_that_leaves_no_time_to_search_is_refused(cli, echo, command, place):
    ran = cli(command, make_slow(echo, place), "--set", "clients=20", "--time", "0.1")
    assert ran.status == 2 and "choose a smaller size" in ran.err


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows does not report the process's size")
def test_the_memory_limit_holds_within_the_steps_of_one_state(cli):
    ran = cli("search", "cbcast", "--set", "n=1000", "--memory", "20", "--json")
    assert ran.json["stopped"] == "memory"


def test_an_alarm_waits_for_its_grace_and_for_a_counterexample():
    alarm = Alarm(seconds=0)
    with pause_alarms():
        for _ in range(99):
            alarm.tick()
    for _ in range(GRACE_TICKS["seconds"]):
        alarm.tick()
    assert alarm.cause is None
    with pytest.raises(KeyboardInterrupt):
        alarm.tick()
    assert alarm.cause == "seconds"
