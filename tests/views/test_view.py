"""The rows that describe a state, and previews of deliveries."""

from contextlib import suppress

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import load
from playground.checking.search import request as search_request
from playground.checking.search.request import VERBS
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.verdicts import quick_verdicts, run_to_end
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.tui.forms import fault_forms
from playground.tui.forms.suggest import completions, possible_commands
from playground.views.diagram import diagram_line
from playground.views.diagram_grid import DiagramGrid
from playground.views.node_view import crash_step, node_view
from playground.views.preview import preview, preview_lines
from playground.views.property_rows import property_rows
from playground.views.queue_rows import Flag, queue_row
from playground.views.step_log import StepLog
from playground.views.step_summary import summarize_step
from playground.why.analysis import settle_blames
from tests.helpers import find_run_until, played


def paxos(*lines: str) -> Session:
    session = Session(load("consensus/paxos"), {"proposers": 2})
    for line in lines:
        session.execute(line)
    return session


# ---- nodes and queue


def test_a_node_shows_what_is_on_disk_what_changed_and_what_it_was() -> None:
    session = paxos("ask p1 Propose value=A", "deliver Prepare p1>a1")
    view = node_view("a1", session.history.at(1), session.state)
    rows = {row.name: row for row in view.rows}
    assert (view.role, view.up) == ("acceptor", True)
    assert (rows["promised"].now, rows["promised"].was) == ("(1,p1)", "-")
    assert rows["promised"].stable and not rows["learned"].stable
    assert rows["accepted"].was is None


def test_a_timer_that_was_just_set_is_marked_as_new() -> None:
    session = paxos("ask p1 Propose value=A")
    for before, new in ((session.history.at(0), True), (session.state, False)):
        [timer] = node_view("p1", before, session.state).timers
        assert (str(timer), timer.new) == ("Retry", new)


def test_a_timer_of_a_layer_shows_its_deadline_and_its_command_fires_it() -> None:
    session = Session(load("consensus/omega_consensus"), {"omega": "detectors/omega"})
    first, second, _ = node_view("p1", None, session.state).timers
    assert (str(first), first.brief) == ("Beat at 10 (omega)", "Beat at 10")
    assert str(second) == "Check p2 at 12 (omega)"
    form = fault_forms.fire_form(session, {"timer": second.command.removeprefix("fire ")})
    assert form.spell(form.values()) == second.command == "fire p1 omega.Check of=p2"
    assert second.command in completions(session, "fire p1")
    session.execute("advance 10")
    assert str(node_view("p1", None, session.state).timers[0]) == "Beat due (omega)"
    session.execute(second.command)


def test_a_node_shows_its_last_decision_and_its_later_output() -> None:
    session = played("leases/lease_service", "ask h1 Acquire", "deliver *", "deliver *")
    outcomes = [node_view("h1", None, session.state).outcome]
    for lines in (("advance 10", "fire h1 Expire"), ("ask h1 Acquire", "deliver *", "deliver *")):
        for line in lines:
            session.execute(line)
        outcomes.append(node_view("h1", None, session.state).outcome)
    assert outcomes == [
        "★ Acquired epoch 1",
        "★ Acquired epoch 1 · Lost epoch 1",
        "★ Acquired epoch 2",
    ]


def test_a_role_is_shown_in_words_and_its_bug_by_name() -> None:
    liar = played("synchronous/om", "corrupt c two_faced")
    buggy = played("consensus/paxos", setup={"bug": "stale_promise"})
    told = [node_view(p, None, s.state).full_role for p, s in (("c", liar), ("a1", buggy))]
    assert told == ["two faced", "acceptor, bug StalePromise"]


def test_a_crashed_node_shows_when_it_crashed() -> None:
    session = paxos("ask p1 Propose value=A", "crash a1", "deliver Prepare p1>a2", "step")
    assert not node_view("a1", None, session.state).up
    assert crash_step(session.history, "a1") == 2


