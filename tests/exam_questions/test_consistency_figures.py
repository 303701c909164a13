"""The textbooks' examples of consistency models, restated, get the answers of their authors."""

from pathlib import Path

import pytest

from tests.cli.running import Cli

LADDER = ("sequential", "causal", "fifo")

STRONGEST = {
    # Tanenbaum and van Steen, Distributed Systems
    "P1: W(x)a / P2: R(x)NIL R(x)a": "sequential",
    "P1: W(x)a / P2: W(x)b / P3: R(x)b R(x)a / P4: R(x)b R(x)a": "sequential",
    "P1: W(x)a / P2: W(x)b / P3: R(x)b R(x)a / P4: R(x)a R(x)b": "causal",
    "P1: W(x)a W(x)c / P2: R(x)a W(x)b / P3: R(x)a R(x)c R(x)b / P4: R(x)a R(x)b R(x)c": "causal",
    "P1: W(x)a / P2: R(x)a W(x)b / P3: R(x)b R(x)a / P4: R(x)a R(x)b": "fifo",
    "P1: W(x)a / P2: R(x)a W(x)b W(x)c / P3: R(x)b R(x)a R(x)c / P4: R(x)a R(x)b R(x)c": "fifo",
    "P1: W1(x)a / P2: R2(x)a W2(y)b / P3: R3(y)b R3(x)a / P4: R4(x)a R4(y)NIL": "sequential",
    "P1: W1(x)a / P2: R2(x)a W2(y)b / P3: R3(y)b R3(x)NIL": "fifo",
    # Ahamad et al., Causal memory
    "p1: w(x)1 r(y)2 / p2: w(y)2 r(x)1": "sequential",
    "p1: w(x)0 r(x)1 / p2: w(x)1 r(x)0": "causal",
    "p1: w(x)0 w(x)1 / p2: r(x)1 w(y)2 / p3: r(y)2 r(x)0": "fifo",
    # Bouajjani et al., On verifying causal consistency: only the second is causal memory.
    "a: wr(z,1) wr(x,1) wr(y,1) / b: wr(x,2) rd(z)=0 rd(y)=1 rd(x)=2": None,
    "a: wr(x,1) rd(x)=2 / b: wr(x,2) rd(x)=1": "causal",
    "a: wr(x,1) / b: wr(x,2) rd(x)=1 rd(x)=2": None,
    # Dekker's pattern, in which each misses the other's write
    "P1: w(x,1), r(y)=0 / P2: w(y,1), r(x)=0": "causal",
}

HERLIHY_AND_WING = {
    "A: |-E(x)-|         |-D(y)-| |-E(z)--> / B:    |-E(y)-| |--D(x)--|": True,
    "A: |-E(x)-|           |-D(y)-| / B:          |--E(y)--|": False,
    "A: |-E(x)-------------> / B:    |-D(x)-|": True,
    "A: |-E(x)-|       |-D(y)-| / B:    |-E(y)-|     |-D(y)-|": False,
    "A: |-W(0)-|    |-R(1)-| |-W(0)-| / B:          |-----W(1)-------|    |-R(0)-|": True,
    "A: |-W(0)-|    |-R(1)-|    |-W(0)-| / B:          |---W(1)----|           |-R(1)-|": False,
}


def check(cli: Cli, folder: Path, rows: str, guarantee: str) -> int:
    file = folder / "figure.txt"
    file.write_text(rows.replace(" / ", "\n"), encoding="utf-8")
    return cli("lincheck", file, "--guarantee", guarantee).status


@pytest.mark.parametrize("rows", STRONGEST)
def test_a_figure_has_its_guarantee_and_no_stronger_one(
    rows: str, cli: Cli, tmp_path: Path
) -> None:
    first = (*LADDER, None).index(STRONGEST[rows])
    expected = [1] * first + [0] * (len(LADDER) - first)
    assert [check(cli, tmp_path, rows, guarantee) for guarantee in LADDER] == expected


@pytest.mark.parametrize("rows", HERLIHY_AND_WING)
def test_a_queue_or_register_gets_its_verdict(rows: str, cli: Cli, tmp_path: Path) -> None:
    assert check(cli, tmp_path, rows, "linearizable") == (0 if HERLIHY_AND_WING[rows] else 1)


def test_two_sequentially_consistent_queues_need_not_be_so_together(
    cli: Cli, tmp_path: Path
) -> None:
    """Herlihy and Wing's proof that sequential consistency is not local."""
    both = "A: p.Enq(x) q.Enq(x) p.Deq(y) / B: q.Enq(y) p.Enq(y) q.Deq(x)"
    alone = ["A: p.Enq(x) p.Deq(y) / B: p.Enq(y)", "A: q.Enq(x) / B: q.Enq(y) q.Deq(x)"]
    assert [check(cli, tmp_path, rows, "sequential") for rows in (both, *alone)] == [1, 0, 0]
