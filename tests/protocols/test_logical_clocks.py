"""Facts about logical clocks: they agree with what happened before what, whatever happens."""

from contextlib import suppress

from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol import upon
from playground.text.errors import BadInput
from protocols.coordination.logical_clocks import Event, News, Process, Tell
from tests.helpers import played
from tests.protocols.planting import notice

CLOCKS = "coordination/logical_clocks"
ASKS = [f"ask p{n} {what}" for n in (1, 2, 3) for what in ("Act", f"Tell to=p{n % 3 + 1}")]


@settings(max_examples=15, deadline=None)
@given(st.lists(st.sampled_from([*ASKS, "deliver *", "crash p2", "recover p2"]), max_size=25))
def test_times_and_vectors_agree_with_happened_before(lines: list[str]) -> None:
    run = played(CLOCKS)
    for line in lines:
        with suppress(BadInput):  # what can't be done at that moment
            run.execute(line)
    assert "violated" not in run.verdicts().values()


def test_a_timestamp_that_is_reused_after_a_lost_disk_violates_both_conditions() -> None:
    run = played(CLOCKS, "ask p1 Act", "crash p1", "recover p1 amnesia", "ask p1 Act")
    assert run.verdicts()["times_grow"] == "violated"
    assert run.verdicts()["vectors_tell"] == "violated"
    assert run.outside() == ["amnesia of p1"]


def test_a_lamport_clock_that_catches_up_after_a_lost_disk_keeps_the_clock_condition() -> None:
    run = played(CLOCKS, "ask p1 Act", "crash p1", "recover p1 amnesia")
    run.execute("ask p2 Tell to=p1")
    run.execute("deliver News p2>p1")
    assert run.verdicts()["times_grow"] == "holds"


# ---- planted mistakes


class IgnoresMessages(Process):
    @upon(News)
    def hear(self, src, event):
        self.happen()


class StampsBeforeTicking(Process):
    @upon(Tell)
    def tell(self, to):
        number = self.vector.get(self.pid, 0)
        stale = Event(self.pid, number, self.time, self.vector, None, self.known)
        self.happen()
        self.send(News(stale), to=to)


def test_a_process_that_also_records_its_past_wrongly_is_noticed() -> None:
    for wrong in (IgnoresMessages, StampsBeforeTicking):
        broken = notice(CLOCKS, wrong, "ask p1 Act; ask p1 Tell to=p2; finish")
        assert broken >= {"times_grow", "vectors_tell"}
