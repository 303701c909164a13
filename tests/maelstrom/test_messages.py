"""JSON bodies as messages."""

import json
import pickle
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.maelstrom.messages import (
    classes_with_fields,
    encode,
    from_body,
    line_of,
    parse_line,
)
from playground.notation.value_parser import parse_value
from playground.testing import fuzz, load
from playground.values import text
from tests.maelstrom.programs import echo_program, opened

scalars = st.none() | st.booleans() | st.integers() | st.floats(-1e30, 1e30) | st.text(max_size=5)
values = st.recursive(
    scalars,
    lambda inner: st.lists(inner) | st.dictionaries(st.text(max_size=3), inner),
    max_leaves=6,
)
keys = st.sampled_from(["type", "from", "names", "label", "a-b", "a_b", "", "1", "claimed_src"])


@settings(max_examples=30)
@given(
    st.dictionaries(keys | st.text(max_size=3), values, max_size=4), st.sampled_from(["n1", "c7"])
)
def test_the_receiver_reads_what_the_sender_wrote(body: dict[str, Any], src: str) -> None:
    sent = {"src": src, "dest": "n2", "body": body}
    dst, message = parse_line(json.dumps(sent), "n1")
    received = json.loads(line_of("n1", dst, message))
    assert json.dumps(received, sort_keys=True) == json.dumps(sent, sort_keys=True)
    assert pickle.loads(pickle.dumps(message)) == message


@settings(max_examples=30)
@given(values)
def test_a_printed_field_can_be_typed_again(payload: Any) -> None:
    [held] = from_body({"type": "x", "payload": payload})
    assert encode(parse_value(text(held), Any)) == encode(held)


def test_numbers_and_booleans_that_python_confuses_are_different_messages() -> None:
    assert len({from_body({"type": "x", "v": [v]}) for v in (1, 1.0, True, 1)}) == 3


def test_a_forgery_uses_the_programs_spelling_of_keys() -> None:
    seen = from_body({"type": "pre.vote", "last-index": 1})
    exact, *_ = classes_with_fields("pre_vote", ["last_index"], [type(seen)])
    assert exact(1) == seen


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("hello", "is not JSON"),
        ('{"src": "n1", "dest": "n2", "body": {"x": NaN}}', "is not JSON"),
        ("[1]", "is not a JSON object"),
        ('{"src": "n1", "body": {}}', 'has no string "dest"'),
        ('{"src": "n1", "dest": "n2", "body": 1}', 'has no object "body"'),
        ('{"src": "n1", "dest": "n2", "body": {"x": ' + "[" * 99 + "]" * 99 + "}}", "nested"),
        ("[" * 100_000, "is not JSON"),
    ],
    ids=range(7),
)
def test_a_bad_line_is_explained(line: str, why: str) -> None:
    with pytest.raises(ValueError, match=why):
        parse_line(line, "n1")


@pytest.mark.parametrize(
    ("field", "why"), [('"type": "x"', '"type" outside "body"'), ('"id": null', "not an integer")]
)
def test_an_envelope_may_only_add_an_integer_id(field, why):
    line = '{"src": "n0", "dest": "n1", "body": {}, FIELD}'
    assert parse_line(line.replace("FIELD", '"id": 3'), "n0")[0] == "n1"
    with pytest.raises(ValueError, match=why):
        parse_line(line.replace("FIELD", field), "n0")


def test_each_envelope_has_an_id_that_no_other_has_and_that_a_replay_repeats() -> None:
    program = echo_program("""
        assert list(request) == ["id", "src", "dest", "body"]
        body["echo"] = request["id"]
    """)
    asks = [line for c in ("c0", "c1", "c0") for line in (f"ask {c} echo echo=1", "run fifo 2")]
    session = opened(program, "echo", *asks, "crash n0", "recover n0", *asks[:2], nodes=2)
    ids = [request.reply.result for request in session.state.requests]
    assert len(set(ids)) == 4 and all(type(each) is int for each in ids)
    for line in ("goto 8", "goto 6", "ask c0 echo echo=2", "run fifo 2"):
        session.execute(line)
    assert session.state.requests[-1].reply.result == ids[2]


def test_a_program_that_refuses_the_id_runs_without_and_is_told() -> None:
    program = echo_program()
    strict = "assert len(request) == 3\n    me, src"
    program.write_text(program.read_text().replace("me, src", strict))
    result = fuzz(load(f"node:echo:{program}"), steps=20, setup={"nodes": 1}).check()
    assert "which Maelstrom always sends" in result.notes[0]
