"""Every protocol is readable on the stage and in the queue, on and off the script."""

import pytest

from playground.catalog.catalog import names
from tests.readability import problems, random_run, scripted_runs, text_problems


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_no_value_is_raw_or_cut_and_no_declaration_raises(name):
    for session in [*scripted_runs(name), *(random_run(name, seed) for seed in range(3))]:
        assert list(problems(session)) == []


@pytest.mark.parametrize("line", ["log {1:(1,A)}", "Vote Block(1)", "log Bloc…", "log …ock"])
def test_the_sweep_recognizes_raw_and_cut_values(line):
    assert list(text_problems([line], "log Vote Block 1 A"))
