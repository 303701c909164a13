import pytest

from playground.portfolio import random_runs
from tests.cli.conftest import cli as cli


@pytest.fixture(autouse=True)
def few_random_steps(monkeypatch):
    monkeypatch.setattr(random_runs, "AUTO_STEPS", 3_000)
    monkeypatch.setattr(random_runs, "LOOK_STEPS", 3_000)
