"""playground search --way and challenges refuse an answer that rests on a misspelling."""

from pathlib import Path

import pytest


@pytest.fixture(autouse=True)
def _work_in_a_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


DOOR = '''"""A door whose state is a plain string."""
from playground.protocol import Input, Model, Role, upon

class Push(Input): pass

class Door(Role):
    state: str = "closed"

    @upon(Push)
    def push(self) -> None:
        self.state = "opening" if self.state == "closed" else "re" + self.state

def setup():
    return [Door("d")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("d", Push()), ("d", Push())]
'''


@pytest.mark.parametrize(
    ("words", "status", "said"),
    [
        ("d.state == OPENING", 0, "Possible"),
        ("d.state == reopening", 0, "Possible"),
        ("d.state == openning", 2, "did you mean opening?"),
        ("d.state != clsoed", 2, "did you mean closed?"),
        ("d.state == ajar", 2, "its role has the words closed"),
        ("d.state == 1", 2, "its role has the words closed"),
        ("d.state == closed and d.state == opening", 1, "Impossible"),
    ],
)
def test_the_words_of_a_string_state_come_from_its_code(cli, words, status, said) -> None:
    Path("door.py").write_text(DOOR)
    ran = cli("search", "door.py", "--timers", "0", "--way", words)
    assert ran.status == status and said in ran.out + ran.err


@pytest.mark.parametrize(
    ("words", "status"),
    [("a1.learned == Q", 0), ("a1 decided Q", 0), ("a1.learned == Z", 1), ("a1.learned == q", 2)],
)
def test_the_inputs_of_a_search_bring_their_words(cli, words: str, status: int) -> None:
    question = ["--ask", "p1 Propose value=Q", "--timers", "0", "--way", words]
    assert cli("search", "paxos", "--set", "acceptors=1", *question).status == status


CHALLENGE = """title = "Orders"
protocol = "{protocol}"
[[step]]
do = ["ask p1 Broadcast m=a", "ask p2 Broadcast m=b"]
[challenge]
goal = "way {goal} crashes=0"
"""


def test_a_challenge_may_ask_for_an_order_of_outputs(cli) -> None:
    Path("task.toml").write_text(
        CHALLENGE.format(protocol="cbcast", goal="p3 delivered b before a")
    )
    script = CHALLENGE.format(protocol="cbcast", goal="").partition("[challenge]")[0]
    for first, second, status in (("p2", "p1", 0), ("p1", "p2", 1)):
        steps = f'[[step]]\ndo = ["deliver CB {first}>p3", "deliver CB {second}>p3"]\n'
        Path("run.toml").write_text(script + steps)
        assert cli("grade", "run.toml", "--challenge", "task.toml").status == status


def test_a_challenge_can_not_rest_on_a_text_that_no_card_has_shown(cli) -> None:
    Path("task.toml").write_text(CHALLENGE.format(protocol="cbcast", goal="p3.held == b c"))
    assert cli("check", "task.toml").status == 2
