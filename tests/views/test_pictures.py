"""The pictures of protocols: tables and timelines of the run so far."""

import json

import pytest

from playground.catalog import protocol_index, scenario, scenarios
from playground.formats.export.drawing import as_text
from playground.protocol.pictures import Bar, Cell, Table, Timeline
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.styled_text import line_width, plain_text
from playground.views.picture_export import as_json, picture_lines
from playground.views.pictures import drawings, fit_pictures, stack_pictures, stack_rows
from tests.helpers import played, session

NOTHING = Timeline([])


def rows(run: Session, columns: int = 80) -> list[str]:
    return [
        plain_text(row).rstrip()
        for row in stack_pictures(drawings(run, run.state, run.state), columns)
    ]


def test_paxos_is_ballots_against_acceptors() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "run fifo 6")
    run.execute("ask p2 Propose value=B")
    run.execute("deliver Prepare p2>a1")
    run.execute("deliver Accept p1>a1,a2")
    assert rows(run) == [
        "ballot  value  a1        a2        a3        status",
        "(1,p1)  A      refused   accepted  promised  leading",
        "(1,p2)         promised                      1 promise",
    ]


def test_a_ballot_is_preempted_even_if_it_never_had_a_majority() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "deliver Prepare p1>a1")
    run.execute("ask p2 Propose value=B")
    run.execute("deliver Prepare p2>a2")
    assert rows(run)[1].endswith("1 promise")
    run.execute("deliver Prepare p2>a3")
    assert rows(run)[1].endswith("preempted")


def test_of_too_many_columns_the_first_and_the_last_are_shown() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", setup={"acceptors": 61})
    assert rows(run)[0].endswith("  a10  a11  a61  … 49 more")


def test_a_register_is_operations_over_time_and_marks_the_conflict() -> None:
    run = played("registers/abd_regular", "ask w1 Write value=A", "finish", "ask w1 Write value=B")
    for line in ("deliver Store w1>S1", "ask r1 Read", "deliver Query r1>S1,S2"):
        run.execute(line)
    run.execute("drop Query *")
    run.execute("deliver Present *")
    assert rows(run)[0].startswith("w1 ├ write A ┤ ├ write B ")
    run.execute("ask r1 Read")
    run.execute("deliver Query r1>S2,S3")
    run.execute("deliver Present *")
    assert "├ read → B ┤ ├ ✗ read → A ┤" in rows(run)[1]


def after(name: str, until: int | None = None) -> Session:
    playback = Playback(scenario.load(scenarios.find(name)))
    assert [*playback.play(until)]
    return playback.session


def words(run: Session, columns: int = 80) -> str:
    return "\n".join(" ".join(row.split()) for row in rows(run, columns))


@pytest.mark.parametrize("world", ["om1_n3", "om1_n3_case2"])
def test_a_lieutenant_has_the_same_row_in_two_worlds_that_look_alike(world: str) -> None:
    assert "to l1 ATTACK RETREAT" in words(after(world))


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("reg_new_then_old", "✗ r2's read → A is stale after r1's read → B"),
        ("abd_forge_value", "✗ no linearization explains r1's read → X"),
        ("ca_local_read", "✗ p3's read → 0 is stale after p1's add 1 → 1"),
        ("px_forge_2a", "✗ a1,a2,a3 chose A, but a1,a2 chose X"),
        ("of_abort", "2 v2 ✓ accepted accepted accepted chosen"),
        ("of_ids_from_zero", "✗ p1,p3 chose v1, but p2,p3 chose v2"),
        ("mp_client_fifo", "p1 down a (1,p1) ? b (1,p1) ?\np2 leads no-op ✓ b ✓ a ✓"),
        ("rf_figure8", "✗ in slot 1 p1 commits x, but p2 y"),
        ("tpc_begins_again", "c COMMIT abort+commit ✗"),
        ("lease_drift", "local clocks: g at 12, h1 at 6, h2 at 12"),
        ("gc_pause_no_fencing", "├ x=2 ┤ ├ ✗ x=1, late ┤"),
        ("cl_money", "├ 10 crosses the cut ┤\np2's snapshot: 190 + 10 in channels = 200"),
        ("cl_non_fifo", "✗ p1's snapshot: 190 + 0 in channels = 190"),
        ("flp_random", "1 0 → ? → coin 1"),
        ("mk_deadlock", "p1 ━━ ✗ p2's vote ━▶ p2"),
        ("tok_dup", "p2 [token]"),
        ("ring_cut", "p1 ┄┄ broken ┄┄ p2"),
        ("red_all_take_part", "decided ATTACK ATTACK ATTACK traitor"),
    ],
)
def test_a_picture_shows_the_point_of_its_scenario(name: str, shown: str) -> None:
    assert shown in words(after(name))