def test_a_message_shows_its_label_its_origin_and_why_it_is_blocked() -> None:
    session = paxos(
        "ask p1 Propose value=A",
        "duplicate m1",
        "hold m2",
        "crash a3",
        "forge Prepare p2>a1 n=(7,p2)",
    )
    rows = {f.name: queue_row(session.state, f) for f in session.state.in_flight()}
    assert rows["m1"].label == "1a"
    assert rows["m1'"].flags == (Flag("copy", "copy of m1", "m1"),)
    assert rows["m2"].flags == (Flag("held", "held"),)
    assert rows["m3"].why == "a3 is down"
    assert rows["m4"].flags == (Flag("forged", "forged"),)
    assert rows["m4"].what == "Prepare (7,p2)"


# ---- verdicts


def test_a_violation_outside_the_model_is_not_a_bug() -> None:
    session = paxos(
        "ask p1 Propose value=A", "run fifo 15", "forge Accept p2>a1,a2 n=(9,p2) value=X",
        "deliver Accept p2>*",
    )  # fmt: skip
    run_to_end(settle_blames(session))
    words = quick_verdicts(session.state, session.properties)
    agreement = next(r for r in property_rows(session, words) if r.name == "agreement")
    assert agreement.word == "violated" and not agreement.blame.bug
    assert "ballot 9 of p2 chose X" in agreement.why
    session.execute("corrupt a3")  # which came too late to be blamed
    again = next(r for r in property_rows(session, words) if r.name == "agreement")
    assert (
        again.blame.clause()
        == agreement.blame.clause()
        == "not a bug: the model excludes forged Accept messages"
    )


def test_a_violation_within_the_model_is_a_bug() -> None:
    session = Session(load("consensus/paxos"), {"bug": "decide_on_accept"})
    for command in ("ask p1 Propose value=A", "deliver *", "deliver *", "deliver Accept p1>a1"):
        session.execute(command)
    rows = property_rows(session, quick_verdicts(session.state, session.properties))
    assert [(r.name, r.blame.bug) for r in rows if r.word == "violated"] == [("only_chosen", True)]


# ---- previews


def test_a_preview_shows_the_change_and_marks_the_lines_that_would_run() -> None:
    session = paxos("ask p1 Propose value=A")
    [m1, *_] = session.state.in_flight()
    found = preview(session, m1)
    assert found.title == "a1 · Acceptor.promise"
    assert found.effects == (
        "promised: (0,none) → (1,p1)",
        "sends Promise (1,p1) · accepted none to p1",
    )
    ran = [code.strip() for code, runs, _ in found.code if runs]
    assert ran == [
        "if n >= self.promised:",
        "self.promised = n",
        "self.send(Promise(n, self.accepted), to=src)",
    ]
    assert session.state.step == 1


def test_a_refusal_runs_the_other_branch() -> None:
    session = paxos("ask p1 Propose value=A", "ask p2 Propose value=B", "deliver Prepare p2>a1")
    [m1, *_] = session.state.in_flight()
    text = "\n".join(map(plain_text, preview_lines(preview(session, m1))))
    assert text.startswith("→ refuses ballot (1,p1)")
    assert "→ sends PrepareRefused (1,p1) · seen (1,p2) to p1" in text
    assert "▸     self.send(PrepareRefused(n, self.promised), to=src)" in text
    assert "▸     self.promised = n" not in text


def test_a_preview_shows_each_conditions_values_and_result() -> None:
    session = paxos("ask p1 Propose value=A", "deliver Prepare p1>*", "deliver Promise a1>p1")
    promise = next(f for f in session.state.in_flight() if f.envelope.src == "a2")
    told = [plain_text(each).strip() for each in preview_lines(preview(session, promise))]
    at = told.index('▸ if n != self.n or self.phase != "prepare":')
    assert told[at + 1] == "(1,p1) != (1,p1) is false; prepare != prepare is false"
    at = told.index("▸ if len(self.promises) >= majority(self.acceptors):")
    assert told[at + 1] == "2 >= 2 is true"
    assert session.state == session.history.at(session.state.step)


