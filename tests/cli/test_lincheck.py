"""playground lincheck: statuses, JSON, and what it draws."""

from pathlib import Path

import pytest

from playground.cli.lincheck import MODELS
from playground.formats.jepsen.models import MODELS as READERS
from playground.protocol.consistency import step_table
from tests.cli.running import Cli

STALE = """\
0 :invoke :write 1
0 :ok :write 1
1 :invoke :write 2
2 :invoke :write 5
1 :ok :write 2
0 :invoke :read nil
0 :ok :read 1
3 :invoke :read nil
3 :ok :read 5
"""
FINE = STALE.replace("0 :ok :read 1", "0 :ok :read 2")


@pytest.fixture
def stale(tmp_path: Path) -> Path:
    file = tmp_path / "stale.log"
    file.write_text(STALE, encoding="utf-8")
    return file


@pytest.fixture
def fine(tmp_path: Path) -> Path:
    file = tmp_path / "fine.log"
    file.write_text(FINE, encoding="utf-8")
    return file


def test_a_linearizable_history_gives_0_and_says_so_in_words(cli: Cli, fine: Path) -> None:
    ran = cli("lincheck", fine)
    assert (ran.status, ran.err) == (0, "")
    first, second, _ = ran.out.splitlines()
    assert first == (
        f"{fine}: 5 operations of 4 processes; the model is register, inferred from its operations."
    )
    assert second.startswith("Linearizable (")


