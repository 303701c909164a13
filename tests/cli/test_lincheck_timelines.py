"""playground lincheck on timelines: what it prints, its JSON and its statuses."""

from collections.abc import Callable
from pathlib import Path

import pytest

from playground.cli import lincheck_timeline
from playground.formats.timeline import orders
from playground.protocol.consistency.guarantees import GUARANTEES
from tests.cli.running import Cli, Ran

Check = Callable[..., Ran]

FLICKER = """\
C1: |-Wx1-| |------Wx2------|
C2:       |-Rx2-|
C3:               |-Rx1-|
"""
TOUCHING = """\
C1: |-Wx1-| |-Wx2-|
C2:               |-Rx1-|
"""


@pytest.fixture
def check(cli: Cli, tmp_path: Path) -> Check:
    def run(text: str | bytes, *options: str) -> Ran:
        file = tmp_path / "t.txt"
        file.write_bytes(text.encode() if isinstance(text, str) else text)
        return cli("lincheck", file, *options)

    return run


def test_a_linearizable_timeline_is_drawn_with_one_order_for_all_keys(check: Check) -> None:
    ran = check("initially 0\nA: |-Wx1-| |-Ry1-|\nB:  |-Wy1-| |-Rx1-|")
    assert ran.status == 0
    assert ran.out.splitlines()[1:] == [
        "",
        "  initially x = 0, y = 0",
        "  A: |-write(x,1)-|   |-read(y)=1-|",
        "  B:   |-write(y,1)-|   |-read(x)=1-|",
        "",
        "Linearizable, for example in this order:",
        "  A write(x,1), B write(y,1), B read(x)=1, A read(y)=1",
    ]


def test_a_violation_names_the_results_that_conflict(check: Check) -> None:
    ran = check(FLICKER)
    assert ran.status == 1
    assert (
        "Not linearizable.\n"
        "No order explains C3's read(x)=1 (line 3, column 19): it can only return 2.\n"
        "It contradicts C2's read(x)=2 (line 2, column 11).\n"
        "It follows C1's write(x,1) and C2's read(x)=2; it overlaps C1's write(x,2).\n"
    ) in ran.out
    facts = check(FLICKER, "--json").json
    assert (facts["verdict"], facts["possible"], facts["order"]) == ("not linearizable", [2], None)
    assert facts["conflict"]["bar"] == facts["prefix"][-1]
    assert [bar["columns"] for bar in facts["conflict"]["given"]] == [[11, 17]]


def test_json_has_every_key_of_a_recorded_history(check: Check) -> None:
    recorded = check("0 :invoke :write 1\n0 :ok :write 1", "--json").json
    drawn = check("|--W1--|", "--json").json
    assert recorded.keys() < drawn.keys()
    assert recorded["order"][0].keys() < drawn["order"][0].keys()
    assert (drawn["notation"], drawn["order"][0]["value"]) == ("timeline", 1)
    assert all(drawn[key] == recorded[key] for key in ("keys", "succeeded", "failed", "unknown"))


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_from_windows_gives_the_same_output(check: Check, encoding: str) -> None:
    assert check(FLICKER.replace("\n", "\r\n").encode(encoding)) == check(FLICKER)


@pytest.mark.parametrize(
    ("result", "matters", "words"),
    [
        ("1", True, "depends on this: if the bar that ends there comes first, it is not linear"),
        ("?", True, "comes first, ? cannot be 1."),
        ("2", False, "The answer does not depend on this."),
    ],
)
def test_touching_ends_are_stated_with_their_effect(
    check: Check, result: str, matters: bool, words: str
) -> None:
    text = TOUCHING.replace("Rx1", f"Rx{result}")
    ran = check(text)
    assert ran.status == 0
    assert "Bars that touch count as concurrent: C1's write(x,2) with C2's read(x)=" in ran.out
    assert words in ran.out
    touching = check(text, "--json").json["touching"]
    assert (touching["columns"], touching["matters"]) == ([19], matters)


def test_one_clients_bars_are_in_order_even_if_they_share_an_end(check: Check) -> None:
    ran = check("C1: |-Wx1-|-Wx2-|-Rx1-|")
    assert ran.status == 1
    assert "touch" not in ran.out


def test_an_initial_value_that_flips_the_verdict_is_named(check: Check) -> None:
    assert "with `initially x = nothing`, it is not linearizable" in check("|-Rx0-| |-Wx0-|").out
    assert "with `initially x = 5`, it is linearizable" in check("|-Rx5-| |-Wx1-|").out
    assert check("initially x = 5\n|-Rx5-| |-Wx1-|").status == 0
    assert "depends" not in check("|-Wx0-| |-Rx0-|").out