def test_a_conditions_result_is_beside_it_if_it_fits() -> None:
    session = paxos("ask p1 Propose value=A")
    [m1, *_] = session.state.in_flight()
    found = preview(session, m1)
    whole = "▸ if n >= self.promised:   (1,p1) >= (0,none) is true"
    assert whole in map(plain_text, preview_lines(found, len(whole)))
    told = [plain_text(each) for each in preview_lines(found, len(whole) - 1)]
    at = told.index("▸ if n >= self.promised:")
    assert told[at + 1] == "      (1,p1) >= (0,none) is true"


def test_a_refusal_names_the_condition_even_if_that_asks_a_method_of_the_node() -> None:
    session = played("synchronous/om", "tick", "forge Order c>l1 path=(c,l2) value=ATTACK")
    found = preview(session, session.state.in_flight()[-1])
    assert found.effects == ("ignores ATTACK from c: no such order is due in its round 1",)
    # paths() is a method
    assert any("(c,l2) in ((c)) is false" in plain_text(each) for each in preview_lines(found))


def test_what_cannot_arrive_is_previewed_with_its_reason() -> None:
    session = paxos("ask p1 Propose value=A", "crash a1")
    [m1, *_] = session.state.in_flight()
    assert preview(session, m1).alarms == ("cannot be delivered: a1 is down since event 2",)


def test_the_preview_of_a_message_for_a_layer_is_that_of_its_handler_there() -> None:
    run = played("consensus/omega_consensus", "ask p1 Propose value=A", "leader p1 p1")
    [first, *_] = run.state.in_flight()
    found = preview(run, first)
    assert found.title == "p2.ofcons · Process.read"
    assert found.rule.startswith("Promise to reject older ballots")
    assert "ofcons.read_ballot: 0 → 1" in found.effects


def test_a_preview_warns_of_a_violation() -> None:
    session = paxos(
        "ask p1 Propose value=A", "run fifo 15", "forge Accept p2>a1,a2 n=(9,p2) value=X",
        "deliver Accept p2>a1",
    )  # fmt: skip
    flight = next(f for f in session.state.in_flight() if f.origin == "forged")
    assert any("would violate agreement" in alarm for alarm in preview(session, flight).alarms)


# ---- the diagram


def test_the_diagram_draws_arrivals_losses_crashes_and_cuts() -> None:
    session = paxos(
        "ask p1 Propose value=A", "deliver m1", "drop m2", "crash a2", "cut {p1,a1} | {p2,a2,a3}"
    )
    step_log, grid = StepLog(session), DiagramGrid.fit(session.world.rules.pids, 120)
    drawn = [plain_text(diagram_line(grid, step_log[n], 5)) for n in range(1, 6)]
    assert drawn[0].split() == ["1", "●", "Propose", "A", *"││││", "sends", "m1", "m2", "m3"]
    assert "p1─ Prepare (1,p1) ─────────▶●" in drawn[1] and drawn[1].endswith("sends m4")
    assert "p1─ Prepare (1,p1) (lost) ─────────────────× " in drawn[2]
    assert "✖ crash" in drawn[3]
    assert "══ cut {" in drawn[4] and "◀ now" in drawn[4]


def test_a_cut_in_one_direction_names_its_link_on_the_rule() -> None:
    session = paxos("cut a2>p2", "cut p1>a1", "heal p1>a1")
    step_log, grid = StepLog(session), DiagramGrid.fit(session.world.rules.pids, 120)
    rows = [plain_text(diagram_line(grid, step_log[n], 0)) for n in (1, 2, 3)]
    assert "══ cut a2>p2 " in rows[0]
    assert "══ cut p1>a1 " in rows[1]
    assert "── heal p1>a1 " in rows[2]


def test_the_lane_of_a_node_that_is_down_is_broken() -> None:
    session = paxos("crash a1", "ask p1 Propose value=A")
    grid = DiagramGrid.fit(session.world.rules.pids, 120)
    assert "┊" in plain_text(diagram_line(grid, StepLog(session)[2], 2))


