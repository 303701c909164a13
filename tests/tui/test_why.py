"""The explanation of a failure on the screen."""

from playground.player.open_session import SOLVERS_OFF
from tests.tui.driver import on_screen, playing

WHY = "exclamation_mark"


@on_screen
async def test_enter_goes_to_the_decisive_step_which_the_diagram_marks():
    async with playing("rf_figure8", until=5) as d:
        assert "! why" in d.text()
        await d.press(WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert "Also failed: Leader Completeness" in d.text()
        await d.press("end", "enter")
        await d.until(lambda: "Also failed: State Machine Safety" in d.text())
        assert "The facts that clash" in d.text()
        await d.press("enter")
        assert d.step == 30 and "decisive" in d.text() and "» 30" in d.pane("stage")
        await d.press("3")
        assert "» 31" in d.pane("diagram").replace("»  ", "» ")
        await d.press(WHY)  # nothing is violated here, but the answer stays
        await d.until(lambda: d.where == "PickScreen")
        await d.press("home", "enter")
        assert d.step == 34
        d.play.gestures.commands.act_on_all(["goto 30", "crash p3"])  # another branch
        await d.press(WHY)
        await d.until(lambda: "p3's Submit y (event 16): pending" in d.text())
        assert "decisive" not in d.text()


@on_screen
async def test_a_run_without_a_failure_has_nothing_to_explain():
    async with playing("px_happy", until=99) as d:
        await d.press(WHY)
        assert "Nothing to explain" in "".join(d.notices())


@on_screen
async def test_the_fate_of_a_harmless_fault_leads_to_its_event_and_opens_again_there():
    async with playing("paxos", size=(80, 24)) as d:
        assert "! why" not in d.text()
        await d.press("x")
        assert "! why" in d.text()
        await d.command("finish")
        await d.press(WHY)
        await d.until(lambda: "without a1, p1 may" in d.text())
        await d.press("end", *["up"] * 5, "enter")  # past the ending and two events
        assert d.step == 6 and "p1 may propose A" in d.text()
        await d.press(WHY)
        await d.until(lambda: "without a1, p1 may" in d.text())


@on_screen
async def test_the_fate_of_a_fault_that_was_undone_is_not_shown_again():
    async with playing("paxos", size=(80, 24)) as d:
        await d.press("x", "x", WHY)
        await d.until(lambda: "from p1 to a2 is lost" in d.text())
        await d.press("escape", "u", WHY)
        await d.until(lambda: "from p1 to a1 is lost" in d.text())
        assert "from p1 to a2 is lost" not in d.text()


@on_screen
async def test_a_blocked_goal_is_explained_in_a_lecture_on_a_small_screen():
    async with playing("ra_crash", size=(80, 24), until=99) as d:
        await d.press("L", WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert "p1 needs a Reply from p3 to enter" in d.text()


@on_screen
async def test_the_key_and_the_command_explain_the_violation_of_the_banner():
    async with playing("three_phase_commit") as d:
        for line in ("run fifo 7", "cut {c,p1} | {p2,p3}", "run live 9"):
            await d.command(line)
        assert "Uniform Agreement is violated at event 18" in d.text()
        assert "✗ Decided commit" in d.text() and "✗ Decided abort" in d.text()
        await d.command("why")
        await d.until(lambda: d.where == "PickScreen")
        assert "Uniform Agreement is violated at event 18" in d.text()
        await d.press("escape", WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert "Uniform Agreement is violated at event 18" in d.text()
        await d.press("escape", "L")
        assert "✗ Decided commit" in d.text() and "✗ Decided abort" in d.text()
        await d.press(WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert "Uniform Agreement is violated at event 18" in d.text()


@on_screen
async def test_why_is_off_in_an_unsolved_challenge():
    async with playing("one_forged_yes") as d:
        assert d.play.gestures.execute("why mutual_exclusion") == SOLVERS_OFF
        await d.press(WHY)
        assert SOLVERS_OFF in d.notices() and d.where == "Play"


@on_screen
async def test_one_key_plays_the_other_order_of_a_race_and_why_leads_back():
    async with playing("lease_old_release", size=(80, 24), until=99) as d:
        history = d.play.opened.session.history
        failing = history.branch
        await d.press(WHY)
        await d.until(lambda: "o other order" in d.text())
        await d.press("o")
        assert history.branch is not failing and not history.state.broken
        assert d.notices() == "The other order is branch b2; ! returns to the failure."
        await d.press(WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert history.branch is failing and history.state.broken
        await d.press("o")
        assert len(history.branches) == 2 and history.branch is not failing


@on_screen
async def test_an_unanswered_request_is_explained_although_nothing_has_failed():
    async with playing("abd_writer_crash_atomic", until=99) as d:
        await d.press(WHY)
        await d.until(lambda: d.where == "PickScreen")
        assert "w1's Write B: no answer; w1 crashed" in d.text()


@on_screen
async def test_a_fault_precedes_an_unpromised_property_that_fails_anyway():
    async with playing("cbcast", size=(80, 24)) as d:
        await d.command("finish")
        await d.press(WHY)
        await d.until(lambda: "The facts that clash" in d.text())
        await d.press("escape")
        await d.command("crash p3")
        await d.press(WHY)
        await d.until(lambda: "What happened" in d.text())
        assert "Failed even without faults: Total Order (not promised)" in d.text()
        await d.press("end", "up", "enter")  # the last row is the experiment's answer
        await d.until(lambda: "The facts that clash" in d.text())


@on_screen
async def test_after_a_repair_the_list_leads_to_the_ended_block_and_opens_again_elsewhere():
    async with playing("two_phase_commit", size=(120, 40)) as d:
        await d.command("run live 3")
        await d.command("crash c")
        await d.press(WHY)
        await d.until(lambda: "Who waits for what" in d.text())
        await d.press("escape")
        await d.command("recover c")
        await d.press("F", WHY)
        await d.until(lambda: "would be: decided commit" in d.text())
        await d.press("end", "up", "up", "up", "enter", WHY)
        assert d.step == 6
        await d.until(lambda: "would be: decided commit" in d.text())
        await d.press("home", "down", "down", "enter", WHY)
        await d.until(lambda: "Who waits for what" in d.text())
        assert d.step == 5