def test_a_dash_reads_what_comes_through_a_pipe(
    cli: Cli, fine: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with fine.open(encoding="utf-8") as pipe:
        monkeypatch.setattr("sys.stdin", pipe)
        assert cli("lincheck", "-").out.startswith("-: 5 operations of 4 processes;")


def test_another_gives_1_the_clash_in_a_sentence_and_the_intervals(cli: Cli, stale: Path) -> None:
    ran = cli("lincheck", stale, "--model", "register")
    assert ran.status == 1
    assert "the model is register." in ran.out
    assert "Process 0 read 1, but the register could only hold 2 or 5 then." in ran.out
    assert "So no order explains the first 4 operations, up to line 7;" in ran.out
    drawn = ran.out.splitlines()[-4:]
    assert [line.split("  ")[0] for line in drawn] == [
        "process 0 wrote 1",
        "process 1 wrote 2",
        "process 2 tried to write 5",
        "process 0 read 1",
    ]
    assert drawn[2].endswith("> line 4, no answer".replace("> ", ">  "))
    assert drawn[3].endswith("]   lines 6 to 7, the conflict")


def test_for_programs_all_is_one_object(cli: Cli, stale: Path, fine: Path) -> None:
    good = cli("lincheck", fine, "--json")
    assert good.status == 0
    assert good.json["verdict"] == "linearizable"
    assert good.json["prefix"] is None and good.json["clash"] is None
    bad = cli("lincheck", stale, "--json")
    assert bad.status == 1
    result = bad.json
    assert {k: result[k] for k in ("file", "model", "verdict", "operations", "possible")} == {
        "file": str(stale),
        "model": "register",
        "verdict": "not linearizable",
        "operations": 5,
        "possible": [2, 5],
    }
    assert isinstance(result["seconds"], float)
    assert result["prefix"][-1] == {
        "process": 0,
        "f": "read",
        "key": None,
        "value": None,
        "result": 1,
        "outcome": "ok",
        "invoked": 6,
        "responded": 7,
    }
    assert [op["outcome"] for op in result["prefix"]] == ["ok", "ok", "info", "ok"]


def test_the_first_state_decides(cli: Cli, tmp_path: Path) -> None:
    file = tmp_path / "h.edn"
    entry = "{{:process 0 :type {} :f :txn :value [[:read :x {}] [:read :y {}]]}}"
    file.write_text(entry.format(":invoke", "nil", "nil") + entry.format(":ok", 0, 1))
    assert cli("lincheck", file, "--init", "{:x 0 :y 1}").status == 0
    ran = cli("lincheck", file, "--init", "{:x 0 :y 2}", "--json")
    assert ran.status == 1
    assert ran.json["possible"] == [{"x": 0, "y": 2}]
    assert ran.json["prefix"][0]["value"] == [["read", "x", None], ["read", "y", None]]


def test_what_is_not_known_in_time_gives_3(cli: Cli, tmp_path: Path) -> None:
    """Use forty concurrent transactions and a response that only an exhaustive search refutes."""
    entries = [f"{i} :invoke :txn [[:write {i % 5} {i}]]\n" for i in range(40)]
    entries += [f"{i} :ok :txn [[:write {i % 5} {i}]]\n" for i in range(40)]
    entries += ["0 :invoke :txn [[:read 0 nil]]\n", "0 :ok :txn [[:read 0 99]]\n"]
    file = tmp_path / "hard.log"
    file.write_text("".join(entries), encoding="utf-8")
    ran = cli("lincheck", file, "--time", "0.2")
    assert ran.status == 3
    assert ran.out.splitlines()[1].startswith("Unknown: there was no answer within 0.2 seconds")
    assert cli("lincheck", file, "--time", "0.2", "--json").json["verdict"] == "unknown"


def test_what_does_not_fit_in_memory_gives_3(
    cli: Cli, fine: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(step_table, "MAX_BYTES", 0)
    ran = cli("lincheck", fine)
    assert (ran.status, ran.err) == (3, "")
    assert ran.out.splitlines()[1] == (
        "Unknown: the states of this register need more than 1 GB of memory."
    )
    assert cli("lincheck", fine, "--json").json["verdict"] == "unknown"


def test_keys_are_drawn_alone(cli: Cli, tmp_path: Path) -> None:
    lines = [
        '{:process 0 :type :invoke :f :append :key "x" :value "a"}',
        '{:process 0 :type :ok     :f :append :key "x" :value "a"}',
        '{:process 0 :type :invoke :f :put    :key "y" :value "b"}',
        '{:process 0 :type :ok     :f :put    :key "y" :value "b"}',
        '{:process 1 :type :invoke :f :get    :key "x"}',
        '{:process 1 :type :ok     :f :get    :key "x" :value ""}',
    ]
    file = tmp_path / "kv.edn"
    file.write_text("\n".join(lines), encoding="utf-8")
    ran = cli("lincheck", file)
    assert ran.status == 1
    assert 'Process 1 read "" from x, but it could only hold a then.' in ran.out
    assert "the first 2 operations on x, up to line 6" in ran.out
    assert "wrote" not in ran.out


def test_a_long_history_is_drawn_in_part(cli: Cli, tmp_path: Path) -> None:
    steps = [f"0 :invoke :write {i}\n0 :ok :write {i}\n" for i in range(100)]
    file = tmp_path / "long.log"
    file.write_text("".join(steps) + "1 :invoke :read nil\n1 :ok :read 3\n", encoding="utf-8")
    ran = cli("lincheck", file)
    assert len(ran.out.splitlines()) < 40
    assert ran.out.splitlines()[-1] == "Not drawn: 77 earlier or concurrent operations."


def test_escape_codes_in_values_are_shown_and_not_obeyed(cli: Cli, tmp_path: Path) -> None:
    file = tmp_path / "h.edn"
    file.write_text(
        '{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value "\x1b[31m"}',
        encoding="utf-8",
    )
    for more in ((), ("--json",)):
        ran = cli("lincheck", file, *more)
        assert ran.status == 1
        assert "\x1b" not in ran.out


def test_the_models_that_help_names_are_those_there_are() -> None:
    assert tuple(READERS) == MODELS


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ((), "missing argument"),
        (("nowhere.edn",), "nowhere.edn can't be read: No such file or directory"),
        (("{stale}", "--model", "registre"), "unknown model 'registre'; did you mean register?"),
        (("{stale}", "--model", "mutex"), ":1:1: unknown operation of a mutex 'write'"),
        (("{stale}", "--time", "soon"), "--time should be a number"),
        (("{stale}", "--time", "nan"), "--time"),
        (("{stale}", "--time", "0"), "0"),
        (("{stale}", "--init", "[1"), "--init:1:1: the vector that begins here is never closed"),
    ],
)
def test_bad_input_is_one_sentence_and_status_2(
    cli: Cli, stale: Path, arguments: tuple[str, ...], words: str
) -> None:
    ran = cli("lincheck", *(a.replace("{stale}", str(stale)) for a in arguments))
    assert (ran.status, ran.out) == (2, "")
    [line] = ran.err.splitlines()
    assert words in line


def sequential(tmp_path, *operations):
    """Write a history of (function, argument, result) triples."""
    path = tmp_path / "history.edn"
    entry = "{{:process 0 :type :{} :f :{} :value {}}}\n".format
    path.write_text("".join(entry("invoke", f, a) + entry("ok", f, r) for f, a, r in operations))
    return path


