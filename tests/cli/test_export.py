"""What `playground export` writes, beyond the formats themselves."""

from pathlib import Path

import pytest

from playground.cli.export import ExportSubject, as_itf, as_text, as_tla
from playground.text.errors import BadInput
from tests.cli.running import Cli


def test_a_comparison_is_drawn_run_by_run() -> None:
    told = as_text(ExportSubject("cap_tour", until=2))
    assert told.startswith("ABD (CP)\n") and "\n\nCausal store (AP)\n" in told
    with pytest.raises(BadInput, match="export it as svg, text or json"):
        as_itf(ExportSubject("cap_tour"))


def test_a_part_of_a_script_is_exported_as_a_module_named_as_its_file() -> None:
    module = as_tla(ExportSubject("px_duel", until=1, output=Path("my duel.tla")))
    assert module.startswith("---- MODULE my_duel ----") and "ask p2" not in module


def test_a_file_name_that_no_module_can_have_is_pointed_out(cli: Cli, tmp_path: Path) -> None:
    ran = cli("export", "px_happy", "--to", "tla", "-o", tmp_path / "my-run.tla")
    assert ran.status == 0 and "rename it to my_run.tla" in ran.err


def test_until_also_ends_the_json_of_a_comparison(cli: Cli) -> None:
    found = cli("export", "cap_tour", "--to", "json", "--until", "1").json
    assert len(found["steps"]) == 1 and found["verdict"] == "pass"


def test_a_name_with_a_prefix_that_tla_reserves_gets_another(cli: Cli, echo: Path) -> None:
    echo.write_text(echo.read_text().replace('"s"', '"SF_1"'))
    cli("new", "scenario", echo.with_name("run"), "--of", echo)
    assert "n_SF_1 |-> <<>>" in cli("export", echo.with_name("run.toml"), "--to", "tla").out


def test_a_trace_that_gets_too_large_is_refused(cli: Cli, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("playground.formats.export.states.MAX_EXPORT_SIZE", 1_000)
    ran = cli("export", "px_duel", "--to", "itf")
    assert ran.status == 2 and "export a part with --until" in ran.err