def test_message_actions_keep_the_lane_of_a_crashed_node_dashed() -> None:
    session = paxos("ask p1 Propose value=A", "crash p1", "crash a3", "hold m1", "drop m1")
    step_log, grid = StepLog(session), DiagramGrid.fit(session.world.rules.pids, 120)
    hold, drop = (plain_text(diagram_line(grid, step_log[n], 0)) for n in (4, 5))
    assert "‖ held Prepare (1,p1) to a1" in hold and "m1" in hold
    assert "p1─ Prepare (1,p1) (lost) ───×" in drop
    assert {row[grid.left + grid.x("a3")] for row in (hold, drop)} == {"┊"}


def test_a_crash_during_a_step_is_drawn_where_it_happens() -> None:
    session = paxos("crash a1 after=1", "ask p1 Propose value=A", "deliver m1")
    step_log, grid = StepLog(session), DiagramGrid.fit(session.world.rules.pids, 120)
    planned, _, crashed = (plain_text(diagram_line(grid, step_log[n], 0)) for n in (1, 2, 3))
    assert "✂ will crash" in planned and "✖" not in planned
    assert summarize_step(step_log[1].record) == "a1 will crash during its next event"
    assert "Prepare (1,p1) ─────────▶✖" in crashed
    assert "a1 crashed in the middle of this event" in crashed


@pytest.mark.parametrize(("drawer", "is_undone"), [("once", True), ("again", False)])
def test_a_crash_within_a_step_says_whether_it_has_undone_an_output(drawer, is_undone) -> None:
    lines = "ask atm Withdraw amount=300", "deliver Debit *", "deliver Ok *", "crash atm after=1"
    *_, crash = played("impossibility/atm_bank", *lines, setup={"drawer": drawer}).past()
    assert ("an output never happened" in crash.note) == is_undone


def test_a_step_that_is_cut_short_afterwards_is_not_reported_twice() -> None:
    *_, crash = paxos("ask p1 Propose value=A", "crash p1 after=2").past()
    assert crash.note == "event 1 was cut short: 2 of its messages were never sent"
    assert crash.event is None
    *_, tick, crash = played("synchronous/om", "tick", "crash c after=3").past()
    assert tick.outputs and not crash.outputs


def test_in_a_narrow_diagram_a_note_follows_the_last_symbol() -> None:
    session = paxos("ask p1 Propose value=A", "deliver m3", "crash a3")
    step_log, pids = StepLog(session), session.world.rules.pids
    wide, narrow = (DiagramGrid.fit(pids, columns) for columns in (120, 80))
    for n, ends in ((1, "│  ask p1 "), (2, "▶●  m3 Prepare "), (3, "crashed ✖  crash a3")):
        assert ends in plain_text(diagram_line(narrow, step_log[n], 0))
    rows = [plain_text(diagram_line(wide, step_log[n], 0)) for n in (1, 2, 3)]
    notes = zip(rows, ("sends m1", "m3 Prepare", "crash a3"), strict=True)
    assert len({row.index(note) for row, note in notes}) == 1  # all in one column


def test_text_too_long_for_its_lane_appears_in_full_in_the_note() -> None:
    session = paxos("ask p1 Propose value=something_long", "ask p2 Propose value=B")
    step_log, grid = StepLog(session), DiagramGrid.fit(session.world.rules.pids, 120)
    long, short = (plain_text(diagram_line(grid, step_log[n], 0, columns=119)) for n in (1, 2))
    assert "● Propose something_long " in long and " ask p1 Propose value=somethin" in long
    assert long.endswith("value=something_long") and short.endswith("sends m4 m5 m6")
    assert "● Propose B   │" in short and "ask p2" not in short


def test_a_mark_without_room_for_its_message_still_says_what_happened() -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1", "hold m4", "release m4")
    grid = DiagramGrid.fit(session.world.rules.pids, 40, ids=False)
    row = plain_text(diagram_line(grid, StepLog(session)[4], 0, columns=40))
    assert row.split() == ["4", "│", "│", "‖", "released", "│"]


def test_long_names_are_centred_on_their_lifelines_and_fit_the_diagram() -> None:
    grid = DiagramGrid.fit(["coordinator", "db", "cache", "queue", "participant"], 76, ids=False)
    head = plain_text(grid.head())
    assert len(head) == grid.left + grid.end <= 76
    for pid in grid.pids:
        assert head.index(pid) + len(pid) // 2 == grid.left + grid.x(pid)


