"""The numbered rules of a docstring: how they are read, and which script introduces them."""

from inspect import cleandoc
from pathlib import Path

import pytest

from playground.catalog import course, protocol_index, scenarios
from playground.catalog.entries import list_installed
from playground.catalog.introductions import find_introduced
from playground.catalog.resolver import find_candidates
from playground.catalog.rules import StatedRules, read_rules
from playground.views.explain.page_text import split_sections
from tests.advice import describe_missing_normal_case, describe_missing_rules
from tests.catalog.samples import list_introductions

MAX_RULES = 7
MAX_WORDS = 120

TWO_RULES = StatedRules("", ("Send it to all.", "Wait for a majority."))

SPELLINGS = {
    "aligned": "Rules    1. Send it\n            to all.\n         2. Wait for a majority.",
    "colon": "Rules:\n    1. Send it\n       to all.\n    2. Wait for a majority.",
    "colon beside": "Rules: 1) Send it to all.\n  2) Wait for\n  a majority.",
    "one space": "Rules 1. Send it to all.\n         2. Wait for a majority.",
    "flush": "Rules\n1. Send it\nto all.\n2. Wait for a majority.",
    "blank lines": "Rules:\n\n1. Send it to all.\n\n2. Wait for a majority.\n",
    "tabs": "Rules\t1.\tSend it\n\t\tto all.\n\t2.\tWait for a majority.",
    "crlf": "Rules:\r\n  1. Send it to all.\r\n  2. Wait for a majority.",
    "no-break spaces": "Rules\xa0\xa01.\xa0Send it to all.\n\xa0\xa02. Wait for a majority.",
    "markdown": "## Rules\n1. Send it to all.\n1. Wait for a majority.",
    "bold": "**Rules:**\n(1) Send it to all.\n(2) Wait for a majority.",
    "underlined": "RULES\n-----\n1.Send it to all.\n2.Wait for a majority.",
    "indented": "  rules:\n  1. Send it to all.\n  2. Wait for a majority.",
}


def read_bundled() -> dict[str, StatedRules | None]:
    sources = {name: path.read_text("utf-8") for name, path in protocol_index.files().items()}
    docs = {name: protocol_index.parse_docstring(source) for name, source in sources.items()}
    return {name: read_rules(cleandoc(doc)) for name, doc in docs.items()}


@pytest.mark.parametrize("spelling", SPELLINGS)
@pytest.mark.parametrize("following", ["Why      Quorums meet.", "\nIt is fast.", "Why: it works"])
def test_rules_are_read_as_people_type_them(spelling: str, following: str) -> None:
    doc = f"Title\n\nModel    Asynchronous.\n{SPELLINGS[spelling]}\n{following}\n"
    assert read_rules(doc) == TWO_RULES


def test_a_wrapped_sentence_may_continue_with_a_number() -> None:
    doc = "T\n\nRules    1. Go to phase\n            2. Then wait\n         2. Wait for\n  1.5 s."
    assert read_rules(doc) == StatedRules("", ("Go to phase 2. Then wait", "Wait for 1.5 s."))


def test_a_sentence_may_precede_the_rules_and_there_may_be_many() -> None:
    listed = "".join(f"\n  {n:2}. Rule {n}." for n in range(1, 13))
    found = read_rules(f"T\n\nRules:\nThere are n nodes.{listed}")
    assert found == StatedRules("There are n nodes.", tuple(f"Rule {n}." for n in range(1, 13)))


def test_an_unnumbered_section_stays_prose() -> None:
    doc = "T\n\nRules    Be fair.\nSteps    1. Go.\n         2. Stop."
    assert read_rules(doc) is None
    assert next(split_sections(doc)) == ("Rules", ["Be fair."])


def test_the_sections_around_the_rules_keep_their_labels() -> None:
    doc = f"T\n\nModel    Any.\n{SPELLINGS['aligned']}\nWhy      So.\nCost     2n."
    assert [*split_sections(doc)] == [("Model", ["Any."]), ("Why", ["So."]), ("Cost", ["2n."])]


def test_bundled_rules_are_few_and_short() -> None:
    stated = {name: rules for name, rules in read_bundled().items() if rules}
    assert stated
    for name, rules in stated.items():
        assert len(rules.items) <= MAX_RULES, f"{name} has more than {MAX_RULES} rules; merge some"
        assert len(" ".join([rules.preamble, *rules.items]).split()) <= MAX_WORDS, (
            f"the rules of {name} have more than {MAX_WORDS} words; move details to other sections"
        )


def test_no_bundled_section_is_called_rules_without_listing_them() -> None:
    for name, path in protocol_index.files().items():
        doc = cleandoc(protocol_index.parse_docstring(path.read_text("utf-8")))
        assert "Rules" not in dict(split_sections(doc)), (
            f"the rules of {name} are not a list; number them 1., 2., ..."
        )


def test_every_bundled_protocol_has_rules() -> None:
    missing = [name for name, rules in read_bundled().items() if not rules]
    assert not missing, describe_missing_rules(", ".join(missing))


def test_the_normal_case_of_a_protocol_with_rules_introduces_it() -> None:
    listed = list_installed()
    for name in (name for name, rules in read_bundled().items() if rules):
        lessons = find_candidates(name.split("/")[1], listed, ["scenario"])
        assert len(lessons) == 1, describe_missing_normal_case(name)
        [lesson] = lessons
        assert name in find_introduced(scenarios.find(lesson.name)), lesson.name


def test_a_course_prefers_a_lesson_to_an_earlier_comparison_or_challenge(tmp_path: Path) -> None:
    names = ["accepted_is_not_decided", "coordinator_dies", "px_duel", "px_happy"]
    parts = "".join(f'[[part]]\nminutes = 1\nplay = "{name}"\n' for name in names)
    (tmp_path / "c.toml").write_text(f'title = "C"\n{parts}')
    firsts = list_introductions(course.load(tmp_path / "c.toml"))
    assert firsts == {"consensus/paxos": 2, "commit/two_phase_commit": 1}


def test_outside_a_course_a_later_lesson_introduces_nothing() -> None:
    assert find_introduced(scenarios.find("px_duel")) == frozenset()


@pytest.mark.parametrize("continuation", ["Question", "Then: it resends."])
def test_a_line_that_looks_like_a_label_does_not_cut_the_list(continuation: str) -> None:
    doc = f"T\n\nRules:\n1. Send a\n{continuation}\n2. Reply.\nCosts:\n1. One.\n2. Two.\n"
    assert read_rules(doc) == StatedRules("", (f"Send a {continuation}", "Reply."))
