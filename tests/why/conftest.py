import pytest


@pytest.fixture
def without_reasons(monkeypatch):
    """Let every protocol get the answer of one that states no reasons."""
    monkeypatch.setattr("playground.why.story.report.MAX_REPLAYS", 0)
