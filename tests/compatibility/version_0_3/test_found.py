"""Found by `playground search`: p1 voted yes and then aborted unilaterally."""

from playground.testing import load, replay

RUN = [
    'ask c Begin',
    'deliver Prepare c>p1',
    'fire p1 DecisionTimeout',
    'deliver Inquire p1>c',
    'deliver Decision c>p1',
]


def test_no_unilateral_abort_survives_this_run() -> None:
    run = replay(load('commit/two_phase_commit', __file__), RUN, {'bug': 'hasty_answer', 'participants': 2}, adapt=True)
    assert 'no_unilateral_abort' in run.verdicts and 'no_unilateral_abort' not in run.bugs
