"""playground why"""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

from playground.cli import names
from playground.cli.options import JSON, Seed, UntilOption, argument, option
from playground.cli.out import print_json, print_text
from playground.cli.play import open_playback
from playground.text.english import join_words

if TYPE_CHECKING:
    from playground.session.session import Session


def command(
    scenario: Annotated[
        str, argument("SCENARIO", "A name or a file (.toml).", names.complete_scenario)
    ],
    until: UntilOption = None,
    prop: Annotated[
        str | None, option("--property NAME", "Explain this one, not the main failure.")
    ] = None,
    seed: Seed = None,
    as_json: JSON = False,
) -> None:
    """Explain why a scenario violates a property or blocks a goal.

    Names the facts that clash, the faults that the schedule needs and, for a known bug, the event
    at which the correct code behaves differently. If nothing fails, says what became of each fault.
    Events are numbered as in playground play.
    """
    from playground.cli.why_text import print_explanation, print_rows
    from playground.session.verdicts import run_to_end
    from playground.session.waiting import list_unanswered
    from playground.why import describe_no_failure, explain, explain_survival

    playback = open_playback(scenario, seed)
    playback.numbering.check(until, scenario)
    for _ in playback.play(until):
        pass
    session = playback.session
    if as_json and not prop:
        prop = _name_first_violation(session)
    found = explain(session, prop)
    survival = None if found or prop else run_to_end(explain_survival(session))
    if as_json:
        why = found.to_json() if found else None
        unanswered = [each._asdict() for each in list_unanswered(session.state)]
        fates = survival.list_fates_as_json() if survival else []
        report = {"scenario": scenario, "why": why, "unanswered": unanswered, "fates": fates}
        print_json(report | session.mask.report())
    elif found is None:
        if survival and survival.rows:
            print_rows(survival.rows)
        else:
            print_text(describe_no_failure(session, prop))
    else:
        print_explanation(found)
        if found.others and not prop:
            print_text(f"Also failed: {join_words(found.others)}; choose with --property.", "dim")


def _name_first_violation(session: Session) -> str | None:
    """Return the violation that JSON explains by default, on which scripts rely. A user's change of
    the protocol need not keep its lemmas, so those then come last.
    """
    lemmas = {p.name for p in session.properties if p.lemma and session.changes}
    names = (broken.property for broken in session.state.broken)
    return min(names, key=lambda name: name in lemmas, default=None)
