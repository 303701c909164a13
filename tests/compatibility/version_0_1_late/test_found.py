"""Found by `playground search`: a1 decided A, which is not chosen."""

from playground.testing import load, replay

RUN = [
    'ask p1 Propose value=A',
    'deliver Prepare p1>a1',
    'deliver Promise a1>p1',
    'deliver Prepare p1>a2',
    'deliver Promise a2>p1',
    'deliver Accept p1>a1',
]


def test_only_chosen_survives_this_run() -> None:
    run = replay(load('consensus/paxos', __file__), RUN, {'bug': 'decide_on_accept'})
    assert run.refused or 'only_chosen' not in run.bugs  # a run that is refused is no longer possible