@pytest.mark.parametrize(
    ("options", "write", "read"),
    [
        ("--init 0", ("write", "1"), ("read", "nil")),
        ("--init 0 --guarantee sequential", ("write", "1"), ("read", "nil")),
        ("--init 0", ("write", "[:x 1]"), ("read", "[:x nil]")),
        ("--init 0", ("cas", "[0 1]"), ("read", "nil")),
        ("--init 0", ("txn", "[[:w :x 1]]"), ("txn", "[[:r :x nil]]")),
        ("--model set", ("add", "1"), ("read", "nil")),
        ("--model counter", ("add", "1"), ("read", "nil")),
        ("--model unordered-queue", ("enqueue", "1"), ("dequeue", "nil")),
    ],
)
def test_a_read_of_nil_after_a_write_is_a_violation(cli, tmp_path, options, write, read):
    path = sequential(tmp_path, (*write, write[1]), (*read, read[1]))
    assert cli("lincheck", path, *options.split()).status == 1
    assert cli("lincheck", path, *options.split(), "--strict").status == 1


def test_an_emptied_queue_may_return_nil(cli, tmp_path):
    path = sequential(tmp_path, ("enqueue", 1, 1), ("dequeue", "nil", 1), ("dequeue", "nil", "nil"))
    assert cli("lincheck", path, "--model", "unordered-queue").status == 0


@pytest.mark.parametrize(("unanswered", "status"), [(1, 1), (2, 0)])
def test_each_unanswered_dequeue_explains_one_missing_element(cli, tmp_path, unanswered, status):
    lines = [f"{process} :invoke :dequeue nil" for process in range(1, 1 + unanswered)]
    for call in (":enqueue 1", ":enqueue 2", ":enqueue 3", ":dequeue 1", ":dequeue nil"):
        lines += [f"0 :invoke {call}", f"0 :ok {call}"]
    (path := tmp_path / "bag.log").write_text("\n".join(lines))
    assert cli("lincheck", path, "--model", "unordered-queue").status == status


@pytest.mark.parametrize(("result", "model"), [("[0 1]", "counter"), ("[0 [1]]", "set")])
def test_keyed_counters_and_sets_are_distinguished(cli, tmp_path, result, model):
    path = sequential(tmp_path, ("add", "[0 1]", "[0 1]"), ("read", "[0 nil]", result))
    ran = cli("lincheck", path, "--json")
    assert (ran.status, ran.json["model"]) == (0, model)


def test_a_history_without_a_success_is_passed_with_a_warning(cli, tmp_path):
    path = tmp_path / "down.txt"
    path.write_text("0 :invoke :write 6\n1 :invoke :read nil\n1 :fail :read nil\n")
    ran = cli("lincheck", path)
    assert ran.status == 0 and "No operation succeeded" in ran.out
    assert "without keys; operations: 0 succeeded, 1 failed, 1 unknown" in ran.out
    report = cli("lincheck", path, "--json").json
    assert (report["succeeded"], report["failed"], report["unknown"]) == (0, 1, 1)


@pytest.mark.parametrize(
    ("operations", "keys"),
    [
        ([("write", "[7 6]"), ("cas", "[7 [6 8]]"), ("write", "[8 1]")], 2),
        ([("write", "[7 6]"), ("cas", "[[7 6] [6 8]]")], 0),
        ([("cas", "[nil [6 8]]")], 0),
        ([("write", "7"), ("cas", "[7 [6 8]]")], 0),
        ([("txn", "[[:w :x 1] [:w :y 1]]"), ("txn", "[[:w :x 2]]")], 2),
    ],
)
def test_keys_are_told_from_pairs_without_a_read(cli, tmp_path, operations, keys):
    path = sequential(tmp_path, *((f, value, value) for f, value in operations))
    ran = cli("lincheck", path, "--json")
    assert (ran.status, ran.json["keys"]) == (0, keys)


def test_a_numbered_key_is_called_a_key(cli, tmp_path):
    path = sequential(tmp_path, ("write", "[0 1]", "[0 1]"), ("cas", "[0 [4 0]]", "[0 [4 0]]"))
    out = cli("lincheck", path).out
    assert "changed 4 of key 0 to 0" in out and "operations on key 0" in out
