import signal

import pytest

from playground.protocol.accidents import watchdog
from tests.cli.conftest import cli as cli


@pytest.fixture(autouse=True)
def short_limits(monkeypatch):
    """Stop loops soon, also in worker processes, and without the signals that Windows lacks."""
    monkeypatch.setenv(watchdog.LIMIT_VARIABLE, "0.05")
    monkeypatch.setattr(watchdog, "LOOK_SECONDS", 0.005)
    monkeypatch.setattr(watchdog, "REPEAT_SECONDS", 0.005)
    monkeypatch.setattr(watchdog, "_stopped", {})
    monkeypatch.delattr(signal, "SIGVTALRM", raising=False)
