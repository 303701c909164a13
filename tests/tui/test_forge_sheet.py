"""The forging sheet: an effective forgery takes a few keys, and any other can be made by hand."""

import pytest

from playground.attacks.rows import Draft
from playground.tui.dialogs.forge_sheet import ForgeSheet
from playground.tui.widgets.forge_lists import AttackList
from playground.values import replace
from tests.tui.driver import DUEL, Driver, on_screen, playing

MOST_KEYS = 5


async def click(d: Driver, word: str, times: int = 1) -> None:
    """Click the last occurrence of a word, which is on the sheet."""
    assert word in d.text(), d.text()
    y, text = [(y, text) for y, text in enumerate(d.text().splitlines()) if word in text][-1]
    await d.pilot.click(offset=(text.rindex(word), y), times=times)
    await d.pilot.pause()


@pytest.mark.parametrize(
    ("protocol", "before", "key"),
    [
        ("consensus/paxos", (), "f"),
        ("replication/raft", (), "f"),
        ("commit/two_phase_commit", ("deliver m1", "drop m2", "drop m3"), "f"),
        ("available/dynamo", (), "e"),
        ("synchronous/om", ("corrupt c",), "f"),
        ("byzantine/pbft", ("deliver *", "corrupt r0"), "e"),
        ("byzantine/hotstuff", ("deliver *", "corrupt r1"), "f"),
    ],
)
@on_screen
async def test_an_effective_forgery_takes_few_keys(
    protocol: str, before: tuple[str, ...], key: str
) -> None:
    keys = key, "enter", "enter"
    assert len(keys) <= MOST_KEYS
    async with playing(protocol, (80, 24)) as d:
        for line in before:
            await d.command(line)
        honest = {flight.envelope for flight in d.session.state.in_flight()}
        await d.press(*keys)
        forged, delivered = d.session.past(range(d.step - 1, d.step + 1))
        assert forged.verb in ("forge", "edit") and delivered.envelope == forged.envelope
        assert delivered.envelope not in honest and (delivered.changes or delivered.sent)
        assert bool(d.session.outside()) != bool(d.session.world.corrupt)  # a traitor is allowed


@on_screen
async def test_a_field_is_typed_checked_and_sent() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("space", "f", "up", "tab", "down", "up", *"nine")
        assert "✗ nine is not an integer" in d.text()
        await d.press("enter")
        assert d.where == "ForgeSheet" and d.step == 7
        await d.press(*["backspace"] * 4, "8", "right", "down", "down", "Ж")
        assert "set promised to (9,p1)" in d.text() and "was 1" in d.text()
        await d.press("enter")
        assert d.session.state.in_flight()[-1].origin == "forged"
        assert str(d.session.transcript[-1][0]).replace('"', "") == (
            "forge Accept p1>a1 n=(9, p1) value=Ж"
        )


@on_screen
async def test_a_forgery_is_made_with_the_mouse() -> None:
    async with playing() as d:
        await d.press("space", "f")
        await click(d, "Change the value to X")
        await click(d, "+ add a receiver")
        await click(d, "round")
        await click(d, "> ")
        assert "a1 would" in d.text() and "a2 would" in d.text()
        await click(d, "enter send")
        assert str(d.session.transcript[-1][0]) == "forge Accept p1>a1,a2 n=(2, p1) value=X"
        await d.press("f")
        await click(d, "Fake Decide", times=2)
        assert d.where == "Play" and str(d.session.transcript[-1][0]).startswith("forge Decide")


@on_screen
async def test_the_kind_is_typed_and_a_list_is_edited_with_keys() -> None:
    async with playing("replication/raft") as d:
        await d.press("f", "tab", "home", *"appenden", "end", "up", "enter", "down", "down", "Q")
        assert " Q)) commit=" in d.text()
        await d.press("delete")
        assert ":forge AppendEntries" in d.text() and " Q)" not in d.text()


