"""What the commands say of a protocol that declares no replies and no assumptions."""

import pytest

VOTE = """
from playground.protocol import *

class Go(Input): pass
class Hello(Message): size: int
class Done(Decision): pass

class Node(Role):
    other: Pid
    rounds: int = 0
    has_heard: bool = False

    @upon(Go)
    def go(self): self.send(Hello(1), to=self.other)

    @upon(Tick)
    def tick(self):
        self.rounds += 1
        self.send(Hello(2), to=self.other)

    @upon(Hello)
    def hear(self, src, size): self.has_heard = True

def setup(): return [Node("a", "b"), Node("b", "a")]
def model(nodes): return Model(timing="rounds", crashes=1)
def workload(nodes): return [("a", Go())]

hellos = in_flight(Hello)

@always(sees=[hellos]{needs})
def timely(system): return {check}

@eventually()
def heard(system): return all(node.has_heard for node in system.all(Node))
"""
TIMELY = "all(node.has_heard or node.rounds < 2 for node in system.all(Node))"


def write(folder, *commands, check=TIMELY, needs=""):
    (folder / "vote.py").write_text(VOTE.format(check=check, needs=needs))
    scenario = folder / "run.toml"
    scenario.write_text(f'title = "Run"\nprotocol = "./vote.py"\n[[step]]\ndo = {[*commands]}\n')
    return str(scenario)


def test_an_undeclared_reply_is_not_said_to_be_missing(cli, tmp_path):
    scenario = write(tmp_path, "ask a Go", "finish")
    assert "answer" not in cli("play", scenario).out
    assert cli("play", scenario, "--json").json["unanswered"] == []


def test_a_sequence_says_what_it_waits_for(cli, tmp_path):
    assert "@answers(Go)" in cli("play", write(tmp_path, "ask a Go then Go")).out


@pytest.mark.parametrize(
    ("commands", "omitted"),
    [(("tick", "tick"), "synchrony"), (("crash a", "crash b", "recover a"), "crash bound")],
)
def test_a_bug_outside_the_model_names_the_needs_that_excuse_it(cli, tmp_path, commands, omitted):
    check = f"{TIMELY} and bool(system.up(Node))"
    scenario = write(tmp_path, *commands, check=check)
    for command in ("play", "why"):
        text = " ".join(cli(command, scenario).out.split())
        assert f"BUG: the property's assumptions held, but they omit {omitted}" in text
    needs = text[text.index("needs={") : text.index("}", text.index("needs={")) + 1]
    excused = cli("play", write(tmp_path, *commands, check=check, needs=f", {needs}")).out
    assert "not a bug" in excused and "BUG" not in excused


@pytest.mark.parametrize(
    ("check", "remedy"),
    [
        ("system['a'].rounds < 9", "system.all(Server)"),
        ("all(node.rounds < 9 for node in system)", "system.all(Server)"),
        ("system.node('a').rounds < 9", "system.all(Server)"),
        ("all(m.size < 9 for m in system.in_flight(hellos))", "(sender, receiver, message)"),
    ],
)
def test_a_slip_in_a_property_names_its_remedy(cli, tmp_path, check, remedy):
    write(tmp_path, check=check)
    ran = cli("search", str(tmp_path / "vote.py"))
    assert ran.status == 2 and remedy in " ".join(ran.err.split())


def test_a_file_of_known_bugs_points_to_its_protocol(cli, tmp_path):
    write(tmp_path)
    (tmp_path / "vote_wrong.py").write_text("from vote import Node\n")
    ran = cli("search", str(tmp_path / "vote_wrong.py"))
    assert ran.status == 2 and "vote.py, and choose a class with --set bug=NAME" in ran.err
