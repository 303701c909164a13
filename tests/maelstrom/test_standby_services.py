"""A service that the source does not name starts when a node first sends to it."""

import json
from pathlib import Path

import pytest

from playground.session.playback.save import save_in_slices
from tests.cli.running import Cli
from tests.maelstrom.programs import ASKS_FOR_A_TIMESTAMP, echo_program, opened, violations

REQUEST = "ask c0 echo echo=1", "deliver echo c0>n0"


def test_a_service_joins_at_its_first_message_and_leaves_on_undo() -> None:
    session = opened(echo_program(ASKS_FOR_A_TIMESTAMP), "echo", *REQUEST, nodes=1)
    assert session.world.rules.pids == ("n0", "c0", "lin-tso")
    session.execute("deliver ts n0>lin-tso")
    assert session.world.nodes["lin-tso"].next_ts == 1 and violations(session) == {}
    session.execute("undo 2")
    assert session.world.rules.pids == ("n0", "c0")


def test_a_service_that_the_user_has_left_out_stays_out() -> None:
    session = opened(echo_program(ASKS_FOR_A_TIMESTAMP), "echo", *REQUEST, services="none")
    assert "lin-tso, which is not running" in violations(session)["well_behaved"]


@pytest.mark.parametrize("form", ["itf", "mermaid", "svg", "shiviz", "json"])
def test_a_run_in_which_a_service_joins_is_saved_and_exported(cli: Cli, form: str) -> None:
    session = opened(echo_program(ASKS_FOR_A_TIMESTAMP), "echo", *REQUEST, "finish", nodes=1)
    list(save_in_slices(session, Path("run.toml"), "A service joins"))
    ran = cli("export", "run.toml", "--to", form, "--allow-programs")
    assert ran.status == 0 and "tso" in ran.out
    if form == "itf":
        assert len({len(state) for state in json.loads(ran.out)["states"]}) == 1
