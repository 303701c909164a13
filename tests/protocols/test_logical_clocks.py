"""Facts about logical clocks: they agree with what happened before what, whatever happens."""

from __future__ import annotations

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
            run.say(line)
    assert "violated" not in run.verdicts().values()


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