def test_several_questions_are_answered_separately_and_jointly(check: Check) -> None:
    text = "C1: |-------Wx1-------|\nC2:  |-Rx?-| |-Rx?-|"
    assert "Together, only 3 of their 4 combinations are possible." in check(text).out
    facts = check(text, "--json").json
    assert [question["results"] for question in facts["questions"]] == [[None, 1], [None, 1]]
    assert [each["results"] for each in facts["outcomes"]] == [[None, None], [None, 1], [1, 1]]
    assert "every combination of them is possible" in check("|-Wx1-|\n|-Rx?-|\n|-Rx?-|").out


def test_a_question_has_no_result_if_the_rest_is_not_linearizable(check: Check) -> None:
    ran = check(FLICKER + "C4: |-Rx?-|")
    assert (ran.status, "Not linearizable, whatever ? is." in ran.out) == (1, True)


@pytest.mark.parametrize("limit", ["MAX_STATES", "MAX_OUTCOMES"])
def test_past_a_limit_the_answer_is_unknown_and_has_no_partial_list(
    check: Check, monkeypatch: pytest.MonkeyPatch, limit: str
) -> None:
    monkeypatch.setattr(orders, limit, 10)
    text = "|-Aa-|\n|-Ab-|\n|-Ac-|\n|-R?-|"
    ran = check(text)
    assert ran.status == 3
    assert "append(a)" in ran.out and "Unknown: " in ran.out and "can return" not in ran.out
    facts = check(text, "--json").json
    assert (facts["questions"][0]["results"], facts["outcomes"]) == (None, None)


def test_other_guarantees_apply_to_timelines(check: Check) -> None:
    assert "Sequentially consistent, for example" in check(FLICKER, "--guarantee", "sequential").out
    assert check(FLICKER, "--guarantee", "regular").status == 0
    assert check("|-Wx1-| |-Wx2-| |-Rx1-|", "--guarantee", "causal").status == 1
    assert "? needs the guarantee" in check("|-Rx?-|", "--guarantee", "causal").err


@pytest.mark.parametrize("guarantee", GUARANTEES)
@pytest.mark.parametrize("initial", ["", "initially x = 1, y = 2\n"])
def test_every_guarantee_applies_to_keys_with_different_initial_values(
    check: Check, guarantee: str, initial: str
) -> None:
    rows = "C1: |-Wx1-| |-Wy1-| |-Rx1-|\nC2:                 |-Ry1-| |-Rx5-|"
    assert check(initial + rows, "--guarantee", guarantee).status == 1


def test_a_causal_violation_is_derived_in_steps_and_names_its_definition(check: Check) -> None:
    rows = "P1: W(x)a\r\nP2: R(x)a W(y)b\r\nP3: R(y)b R(x)NIL\r\n"
    ran = check(rows, "--guarantee", "causal")
    assert (
        "  P3: read(y)=b  read(x)=nothing\n\n"
        "Not causally consistent.\n"
        "No order of the writes explains P3's read(x)=nothing: for P3, P1's write(x,a) has "
        "already overwritten the initial value.\n"
        "  1. P1's write(x,a) precedes P2's read(x)=a, which returns its value.\n"
    ) in ran.out
    assert "The definition is causal memory" in ran.out
    facts = check(rows, "--guarantee", "causal", "--json").json
    assert (facts["verdict"], facts["ordered_by"]) == ("not causal", "rows")
    assert facts["clash"].endswith("precedes P3's read(x)=nothing in program order.")


def test_an_explanation_spells_numbers_as_the_drawing_does(check: Check) -> None:
    ran = check("P1: W(x)1 W(x)2 R(x)1", "--guarantee", "causal")
    assert "P1's write(x,2) has already overwritten P1's write(x,1)." in ran.out


def test_rows_without_bars_are_not_called_linearizable(check: Check) -> None:
    ran = check("P1: W(x)a R(x)a")
    assert (ran.status, ran.out) == (2, "")
    assert "use --guarantee sequential, causal or fifo" in ran.err


def test_a_model_must_fit_the_operations(check: Check) -> None:
    assert check(FLICKER, "--model", "kv", "--json").json["possible"] == ["2"]
    assert "register or cas-register or kv, not queue" in check(FLICKER, "--model", "queue").err


def test_a_wide_drawing_is_cut_into_aligned_blocks(
    check: Check, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lincheck_timeline, "terminal_width", lambda: 32)
    lines = check(TOUCHING).out.splitlines()
    assert lines[3:8] == [
        "  C1: |-write(x,1)-| |-write(x,2",
        "  C2:",
        "  continued:",
        "  C1: )-|",
        "  C2:   |-read(x)=1-|",
    ]


def test_initial_values_in_a_comment_get_a_note(cli, tmp_path):
    (file := tmp_path / "history.txt").write_text("C1: |--Rx0--|  # initially x = 1\n")
    assert "The comment in line 1 is not read" in cli("lincheck", file).out
