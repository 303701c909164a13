"""An ordinary slip in a lesson's TOML gets its remedy."""

from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.session.playback.playback import Playback
from playground.teaching.compare.lanes import SideBySide
from playground.text.errors import BadInput

HEAD = 'title = "T"\nprotocol = "paxos"\n'
STEP = '[[step]]\nsay = "x"\n'
ASK = '[step.ask]\nquestion = "q"\n'
TOP = "it belongs at the top of the file"

SLIPS = [
    (STEP + 'lesson = "L"', TOP),
    ('[end]\nlesson = "L"', TOP),
    ('[setup]\nlesson = "L"', TOP),
    ("[model]\nstart = 1", TOP),
    (STEP + '[step.expect]\nconclusion = "L"', "write lesson at the top of the file"),
    (STEP + '[step.expect]\ndo = ["step"]', "it belongs under [[step]], above [step.expect]"),
    (STEP + ASK + 'notes = "n"', "it belongs under [[step]], above [step.ask]"),
    (STEP + 'question = "q"', "it belongs under [step.ask]"),
    (STEP + ASK + "choices = [1, 2]", 'each item of choices should be text; write "1", in quotes'),
    (STEP + ASK + "choices = []", "choices should have at least 1 item"),
    (STEP + 'stop = "false"', "stop should be true or false; write false without quotes"),
    ("[step]\n[step]", "begin each step with [[step]]"),
    ("[step]\n[[step]]", "begin each step with [[step]]"),
    (STEP + "[step]", "begin each step with [[step]]"),
    (STEP + "stop = False", "write true and false in lower case"),
    ('[end]\n"a1 down" = "false"', "'a1 down' is a condition; write false without quotes"),
    ('[challenge]\ngoal = "g"\nimpossible = "true"', "true or false without quotes"),
    ('[model]\nauth = "false"', "choose from none"),
    ('[setup]\nname = "S1"', "did you mean names?"),
    (STEP + 'figure = ["diagrams"]', "did you mean diagram?"),
    (STEP + "figure = [1]", "each item of figure should be text; choose from diagram"),
    (STEP + ASK + "answer = 0", "write the right choice itself"),
    ('start = "2"', "start should be a whole number; write 2 without quotes"),
    ("start = -1", "start should be at least 0"),
    ("[model]\npartitions = true", "partitions should be text; choose from hold, drop"),
    (STEP + 'ask = "Who?"', "ask should be a table; write [step.ask]"),
    ('algorithm = "paxos"', "did you mean protocol?"),
    ('description = "d"', "did you mean lesson?"),
    ('narration = "n"', "write say under [[step]]"),
    ('assert = "a"', "write expect under [[step]]"),
    (STEP + 'description = "d"', "did you mean say?"),
    (STEP + 'assert = "a"', "did you mean expect?"),
    ("crashes = 1", "an assumption belongs in the table model"),
]


@pytest.mark.parametrize(("text", "remedy"), SLIPS)
def test_a_slip_gets_its_remedy_at_its_line(text, remedy):
    source = HEAD + text
    with pytest.raises(BadInput) as error:
        Playback(scenario.parse(source, Path("lesson.toml")))
    assert remedy in error.value.sentence
    assert error.value.place.line == source.count("\n") + 1


def test_a_conclusion_after_a_lanes_expectations_is_sent_to_the_top(tmp_path):
    path = tmp_path / "two.toml"
    lane = '[[lane]]\nname = "{0}"\nprotocol = "{0}"\n'
    lanes = lane.format("paxos") + lane.format("raft")
    path.write_text(f'title = "T"\n{STEP}{lanes}[lane.end]\nlesson = "L"\n')
    with pytest.raises(BadInput, match=TOP):
        SideBySide(path)


def test_a_wrong_value_in_a_table_with_free_keys_names_that_table(tmp_path):
    path = tmp_path / "two.toml"
    lane = '[[lane]]\nname = "a"\nprotocol = "paxos"\nwords = { x = 1 }\n'
    path.write_text(f'title = "T"\n{lane}{lane}')
    with pytest.raises(BadInput, match="each item of words should be text or a list"):
        SideBySide(path)
