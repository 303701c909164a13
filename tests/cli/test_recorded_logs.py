"""`lincheck` on histories as real tests record them."""

from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cli.running import Cli, Ran

Judge = Callable[..., Ran]


@pytest.fixture
def judge(cli: Cli, tmp_path: Path) -> Judge:
    def call(history: str, *options: str | Path) -> Ran:
        (tmp_path / "history").write_bytes(history.encode())
        return cli("lincheck", tmp_path / "history", *options)

    return call


def one_by_one(*operations: str) -> str:
    """Build a sequential log from operations such as "0 write 1" or "0 read nil > 1"."""
    log = ""
    for operation in operations:
        process, f, values = operation.split(maxsplit=2)
        passed, _, answer = values.partition(" > ")
        log += f"{process} :invoke :{f} {passed}\n{process} :ok :{f} {answer or passed}\n"
    return log


WRITE, STRANGE_READ = one_by_one("0 write 1"), one_by_one("1 read nil > 2")


@pytest.mark.parametrize(
    ("form", "blank"),
    [
        ("{}\r", " "),
        ("{}\n", "\N{NO-BREAK SPACE}"),
        ("[worker]{}\n", " "),
        ("\x1b[32m{}\x1b[0m\n", "\t"),
        ("2026-01-02 03:04:05,678{{GMT}}\tINFO\t[jepsen worker 1] jepsen.print: {}\n", "\t"),
    ],
)
def test_no_half_of_a_log_is_overlooked(form: str, blank: str, judge: Judge) -> None:
    half = "".join(form.format(line.replace(" ", blank)) for line in STRANGE_READ.splitlines())
    ran = judge(WRITE + half)
    assert ran.status == 1 and "Process 1 read 2" in ran.out and "Skipped" not in ran.out


def test_other_lines_are_counted_and_free_text_is_ignored(judge: Judge) -> None:
    ran = judge(
        "INFO jepsen.core: Running test:\n{:concurrency 5}\n0 :invoke :write 2\n"
        '0 :info :write 2 indeterminate: "Read (timed out\n\tat Client.java:3\n'
        f"{STRANGE_READ} :pending [{{:process 0, :type :invoke, :f :write}}]}}\n"
    )
    assert ran.status == 0 and "Skipped 4 lines" in ran.out


@pytest.mark.parametrize(
    ("history", "message"),
    [
        (WRITE + "{:process 1, :type :invoke, :f :read}\n", ":3:1: this operation is a map"),
        (WRITE + "1 :invoke\n", ":3:1: expected an operation"),
        ("JEPSEN\0\0", "give the history.edn beside it"),
    ],
)
def test_operations_that_can_not_be_read_are_refused(
    history: str, message: str, judge: Judge
) -> None:
    ran = judge(history)
    assert ran.status == 2 and message in ran.err


def logged_when_done(form: str) -> str:
    """A read that overlaps the write of its value, and is logged before it."""
    entries = (
        (2, 1, "invoke", "read"),
        (3, 1, "ok", "read"),
        (1, 0, "invoke", "write"),
        (4, 0, "ok", "write"),
    )
    return "\n".join(form.format(*entry, line=n) for n, entry in enumerate(entries))


@pytest.mark.parametrize(
    ("form", "order"),
    [
        ("{{:index {} :process {} :type :{} :f :{} :value 1}}", "index"),
        ("{{:time {} :process {} :type :{} :f :{} :value 1}}", "time"),
        ("2026-01-02 03:04:05,00{} INFO {} :{} :{} 1", "time"),
    ],
)
def test_lines_out_of_order_are_sorted(form: str, order: str, judge: Judge) -> None:
    ran = judge(logged_when_done(form), "--json")
    assert ran.status == 0 and ran.json["ordered_by"] == order
    assert [op["f"] for op in ran.json["order"]] == ["write", "read"]


@pytest.mark.parametrize(
    ("history", "hint"),
    [
        (STRANGE_READ, "--init 2."),
        (
            "0 :invoke :write 2\n0 :fail :write 2\n" + STRANGE_READ,
            "Line 2 marks the write",
        ),
        (
            logged_when_done("{{:index {line} :time {} :process {} :type :{} :f :{} :value 1}}"),
            ":time contradicts in line 3",
        ),
    ],
)
def test_a_likely_fault_of_the_recording_is_named(history: str, hint: str, judge: Judge) -> None:
    ran = judge(history)
    assert ran.status == 1 and hint in ran.out


@pytest.mark.parametrize(
    ("options", "before", "right", "wrong"),
    [
        ([], "0 add 1; 0 add 2", "1 read nil > #{1 2}", "1 read nil > #{2}"),
        ([], "0 add 1; 0 add 2", "1 read nil > 3", "1 read nil > 2"),
        ([], "0 enqueue 1; 0 enqueue 2", "1 dequeue nil > 1", "1 dequeue nil > 2"),
        (
            ["--model=unordered-queue"],
            "0 enqueue 1; 0 enqueue 2",
            "1 dequeue nil > 2",
            "1 dequeue nil > 3",
        ),
        (["--model=owned-mutex"], "0 acquire nil", "0 release nil", "1 release nil"),
        (
            ["--init={:x 1}"],
            "0 cas [:x 1 2]",
            "1 read [:x nil] > [:x 2]",
            "1 read [:y nil] > [:y 1]",
        ),
        (
            ["--init={:x 1}"],
            "0 cas [:x [1 2]]",
            "1 read [:x nil] > [:x 2]",
            "1 read [:x nil] > [:x 1]",
        ),
        (["--guarantee=sequential"], "0 write 1; 0 write 2", "1 read nil > 1", "0 read nil > 1"),
        (["--guarantee=causal"], "0 write 1; 0 write 2", "1 read nil > 1", "0 read nil > 1"),
    ],
)
def test_models_and_guarantees_accept_right_answers_only(
    options: list[str], before: str, right: str, wrong: str, judge: Judge
) -> None:
    histories = [one_by_one(*before.split("; "), last) for last in (right, wrong)]
    assert [judge(history, *options).status for history in histories] == [0, 1]


def test_an_own_model_takes_underscores_and_initial_states_of_some_keys(
    judge: Judge, tmp_path: Path
) -> None:
    model = tmp_path / "ticket.py"
    model.write_text("initial = 0\ndef take_next(n): return n + 1, n")
    history = "".join(
        f"{{:process 0 :type :{kind} :f :take_next :key {key} :value {value}}}\n"
        for key, ticket in ((":x", 7), (":y", 0))
        for kind, value in (("invoke", "nil"), ("ok", ticket))
    )
    assert judge(history, "--model", model, "--init", "{:x 7}").status == 0


def test_lines_within_one_millisecond_keep_their_order(judge: Judge) -> None:
    stale = one_by_one("0 write 1", "0 write 2", "0 read nil > 1").splitlines()
    lines = [*(f"002 {line}" for line in stale), "001 1 :invoke :read nil"]
    assert judge("".join(f"2026-01-02 03:04:05,{line}\n" for line in lines)).status == 1
