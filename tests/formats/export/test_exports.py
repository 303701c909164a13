"""Tests of exports to other tools' formats."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from playground.formats.export.cast import COLUMNS, as_cast
from playground.formats.export.mermaid import as_mermaid
from playground.formats.export.operations import as_jepsen
from playground.formats.export.shiviz import as_shiviz
from playground.formats.export.states import as_itf, as_tla
from playground.formats.jepsen.loading import load
from playground.protocol.consistency.linear import linearizable
from playground.session.history import History
from playground.session.state import State
from playground.text.errors import BadInput
from tests.helpers import playback, played

BEGUN = ("ask p1 Propose value=A", "deliver m1", "drop m2", "crash a3")
ROUNDS = ("ask p1 Propose value=A", "tick", "deliver *", "finish")


def test_mermaid_has_an_arrow_for_each_message_and_notes_for_all_else() -> None:
    drawn = as_mermaid(played("consensus/paxos", *BEGUN), 'A "title"').splitlines()
    assert drawn[:4] == ["---", r'title: "A \"title\""', "---", "sequenceDiagram"]
    assert [line.strip() for line in drawn[-4:]] == [
        "Note over p1: ask p1 Propose value=A",
        "p1->>a1: m1 Prepare (1,p1)",
        "p1-xa2: m2 Prepare (1,p1)",
        "Note over a3: crash a3",
    ]


def test_exported_diagrams_mention_messages_that_a_crash_prevented() -> None:
    session = played("consensus/paxos", "ask p1 Propose value=A", "crash p1 after=2")
    cut_short = "crash p1 after=2 · event 1 was cut short: 2 of its messages were never sent\n"
    assert cut_short in as_mermaid(session, "") and cut_short in as_shiviz(session)


def test_mermaid_line_ends_and_comments_are_escaped() -> None:
    drawn = as_mermaid(played("consensus/paxos", 'ask p1 Propose value="a;#b %%{c}"'), "")
    assert 'value="a#59;#35;b #37;#37;{c}"' in drawn


@pytest.mark.parametrize(
    ("protocol", "lines"),
    [("consensus/paxos", ("ask p1 Propose value=A", "finish")), ("synchronous/flood_set", ROUNDS)],
)
def test_shiviz_clocks_increase_and_reflect_only_the_past(
    protocol: str, lines: tuple[str, ...]
) -> None:
    counts: dict[str, int] = {}
    expression, delimiter, log = as_shiviz(played(protocol, *lines)).split("\n", 2)
    assert not delimiter
    for host, clock, _ in re.findall(expression.replace("?<", "?P<"), log):
        known = json.loads(clock)
        assert known.pop(host) == counts.get(host, 0) + 1
        assert all(n <= counts[other] for other, n in known.items())
        counts[host] = counts.get(host, 0) + 1
    assert len(counts) > 2 and sum(counts.values()) == len(log.splitlines()) / 2


def test_an_itf_trace_has_all_states_with_typed_values() -> None:
    session = played("consensus/paxos", *BEGUN)
    trace: Any = json.loads(as_itf(session, "begun"))
    last = trace["states"][-1]
    assert len(trace["states"]) == 5 and set(last) == {"#meta", *trace["vars"]}
    assert last["action"] == "crash a3" and last["down"] == {"#set": ["a3"]}
    assert last["p1"]["n"] == {"#tup": [{"#bigint": "1"}, "p1"]}
    assert last["p1"]["promises"] == {"#map": []}
    assert [message["id"] for message in last["in_flight"]] == ["m3", "m4"]


def test_a_trace_export_replays_the_run_once(monkeypatch: pytest.MonkeyPatch) -> None:
    session = played("consensus/paxos", "ask p1 Propose value=A", "seed 7 random 300")
    forward, replayed = History._replay_to, []

    def counted(history: History, step: int, state: State, last: int) -> State:
        replayed.append(last - step)
        return forward(history, step, state, last)

    monkeypatch.setattr(History, "_replay_to", counted)
    assert as_tla(session, "long").count("action |->") == session.state.step + 1
    assert sum(replayed) <= 2 * session.state.step


def test_a_trace_can_be_exported_as_a_tla_module() -> None:
    module = as_tla(played("consensus/paxos", *BEGUN, "deliver m4"), "begun")
    rows = module.splitlines()
    assert rows[0] == "---- MODULE begun ----" and rows[-1] == "=" * len(rows[0])
    assert 'n |-> <<1, "p1">>' in rows[-3] and 'promises |-> ("a1" :> "-")' in rows[-3]
    assert 'down |-> {"a3"}' in rows[-3] and rows[-3].count("action |->") == 1


def test_tla_strings_use_only_supported_characters_and_escapes() -> None:
    module = as_tla(played("consensus/paxos", r'ask p1 Propose value="é\n\b"'), "odd")
    assert module.isascii() and r'value |-> "\\u00e9\n\\b"' in module


def test_a_recording_shows_narration_diagram_and_questions_in_order() -> None:
    lesson = playback(
        'title = "Short"\nprotocol = "consensus/paxos"\n[[step]]\nsay = "p1 **asks**."\n'
        'do = ["ask p1 Propose value=A", "deliver Prepare p1>*"]\n'
        'ask = { question = "Who?", choices = ["p1", "p2"], answer = "p1" }\n'
    )
    head, *events = map(json.loads, as_cast(lesson).splitlines())
    assert (head["version"], head["width"], head["title"]) == (2, COLUMNS, "Short")
    assert events[0] == [0.0, "o", "p1 asks.\r\n"]
    assert [time for time, _, _ in events] == sorted(time for time, _, _ in events)
    assert sum("Prepare (1,p1)" in text for _, _, text in events) == 3
    assert [text.strip() for _, _, text in events[-6:-2]] == [
        "Who?",
        "· p1",
        "· p2",
        "The answer: p1.",
    ]


def test_an_exported_history_gets_the_same_verdict_as_its_run(tmp_path: Path) -> None:
    path = tmp_path / "history.edn"
    script = ("ask w1 Write value=A", "finish", "ask w1 Write value=B", "ask w1 Write value=C",
              "finish", "ask r1 Read", "finish")  # fmt: skip
    path.write_text(as_jepsen(played("registers/abd_atomic", *script)), encoding="utf-8")
    recording = load(path)
    assert [op.outcome for op in recording.operations] == ["ok", "info", "ok", "ok"]
    assert linearizable(recording.operations, recording.obj, 10).holds


def test_a_run_without_reads_and_writes_has_no_history() -> None:
    with pytest.raises(BadInput, match="no reads and writes"):
        as_jepsen(played("consensus/paxos", *BEGUN))
