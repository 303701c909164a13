"""The queue: filtering, folding, and acting on several messages at once."""

from playground.text.styled_text import plain_text
from playground.tui.widgets.queue import Queue, fit_row
from playground.views.queue_rows import Flag, QueueRow
from tests.tui.driver import Driver, on_screen, playing


def ages(d: Driver) -> list[str]:
    queue = d.play.query_one(Queue)
    return [plain_text(queue.line(index)).split()[-1] for index in range(queue.count())]


async def both(d: Driver) -> None:
    """Put three Accept messages from p1 and three Prepare messages from p2 in flight."""
    await d.press("space", "space", "space")
    assert d.listed == ["m7", "m8", "m9", "m10", "m11", "m12"]


@on_screen
async def test_the_queue_is_filtered_as_one_types_and_esc_shows_all() -> None:
    async with playing() as d:
        await both(d)
        await d.press("slash")
        assert (
            "enter keep the filter  esc clear the filter" in d.text() and "x drop" not in d.text()
        )
        await d.type("prepare >a2")
        assert d.listed == ["m11"]
        assert "/prepare >a2 · 1 of 1 shown of 6" in d.text()
        await d.press("enter", "enter")  # keeps the filter; delivers
        assert d.log()[-1] == "deliver m11" and d.listed == []
        assert "No message matches the filter" in d.text()
        await d.press("escape")
        assert d.listed == ["m7", "m8", "m9", "m10", "m12", "m13"]


@on_screen
async def test_a_filter_matches_the_current_reason_why_a_message_is_blocked() -> None:
    async with playing() as d:
        await both(d)
        await d.command("crash a1")
        await d.command("cut p1>a2")
        await d.press("slash")
        await d.type("a1 is down")
        assert d.listed == ["m7", "m10"]
        await d.type("cut")
        assert d.listed == ["m8"]
        await d.type("down")
        await d.press("enter")
        await d.command("recover a1")
        assert d.listed == []
        await d.press("u")
        assert d.listed == ["m7", "m10"]


@on_screen
async def test_a_cancelled_filter_leaves_no_trace() -> None:
    async with playing() as d:
        await both(d)
        await d.press("slash")
        await d.type("prepare")
        await d.press("escape")
        assert len(d.listed) == 6 and d.app.focused is d.play.query_one(Queue)


@on_screen
async def test_of_each_kind_only_the_oldest_is_shown_with_a_count() -> None:
    async with playing() as d:
        await both(d)
        await d.press("G")
        assert d.listed == ["m7", "m10"] and "×3" in d.text()
        await d.press("x")
        assert d.log()[-1] == "drop m7" and d.listed == ["m8", "m10"] and "×2" in d.text()
        await d.press("G")
        assert len(d.listed) == 5


@on_screen
async def test_a_row_of_many_is_marked_with_all_that_are_folded_into_it() -> None:
    async with playing() as d:
        await both(d)
        await d.press("slash")
        await d.type(">a1")  # m7 and m10
        await d.press("enter", "G", "asterisk")
        assert "1 marked" in d.text()
        await d.press("escape", "G", "home", "asterisk")
        assert "3 marked" in d.text()
        await d.press("home", "asterisk", "home", "asterisk", "x")  # out and in again
        assert d.log()[-3:] == ["drop m7", "drop m8", "drop m9"]
        assert d.listed == ["m10"] and "×3" in d.text()


@on_screen
async def test_an_age_counts_the_steps_since_a_message_was_sent() -> None:
    async with playing(details=True) as d:
        await both(d)
        assert ages(d) == ["2", "2", "2", "0", "0", "0"] and " age │" in d.text()
        await d.press("end", "enter")  # m12
        assert ages(d) == ["3", "3", "3", "1", "1", "0"]


def test_a_narrow_row_abbreviates_its_flags_and_keeps_its_count() -> None:
    flags = Flag("copy", "copy of m7", "m7"), Flag("held", "held")
    row = QueueRow("m7'", "p1", "a1", "2a", "Accept (1,p1) A", flags, "")
    wide, narrow = (plain_text(fit_row(row, (5, 9), n, "  ", alike=12).cells) for n in (70, 50))
    assert wide.endswith(" ‶ copy of m7 ‖ held ×12")
    assert "Accept (1,p1) A" in narrow and narrow.endswith(" ‶ m7 ‖ held ×12")


@on_screen
async def test_a_truncated_message_is_shown_in_full_in_the_preview() -> None:
    async with playing("consensus/paxos", details=True) as d:
        await d.command("forge Accept p1>a2 n=(9,p1) value=something_longer_than_a_row")
        assert "= Prepare" not in d.text()
        await d.press("end")
        assert "= Accept p1>a2 n=(9,p1) value=something_longer_than_a_row" in d.prose("effect")


@on_screen
async def test_marked_messages_are_dropped_and_restored_together() -> None:
    async with playing(details=True) as d:
        await both(d)
        await d.press("asterisk", "down", "asterisk")  # m7 and m9
        assert "2 marked" in d.text()
        there = d.step
        await d.press("x")
        assert d.log()[-2:] == ["drop m7", "drop m9"]
        assert d.listed == ["m8", "m10", "m11", "m12"] and "marked" not in d.text()
        await d.press("U")
        assert d.step == there


@on_screen
async def test_all_that_fit_are_marked_and_held_by_two_keys() -> None:
    async with playing() as d:
        await both(d)
        await d.press("slash")
        await d.type("accept")
        await d.press("enter", "A", "h")
        assert d.log()[-3:] == ["hold m7", "hold m8", "hold m9"]
        await d.press("A", "A", "A", "enter")  # marked, unmarked, marked
        assert "it is held" in d.notices() and d.log()[-1] == "hold m9"


@on_screen
async def test_messages_steps_and_nodes_are_copied_as_they_can_be_typed() -> None:
    async with playing(details=True) as d:
        await both(d)
        await d.press("Y")
        assert d.app.clipboard == "Accept p1>a1 n=(1,p1) value=A"
        await d.press("down", "asterisk", "asterisk", "Y", "escape")
        assert d.app.clipboard == "\n".join(f"Accept p1>a{n} n=(1,p1) value=A" for n in (2, 3))
        await d.press("3", "3", "Y")  # the first 3 answers the open question
        assert d.app.clipboard == "ask p2 Propose value=B"
        await d.press("1", "home", "1", "left", "left", "Y")
        assert "p1.phase = accept" in d.app.clipboard.splitlines()


@on_screen
async def test_a_field_offers_recent_and_previously_typed_values() -> None:
    async with playing() as d:
        await d.press("space", "space", "a", "tab", "tab")
        await d.type("Q")
        await d.press("enter")
        assert d.log()[-1].endswith(" Propose value=Q")
        await d.press("a", "tab", "tab", "pageup")
        assert " Propose value=Q" in d.text().split(":ask")[1]
