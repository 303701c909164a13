"""Found by `playground search`: p1 voted yes and then aborted unilaterally."""

from playground.testing import check_run, load

RUN = [
    'ask c Begin',
    'deliver Prepare c>p1',
    'fire p1 DecisionTimeout',
    'deliver Inquire p1>c',
    'deliver Decision c>p1 outcome=abort',
]


def test_no_unilateral_abort_survives_this_run() -> None:
    check_run(load('commit/two_phase_commit', __file__), RUN, {'bug': 'hasty_answer', 'participants': 2}, 'no_unilateral_abort')
