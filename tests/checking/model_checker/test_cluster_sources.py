"""A worker must run the same Python as the command, whose pickles it reads."""

from playground.checking.model_checker.cluster.sources import PYTHON, describe_difference


def test_a_worker_with_another_python_is_refused_with_the_remedy():
    assert describe_difference(PYTHON, {}) == ""
    refusal = describe_difference("Python 3.99", {})
    assert refusal == f"runs Python 3.99, but this command runs {PYTHON}; use the same on both"
