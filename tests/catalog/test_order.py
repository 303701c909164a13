"""The menu, `list` and the next lesson all follow scenarios/order.txt."""

import re
from collections import Counter

from playground.catalog import comparisons, entries, protocol_index, scenarios
from playground.catalog.course import find_default_course, find_next_part
from playground.catalog.entry_search import search
from playground.catalog.order import read_positions
from playground.cli.run import run

INSTALLED = entries.list_installed()
GROUPS = entries.group_lessons(INSTALLED)


def list_names(protocol):
    return [lesson.short_name for lesson in GROUPS[protocol]]


def test_the_order_names_each_script_once_and_only_those_that_exist():
    lines = (scenarios.ROOT / "order.txt").read_text("utf-8").splitlines()
    counts = Counter(line for line in lines if line and not line.startswith("#"))
    assert [name for name, count in counts.items() if count > 1] == []
    assert set(counts) - {entry.name for entry in INSTALLED} == set(), (
        "scenarios/order.txt names lessons that do not exist; write each as FAMILY/LESSON"
    )


def test_every_bundled_lesson_and_comparison_has_a_place_in_the_order():
    scripts = {entry.name for entry in INSTALLED if entry.kind in ("scenario", "comparison")}
    lessons = {name for name in scripts if not name.startswith("challenges/")}
    assert len(lessons) > 650
    assert lessons - read_positions().keys() == set(), (
        "these lessons are not ordered; list each under its protocol in scenarios/order.txt"
    )


def test_every_bundled_protocol_has_a_place_in_its_family():
    for name, path in protocol_index.bundled_files().items():
        family = path.with_name("__init__.py").read_text("utf-8")
        assert path.stem in re.findall(r"\w+", family), (
            f"{name} has no place in the menu; name it in the docstring of its family's __init__.py"
        )


def test_a_protocol_that_has_a_normal_case_of_its_own_begins_with_one():
    having = [group for group in GROUPS.values() if any(each.is_normal_case for each in group)]
    assert [group[0].name for group in having if not group[0].is_normal_case] == [], (
        "these lessons precede their protocol's normal case; list that first in scenarios/order.txt"
    )


def test_a_problem_comes_directly_before_its_fix():
    raft = list_names("replication/raft")
    for problem in "rf_figure8", "rf_membership":
        assert raft[raft.index(problem) + 1] == f"{problem}_right"


def test_a_filtered_list_keeps_the_order(capfd):
    assert run(["list", "raft"]) == 0
    printed = [row.split()[0] for row in capfd.readouterr().out.splitlines()]
    own = [lesson.name for lesson in GROUPS["replication/raft"]]
    assert [name for name in printed if name in own] == own


def test_the_menus_search_for_a_protocol_keeps_the_order():
    own = GROUPS["replication/raft"]
    assert [match.entry for match in search(INSTALLED, "raft") if match.entry in own] == own


def test_lessons_that_are_not_listed_come_last_with_the_normal_case_first():
    protocol = next(entry for entry in INSTALLED if entry.name == "replication/kafka")
    listed = GROUPS[protocol.name]
    crash = listed[1]._replace(name="replication/a_crash")
    normal = listed[1]._replace(name="replication/b_normal")
    groups = entries.group_lessons([protocol, crash, normal, *reversed(listed)])
    assert groups[protocol.name] == [*listed, normal, crash]


def test_a_lesson_in_no_course_is_followed_by_the_next_of_its_protocol():
    script = scenarios.find("kafka_normal")
    assert find_default_course(script).file.implied
    assert find_next_part(script, None).part.play == GROUPS["replication/kafka"][1].name


def test_the_comparisons_are_listed_in_order():
    names = [f"compare/{name}" for name in comparisons.files()]
    assert names == [name for name in read_positions() if name in names]
    assert [entry.name for entry in INSTALLED if entry.kind == "comparison"] == names


def test_a_comparison_in_no_course_is_followed_by_the_next_comparison():
    names = [*comparisons.files()]
    following = find_next_part(comparisons.find("commit_in_partition"), None)
    assert following.script.stem == names[names.index("commit_in_partition") + 1]