def test_a_ballot_with_two_values_says_who_accepted_which() -> None:
    forged = ["forge Accept p1>a1 n=(1,p1) value=A", "forge Accept p1>a2 n=(1,p1) value=B"]
    run = played("consensus/paxos", *forged, "deliver Accept *")
    assert "(1,p1) A+B ✗ A accepted B accepted" in words(run)


def test_a_blocked_site_shows_whom_it_waits_for_also_in_a_narrow_column() -> None:
    run = played("commit/two_phase_commit", "ask c Begin", "deliver Prepare *", "crash c")
    assert "c down BEGIN\np1 yes PREPARED in doubt held c" in words(run)
    assert "c down\np1 in doubt c" in words(run, 30)


@pytest.mark.parametrize("columns", [42, 56, 80])
def test_the_culprit_pair_stays_visible_however_much_follows(columns: int) -> None:
    run = after("reg_new_then_old")
    for value in "CDEFG":
        run.execute("finish")
        run.execute(f"ask w1 Write value={value}")
    lines = fit_pictures(drawings(run, run.state, run.state), columns, 2).lines
    assert "├ read → B ┤" in plain_text(lines[0]) and "├ ✗ read → A ┤" in plain_text(lines[1])


def test_a_long_log_shows_where_it_diverges_and_its_end() -> None:
    log = ["p1", Cell("x ✗", "bad"), *["y ✓"] * 49]
    table = Table(["slot", *map(str, range(1, 51))], [log])
    assert plain_text(stack_pictures([(table, table)], 32)[0]) == "slot  1    49   50  … 47 more"


def test_bars_that_overlap_in_one_lane_stand_below_each_other() -> None:
    both = Timeline([("p", [Bar(0, 2, "a"), Bar(1, 3, "b")])])
    assert [*map(plain_text, stack_pictures([(both, both)], 80))] == ["p ├ a ┤", "p   ├ b ┤"]


@pytest.mark.parametrize("name", protocol_index.bundled_files())
def test_every_picture_can_be_drawn_and_fits(name: str) -> None:
    run = session(name)
    if not run.protocol.pictures:
        pytest.skip("it has none")
    assert rows(run)
    for line in workload(run):
        run.execute(line)
    run.execute("finish")
    assert all(len(row) <= 60 for row in rows(run, 60))
    assert json.dumps(as_json(run))
    assert all(
        plain_text(row).isascii()
        for row in picture_lines(run, 60, plainly=True)
        if "…" not in plain_text(row)
    )


def test_what_was_not_there_before_is_marked() -> None:
    before = Table(["", "a", "b"], [["x", 1, ""]])
    now = Table(["", "a", "b"], [["x", 1, 2], ["y", Cell("no", "bad"), None]])
    _, *rows = stack_pictures([(now, before)], 80)
    tags = [{word.strip(): tag for word, tag in row} for row in rows]
    assert tags == [{"x": "", "1": "", "▸2": "now"}, {"y": "now", "▸no": "bad", "▸-": "now"}]


@pytest.mark.parametrize(
    ("label", "is_cut"), [("wait…", False), ("write y = 2 and then more", True)]
)
def test_a_row_is_cut_only_if_its_label_does_not_fit(label: str, is_cut: bool) -> None:
    [row] = stack_rows([(Timeline([("p", [Bar(0, None, label)])]), NOTHING)], 19)
    assert row.is_cut == is_cut