@on_screen
async def test_the_sheet_leaves_the_top_of_any_screen_free() -> None:
    async with playing() as d:
        await d.press("space", "f")
        for columns, rows in [(80, 24), (120, 40), (200, 60), (60, 16)]:
            await d.pilot.resize_terminal(columns, rows)
            await d.pilot.pause()
            sheet = d.app.screen.query_one("#sheet").region
            assert sheet.bottom == rows and sheet.y >= min(rows // 2, rows - 13)
            assert "Dueling leaders" in d.text()
            assert all(text in d.text() for text in ("✗ Violates", ":forge ", "enter send"))


@on_screen
async def test_an_impossible_forgery_says_why_and_how_to_get_keys() -> None:
    async with playing("byzantine/pbft") as d:
        await d.press("enter", "e")
        assert "you lack r0's key" in d.text() and "C corrupts a node" in d.text()
        await d.press("down", "enter")
        assert d.where == "ForgeSheet" and "✗ refused: c1 never signed" in d.text()


@on_screen
async def test_a_challenge_is_forged_by_hand() -> None:
    async with playing("one_forged_yes") as d:
        await d.press("f")
        assert isinstance(d.app.screen, ForgeSheet)
        assert "Attacks" not in d.text() and "Fields" in d.text() and ":forge " in d.text()


@on_screen
async def test_a_message_without_fields_is_not_edited() -> None:
    async with playing("commit/two_phase_commit") as d:
        await d.press("e")
        assert d.where == "Play" and "Prepare has no fields" in d.notices()


@pytest.mark.parametrize("keys", [["e"], ["f", "up"]])
@on_screen
async def test_typing_a_field_changes_only_that_field(keys: list[str]) -> None:
    async with playing() as d:
        await d.press("space")
        real = d.play.selection.flight
        await d.press(*keys, "tab", "end", "Z", "enter")
        forged = d.session.state.in_flight()[-1].envelope
        assert real and forged.message == replace(real.envelope.message, value="Z")
        assert (forged.src, forged.dst) == (real.envelope.src, real.envelope.dst)


@on_screen
async def test_the_fields_of_a_chosen_attack_can_be_edited() -> None:
    async with playing() as d:
        await d.press("space", "e")
        assert "X  was A" in d.pane("parts")
        await click(d, "Claim a later round")
        await d.press("tab", "end", "Z", "enter")
        command = str(d.session.transcript[-1][0])
        assert " n=" in command and command.endswith(" value=Z")


@pytest.fixture
def stalled(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the search in the background from starting, as if the keys had come first."""

    async def stall(_: ForgeSheet) -> None: ...

    monkeypatch.setattr(ForgeSheet, "_search_in_background", stall)


@pytest.mark.usefixtures("stalled")
@pytest.mark.parametrize("name", ["replication/raft", DUEL])
@on_screen
async def test_the_sheet_is_drawn_and_takes_keys_before_any_attack_is_tried(name: str) -> None:
    async with playing(name) as d:
        await d.press("f")
        assert "searching…" in d.text() and "Fields" in d.text()
        assert ":forge " not in d.text() and "▸" not in d.pane("attacks")
        await d.press("escape", "f", "tab")
        assert "1 of " in d.pane("attacks") and ":forge " in d.text()
        await d.press("escape", "f", "down")
        assert "2 of " in d.pane("attacks")
        best = d.app.screen.query_one(AttackList).attacks[0].draft
        await d.press("escape", "f", "enter")
        assert Draft.of(d.session.state.in_flight()[-1].envelope) == best


@on_screen
async def test_the_attacks_start_from_a_message_only_if_the_user_has_selected_it() -> None:
    async with playing("paxos") as d:
        await d.press("f", "enter")
        assert str(d.session.transcript[-1][0]).startswith("forge Decide")
        await d.press("f")  # the screen has selected the forgery, but the user has not
        assert not d.play.selection.by_hand
        await d.press("escape", "u", "down")
        real = d.play.selection.flight.envelope
        await d.press("f", "enter")
        assert str(d.session.transcript[-1][0]).startswith(f"forge Prepare p1>{real.dst} ")


@pytest.mark.parametrize(
    "name", ["two_phase_commit", "primary_backup"]
)  # the second has FIFO links
@on_screen
async def test_a_later_violation_follows_when_the_user_runs_on(name: str) -> None:
    async with playing(name, (80, 24)) as d:
        await d.press("f")
        await d.until(lambda: "✗ Later violates" in d.pane("attacks"))
        await d.press("enter", "enter")
        assert not d.session.state.list_alarms()
        await d.press("r")
        await d.run_until(lambda: d.session.state.list_alarms())


@on_screen
async def test_if_no_edit_can_be_sent_the_sheet_says_why_instead_of_listing_them() -> None:
    async with playing("byzantine/pbft") as d:
        await d.press("e")
        await d.until(lambda: "No ready-made attack can be sent: c1 never signed" in d.text())
        assert "Attacks" not in d.text() and "C corrupts a node" in d.text()


@on_screen
async def test_an_angle_bracket_in_a_value_is_no_arrow() -> None:
    async with playing() as d:
        await d.press("space", "e", "tab", "end", *'"one<two"', "up", "down")
        before = d.pane("parts")
        await d.click("<two")
        assert d.pane("parts") == before


@on_screen
async def test_the_fields_are_those_of_the_highlighted_attack() -> None:
    async with playing("paxos") as d:
        await d.press("f")
        await d.until(lambda: "▸ Fake Decide X" in d.text())
        assert "message Decide" in d.prose("parts")
        await d.press("tab", "Z", "enter")
        assert str(d.session.transcript[-1][0]) == "forge Decide p1>a1 value=Z"


@pytest.mark.usefixtures("stalled")
@on_screen
async def test_an_edit_by_hand_does_not_wait_for_the_attacks() -> None:
    async with playing() as d:
        await d.press("space", "e", "tab", "end", "Z")
        assert "searching…" in d.text() and "▸ By hand" in d.text() and "value=Z" in d.text()
