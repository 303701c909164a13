"""playground why"""


def test_json_explains_the_earliest_violation_and_cites_the_events_of_play(cli):
    report = cli("why", "rf_figure8", "--json").json
    why = report["why"]
    assert why["property"] == "leaders_have_it_all" and report["fates"] == []
    events = {event["n"]: event for event in cli("play", "rf_figure8", "--json").json["events"]}
    [decisive] = why["known_bug"]["steps"]
    assert (events[decisive]["kind"], events[decisive]["dst"]) == ("Appended", "p1")
    assert {events[fault["step"]]["action"] for fault in why["faults"]} == {"drop"}
    assert why["lines"] == cli("why", "rf_figure8", "--property", why["property"]).out.splitlines()


def test_the_text_explains_the_violation_of_the_banner(cli):
    assert "(same_log) is violated" in cli("why", "rf_figure8").out.splitlines()[0]


def test_before_the_failure_there_is_nothing_to_explain(cli):
    ran = cli("why", "rf_figure8", "--until", "4")
    assert ran.status == 0 and "\nNo property is violated" in ran.out
    assert "p3's Submit y (event 16): no answer." in ran.out
    ran = cli("why", "px_happy")
    assert ran.status == 0 and ran.out.startswith("Nothing to explain")
    assert cli("why", "rf_figure8", "--until", "4", "--json").json["why"] is None


def test_a_harmless_fault_has_its_fate_in_the_text_and_in_json(cli, tmp_path):
    path = tmp_path / "drop.toml"
    steps = '[[step]]\ndo = ["ask p1 Propose value=A", "drop m1", "finish"]\n'
    path.write_text(f'title = "A loss"\nprotocol = "paxos"\n{steps}')
    ran = cli("why", str(path))
    assert ran.status == 0 and ran.out.startswith("p1's Propose A: decided A.")
    assert "without a1, p1 " in ran.out
    report = cli("why", str(path), "--json").json
    [fate] = report["fates"]
    assert report["why"] is None
    assert (fate["step"], fate["kind"], fate["outcome"]) == (2, "drop", "bypassed")


def test_bad_input_names_its_cause(cli):
    for arguments, cause in (
        (["rf_figure8", "--until", "9"], "has only 5 steps"),
        (["rf_figure8", "--property", "nonsense"], "unknown property 'nonsense'"),
        (["no_such_file.toml"], "no_such_file.toml"),
    ):
        ran = cli("why", *arguments)
        assert ran.status == 2 and cause in ran.err


def test_a_request_that_play_reports_as_unanswered_is_explained(cli):
    ran = cli("why", "abd_writer_crash_atomic")
    assert "w1's Write B: no answer; w1 crashed." in ran.out and "w1 crashes" in ran.out
    played, explained = (cli(verb, "abd_writer_crash_atomic", "--json") for verb in ("play", "why"))
    assert explained.json["unanswered"] == played.json["unanswered"] != []


def write_broadcasts(tmp_path, fault):
    """Write a run of cbcast that violates total order, whatever the fault after that does."""
    commands = ["ask p1 Broadcast m=a", "ask p2 Broadcast m=b", "finish", *fault]
    path = tmp_path / "run.toml"
    path.write_text(f'title = "Two senders"\nprotocol = "cbcast"\n[[step]]\ndo = {commands}\n')
    return str(path)


def test_a_harmless_fault_precedes_an_unpromised_property_that_fails_anyway(cli, tmp_path):
    path = write_broadcasts(tmp_path, ["crash p3"])
    lines = cli("why", path).out.splitlines()
    assert lines[-2] == "No promised property has failed." and "What happened:" in lines
    assert lines[-1].startswith("Failed even without faults: total_order (not promised);")
    assert cli("why", path, "--property", "total_order").out.startswith("total_order is violated")
    assert cli("why", path, "--json").json["why"]["property"] == "total_order"


def test_a_block_precedes_an_unpromised_property_that_fails_anyway(cli, tmp_path):
    path = write_broadcasts(tmp_path, ["ask p1 Broadcast m=c", "drop CB p1>p2"])
    lines = cli("why", path).out.splitlines()
    assert lines[0].startswith("Blocked: validity not reached")
    assert lines[-1].startswith("Also failed: total_order (not promised)")


def test_an_unpromised_property_is_explained_in_a_run_without_faults(cli, tmp_path):
    assert cli("why", write_broadcasts(tmp_path, [])).out.startswith("total_order is violated")


def test_a_lesson_about_an_unpromised_property_has_that_explained(cli):
    assert cli("why", "reg_writer_crash").out.startswith("Linearizability (atomic) is violated")


def test_a_loss_is_not_acquitted_of_what_the_timeout_after_it_does(cli, tmp_path):
    retry = ["fire c1 Timeout", "deliver Call c1>s"]
    commands = ["ask c1 Deposit amount=10", "drop m1", *retry, "drop Result s>c1", *retry]
    setup = 'protocol = "rpc"\n[setup]\nsemantics = "at_least_once"\n'
    path = tmp_path / "run.toml"
    path.write_text(f'title = "A lost result"\n{setup}[[step]]\ndo = {commands}\n')
    assert cli("why", str(path)).out.startswith("at_most_once is violated")