def test_a_long_timeline_shows_its_end() -> None:
    bars = [Bar(2 * n, 2 * n + 1, f"write {n}") for n in range(20)]
    [row] = stack_pictures([(Timeline([("w1", bars)]), NOTHING)], 60)
    assert line_width(row) <= 60 and plain_text(row).endswith("├ write 18 ┤ ├ write 19 ┤")
    assert "write 1 " not in plain_text(row)


def test_a_timeline_keeps_every_bar_that_fits_with_clipped_labels() -> None:
    write = Bar(0, 1, "write " + "a" * 40, "warn")
    read = Bar(2, 3, "read " + "b" * 40, "bad")
    [row] = stack_pictures([(Timeline([("c1", [write, read])]), NOTHING)], 60)
    assert "write a" in plain_text(row)
    assert "read b" in plain_text(row)
    assert line_width(row) <= 60


def test_the_picture_follows_the_diagram_in_text() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "finish")
    assert as_text(run).endswith("".join(f"{row}\n" for row in rows(run)))


def test_a_late_order_does_not_mark_a_general_as_a_traitor() -> None:
    playback = Playback(scenario.load(scenarios.find("om_async")))
    for _ in playback.play():
        pass
    head, to_l1, *_ = rows(playback.session)
    assert to_l1.split()[2:5] == ["ATTACK", "(RETREAT)", "RETREAT"]  # the loyal l2's is late
    assert "l2 ☠" not in head


def fit(rows, *pictures, blamed=()):
    fitted = fit_pictures([(each, each) for each in pictures], 60, rows, frozenset(blamed))
    return [" ".join(plain_text(each).split()) for each in fitted.lines], fitted.omitted


def make_logs(*entries, note=""):
    return Table(["slot", "1"], [[f"p{n}", entry] for n, entry in enumerate(entries, 1)], note)


@pytest.mark.parametrize("entry", ["", "B"])
def test_a_table_that_does_not_fit_keeps_the_row_that_differs(entry):
    assert fit(3, make_logs(entry, "A", "A", "A")) == (["slot 1", f"p1 {entry}".strip(), "p4 A"], 2)


def test_the_note_on_a_violation_outranks_all_rows_but_the_blamed():
    logs = make_logs("A", "B", "C", "D", note=Cell("they differ", "bad"))
    lines, _ = fit(4, logs, blamed=["p1", "p2"])
    assert lines == ["slot 1", "p1 A", "p2 B", "✗ they differ"]
    assert fit(4, logs, blamed=["p1", "p2", "p3"])[0] == ["slot 1", "p1 A", "p2 B", "p3 C"]
    assert fit(3, logs)[0] == ["slot 1", "p3 C", "p4 D"]  # it would have nothing to compare


def test_any_other_note_gives_way_to_the_rows_of_a_small_table():
    logs = make_logs("A", "B", "C", note=Cell("they differ", "warn"))
    assert fit(4, logs) == (["slot 1", "p1 A", "p2 B", "p3 C"], 0)


def test_two_pictures_never_touch():
    first, second = make_logs("A", "B"), make_logs("C")
    assert fit(5, first, second) == (["slot 1", "p1 A", "p2 B"], 2)
    assert fit(6, first, second) == (["slot 1", "p1 A", "p2 B", "", "slot 1", "p1 C"], 0)


def test_the_picture_of_a_violation_is_served_first():
    assert fit(3, make_logs("A", "B"), make_logs("C ✗")) == (["slot 1", "p1 C ✗"], 3)


def test_empty_lanes_give_way_to_a_whole_second_picture():
    lanes = Timeline([("p1", [Bar(0, 1, "A")]), ("p2", []), ("p3", []), ("p4", [])])
    lines, omitted = fit(4, lanes, make_logs("C"))
    assert (lines, omitted) == (["p1 ├ A ┤", "", "slot 1", "p1 C"], 3)
    assert fit(5, make_logs("", "", ""), make_logs("C"))[0] == ["slot 1", "p1", "p2", "p3"]
