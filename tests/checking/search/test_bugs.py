"""Facts about docs/bugs.md: every known bug is found as it says."""

import pytest

from docs.generate import bugs
from playground.catalog.catalog import load, names
from tests.advice import describe_stale
from tests.checking.search.known_bugs import PAGE, ROWS, SMALLEST, name_of
from tests.sweeps import is_core, slow_unless

QUICK_STATES = 300
QUICK_STEPS = 25
"""The most states of a search that `make check` repeats, and the most steps of its run."""

REGENERATE = describe_stale("docs/bugs.md")


def is_quick(row: bugs.Row) -> bool:
    if is_core(row.protocol) and row is SMALLEST[row.protocol]:
        return True
    return row.states <= QUICK_STATES and row.steps <= QUICK_STEPS


@pytest.mark.parametrize("row", [slow_unless(is_quick(r), r, id=name_of(r)) for r in ROWS])
def test_a_bug_is_found_as_the_page_says(row: bugs.Row) -> None:
    found = bugs.searched(row.protocol, row.bug, row.property, row.options)
    assert found.steps is not None, bugs.describe_missed([found])
    if not row.shortest and "--walks" not in row.options:  # more time may find a shorter livelock
        found = found._replace(steps=row.steps)
    assert found == row, describe_stale("docs/bugs.md", row.protocol)


def test_the_generator_writes_the_page_from_these_results(monkeypatch: pytest.MonkeyPatch) -> None:
    """With the test above, this shows that the page is up to date, and repeats no search."""
    results = {(row.protocol, row.bug, row.property): row for row in ROWS}

    def recorded(protocol: str, bug: str, broken: str, options: str) -> bugs.Row:
        assert (protocol, bug, broken) in results, REGENERATE
        return results[protocol, bug, broken]._replace(options=options)

    monkeypatch.setattr(bugs, "searched", recorded)
    assert bugs.page() == PAGE, REGENERATE


def test_every_known_bug_is_on_the_page() -> None:
    """The page covers every protocol, and lists no bug that does not exist."""
    found = {(row.protocol, row.bug, row.property) for row in ROWS}
    known = {
        (name, bug.name, load(name).property(broken).name)
        for name in names()
        for bug in load(name).bugs.values()
        for broken in bug.breaks
    }
    assert found | set(bugs.BEYOND) == known, REGENERATE
    assert not found & set(bugs.BEYOND)


def test_all_known_bugs_but_one_are_listed_with_fewer_than_250000_states() -> None:
    assert len(bugs.BEYOND) <= 1
    assert max(row.states for row in ROWS) < 250_000
