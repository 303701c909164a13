"""The keys of docs/first_session.md lead to the screens that it describes."""

from playground.tui.app import Playground
from tests.helpers import blocks
from tests.tui.driver import on_screen, starting


@on_screen
async def test_a_reader_gets_from_a_lesson_through_a_fault_to_the_semester() -> None:
    reason, bar, answer = (b.text for b in blocks("docs/first_session.md") if b.language == "text")
    async with starting(Playground(), (80, 24)) as driver:
        assert "▸   Tutorial: you are the network" in driver.text()
        await driver.type("tpc_happy")
        await driver.press("enter", "space", "space", "space", "space")
        assert "When is the transaction committed?" in driver.text()
        await driver.press("2", "c", "enter")
        await driver.until(lambda: bar.strip() in driver.text())
        assert reason.strip() in driver.text()
        await driver.press("!")
        await driver.until(lambda: all(line in driver.text() for line in answer.splitlines()))
        await driver.press("escape", "u", *["space"] * 5)  # one shows the rules
        assert "Conclusion" in driver.text() and driver.text().count("✓ Decided commit") == 4
        await driver.press("m")
        await driver.type("semester")
        await driver.press("enter", "enter")
        assert "Nodes, messages and timers" in driver.text() and "event 0" in driver.text()
