"""A lesson whose first step has two parts and whose second has a tail, alone and in two lanes."""

from pathlib import Path

STEPS = """
[[step]]
say = "p1 prepares."
do = ["ask p1 Propose value=A", "deliver Prepare *>*", "deliver Promise *>*"]
ask = { question = "Will it win?", choices = ["yes", "no"], answer = "yes", why = "It is alone." }

[[step]]
continues = true
say = "The acceptors accept."
do = ["deliver Accept *>*"]

[[step]]
say = "p1 learns the value."
do = ["deliver Accepted *>*"]
stop = true

[[step]]
continues = true
do = ["finish"]
"""

HEAD = 'title = "Alone"\nlesson = "One proposer decides."\n'
SCENARIO = f'{HEAD}protocol = "consensus/paxos"\n{STEPS}[end]\nin_flight = {{}}\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "consensus/paxos"\nsetup = {{ acceptors = {} }}\n'
COMPARISON = HEAD + LANE.format("Three", 3) + LANE.format("Five", 5) + STEPS


def write(folder: Path, source: str = SCENARIO) -> str:
    (folder / "alone.toml").write_text(source, encoding="utf-8")
    return str(folder / "alone.toml")
