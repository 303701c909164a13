"""The traitor console needs few keys to equivocate."""

import pytest

from tests.tui.driver import on_screen, playing

MOST = 6
"""The most key presses for an equivocation, counted from opening the protocol."""


@pytest.mark.parametrize(
    ("protocol", "keys"),
    [
        ("synchronous/om", ("C", "right", "enter")),
        ("synchronous/sm", ("C", "right", "enter")),
        ("synchronous/bg_from_c", ("C", "right", "enter")),
        ("byzantine/bracha_broadcast", ("C", "right", "enter")),
        ("byzantine/hotstuff_chained", ("enter", "C", "right", "enter")),
        ("byzantine/pbft", ("enter", "C", "right", "enter")),
    ],
)
@on_screen
async def test_equivocating_takes_few_keys(protocol: str, keys: tuple[str, ...]) -> None:
    assert len(keys) <= MOST
    async with playing(protocol) as d:
        await d.press(*keys)
        [traitor] = d.session.world.corrupt
        sent = [f.envelope for f in d.session.state.in_flight() if f.envelope.src == traitor]
        sent = [e for e in sent if type(e.message) is type(sent[0].message)]
        assert len({e.message for e in sent}) == 2 < 1 + len({e.dst for e in sent})
        assert d.session.outside() == []
        await d.press("U")  # it is all one command
        assert not d.session.world.corrupt