def test_the_now_marker_is_dropped_before_a_steps_note() -> None:
    session = paxos("ask p1 Propose value=A")
    grid, step = DiagramGrid.fit(session.world.rules.pids, 80), StepLog(session)[1]
    roomy, tight = (plain_text(diagram_line(grid, step, 1, columns=n)) for n in (80, 72))
    assert roomy.endswith("value=A  ◀ now")
    assert tight.startswith("▸") and tight.endswith("value=A")


def test_the_step_log_follows_the_current_branch() -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1")
    step_log = StepLog(session)
    assert step_log[2].record.command == "deliver m1"
    session.execute("undo")
    assert step_log[2].record.command == "deliver m1" and len(step_log) == 2
    session.execute("drop m1")
    assert step_log[2].record.command == "drop m1"
    session.execute("goto 1")
    assert len(step_log) == 2


def test_a_step_is_summarized_in_one_line() -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1")
    [event] = session.past(range(2, 3))
    assert (
        summarize_step(event) == "Prepare (1,p1) p1>a1 · a1.promised (0,none) → (1,p1) · sends m4"
    )


# ---- suggested commands


def test_everything_that_is_suggested_can_be_done() -> None:
    lines = [
        line
        for line, _ in possible_commands(paxos("ask p1 Propose value=A", "crash a3", "cut p1>a2"))
    ]
    for line in lines:
        session = paxos("ask p1 Propose value=A", "crash a3", "cut p1>a2")
        verb, _, rest = line.partition(" ")
        if verb == "until":  # searched for before it is executed
            with suppress(BadInput):  # the condition may never hold
                session.do(find_run_until(session, rest))
        elif verb in VERBS:
            assert str(search_request.read(session, line)) == line
        else:
            session.execute(line)
    assert {"deliver m1", "fire p1 Retry", "recover a3", "crash a1", "heal"} <= set(lines)
    assert "deliver m2" not in lines and "deliver m3" not in lines


def test_a_partial_command_is_completed_from_the_possible_ones() -> None:
    session = paxos("ask p1 Propose value=A")
    assert list(completions(session, "deliver m"))[:2] == ["deliver m1", "deliver m2"]
    assert next(completions(session, "cra")) == "crash p1"
    assert next(completions(session, "deliver P")).startswith("deliver Prepare p1>a")
    assert list(completions(session, "fini")) == ["finish"]
    assert "forge Prepare p1>a2 n=(1,p1)" in completions(session, "forge Pre")
    assert list(completions(session, "edit m2")) == ["edit m2 n=(1, p1)"]
    assert next(completions(session, "cut {p1")) == "cut {p1} | {p2,a1,a2,a3}"
    assert "corrupt a1 silent" in completions(session, "corrupt a1")
    assert "until Promise in flight" in completions(session, "until Pro")
    assert list(completions(session, "until p1.ph")) == ["until p1.phase == prepare"]
    assert not list(completions(session, "nonsense")) and not list(completions(session, " "))


def test_a_message_that_others_have_overtaken_is_late() -> None:
    session = paxos("ask p1 Propose value=A", "ask p2 Propose value=B", "deliver Prepare p2>a1")
    session.execute("deliver Prepare p1>*")
    log = StepLog(session)
    assert [log.row(n).late for n in range(1, 7)] == [False, False, False, True, False, False]


def test_a_message_of_a_step_that_was_cut_short_overtakes_none_of_that_step() -> None:
    playback = Playback(scenario.load(scenarios.find("flood_short")))
    for _ in playback.play():
        pass
    log = StepLog(playback.session)
    assert log[6].cause == 5 and log[7].cause == 4  # both were sent in the tick, step 4
    assert not any(log.row(n).late for n in range(1, len(log) + 1))


def test_a_message_that_has_missed_its_round_is_late() -> None:
    playback = Playback(scenario.load(scenarios.find("om_async")))
    for _ in playback.play():
        pass
    log = StepLog(playback.session)
    assert [log[n].record.id for n in range(1, len(log) + 1) if log.row(n).late] == ["m6"]
