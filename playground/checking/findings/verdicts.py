"""Chooses the verdict on the finding of a search or the fuzzer, for reports and the library."""

from contextlib import suppress
from typing import Literal

from playground.checking.findings.missing_inputs import name_missing_input
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.result import LOST_GOAL_VERDICT, Ending, Result, Violation
from playground.checking.model_checker.scope import list_scope
from playground.checking.model_checker.timekeeping import run_until_deadline
from playground.core import Ask
from playground.core.repairs import Release
from playground.notation.property_names import distinct_label, name_in_sentence
from playground.protocol import Clash, Property
from playground.session.blame import Blame
from playground.session.outlook import Stall, compute_outlook_from
from playground.session.session import Session
from playground.session.state import BrokenProperty
from playground.text.english import capitalise, format_count, join_words
from playground.text.verdict import STUCK, Verdict
from playground.views.progress import list_rows
from playground.why.analysis import settle_blames

Answer = Literal["possible", "impossible", "unknown"]

DEAD_END = Verdict("blocked", detail="it is unreachable from here")

MISSED_UNTIL_HORIZON = "a run misses a goal for as long as it was followed, perhaps for ever"


def judge_violation(broken: Violation, end: Session | None) -> Verdict:
    """Return the verdict on a search's counterexample. `end` is a session that has played it."""
    p = broken.property
    if p.kind != "eventually" or broken.verdict == LOST_GOAL_VERDICT:
        return Verdict("violated", detail=broken.why())
    if end is not None:
        with suppress(Stopped):
            shown = _judge_cycle(broken, tries_repairs=True) if broken.cycle else DEAD_END
            release = broken.ruling.release if broken.ruling else None
            return add_clash(name_cause(shown, p, end, release), p(broken.world))
    shown = _judge_cycle(broken, tries_repairs=False) if broken.cycle else DEAD_END
    asks = [action for action in broken.trace if isinstance(action, Ask)]
    if end is None and (missing := name_missing_input(broken.world, p, asks)):
        shown = shown._replace(detail=f"{shown.detail}, but the input {missing} leads to it")
    return add_clash(shown, p(broken.world))


def _judge_cycle(broken: Violation, tries_repairs: bool) -> Verdict:
    events = format_count(broken.cycle, "event returns", "events return")
    detail = f"the last {events} to the same state"
    if broken.raises_ballots:
        detail += ", apart from higher ballot numbers"
    # Only a session can try whether the repair of a fault ends the cycle.
    may_need_repair = not tries_repairs and (broken.world.down or broken.world.cuts)
    return Verdict("blocked" if may_need_repair else "livelock", detail=detail)


def name_cause(
    shown: Verdict, goal: Property, end: Session, release: Release | None = None
) -> Verdict:
    """Give a missed goal the word and the cause that `play` and `why` give it after the same run.

    They try one fair order of events, which may reach the goal from a cycle, or be too long to
    decide. Then what the search or the fuzzer has `shown` stands. So does a `release` that it has
    found, if no allowed repair helps in that order. Raises Stopped at the deadline.
    """
    # A session judges no goal before its first event, but a dead end may begin there.
    foreseeing = (
        end.compute_outlook() if end.state.step else compute_outlook_from(end.state, end.properties)
    )
    outlook = run_until_deadline(foreseeing)
    stall = outlook.stalls.get(goal.name)
    if release and stall and not (stall.until and stall.until.is_allowed):
        outlook = outlook._replace(stalls={goal.name: Stall("blocked", until=release)})
    rows = list_rows(end, end.state, outlook)
    played = next((row.verdict for row in rows if row.name == goal.name), None)
    if played is None or played.word not in STUCK:
        return shown
    # After "blocked until c recovers", "it is unreachable" would read as a contradiction.
    is_explained = played.word == "blocked" and played.scope
    return Verdict(played.word, scope=played.scope, detail="" if is_explained else shown.detail)


def settle_blame(end: Session, broken: BrokenProperty) -> Blame:
    """Return the blame that `why` gives a violation, which may not need all faults of its run."""
    first = end.history.at(0)
    has_lost_past = first.has_faults and first.outside  # as the screen's searches have
    if not has_lost_past:
        with suppress(Stopped):
            run_until_deadline(settle_blames(end))
    return end.find_blame(broken)


def add_clash(verdict: Verdict, answer: object) -> Verdict:
    """Add a goal's own explanation to the detail, if its `answer` is one."""
    if not isinstance(answer, Clash):
        return verdict
    return verdict._replace(detail="; ".join(filter(None, [verdict.detail, str(answer)])))


def format_failure(verdict: Verdict, p: Property, *, name_first: bool) -> str:
    """Return the first line of a counterexample's report.

    The command line and the library have the name first, as in "leaders_have_it_all is violated
    (Leader Completeness)", because users' scripts match "NAME is violated".
    """
    name = p.name if name_first else f"the {name_in_sentence(p)}"
    if verdict.word == "unknown":
        return verdict._replace(scope=f"whether {name} is ever reached").format_sentence()
    named = verdict._replace(subjects=(name if name_first else capitalise(name),))
    return named.format_counterexample(distinct_label(p.name, p.label) if name_first else "")


def format_bounds(result: Result) -> str:
    """Put a clean search's bounds into words, as in "with one proposal and no crashes"."""
    phrases = list_scope(result.untried)
    return f"with {join_words(phrases)}" if phrases else "within these bounds"


def judge_clean_search(result: Result, bounds: str, stop: str) -> Verdict:
    """Return the verdict on an exhaustive search without a violation.

    `bounds` and `stop` say how far it was to go, and what stopped it if it is incomplete.
    """
    if result.stopped == "horizon":
        return Verdict("unknown", detail=MISSED_UNTIL_HORIZON)
    if result.cut:
        return Verdict("not found", scope="in a search that was cut short", detail=stop)
    if not result.complete:
        return Verdict("not found", scope="in an incomplete search", detail=stop)
    scope = "under an assumption" if result.assumed else ""
    return Verdict("complete", scope=scope, detail=f"no violation {bounds}")


def name_ending(verdict: Verdict) -> Ending:
    """Return the name of a verdict without a violation in JSON and in the library."""
    if verdict.word == "not found":
        return "bounded"
    return "complete" if verdict.word == "complete" else "unknown"


def answer_path(result: Result) -> Answer:
    """Read the result of a search for a path, which violates that its target is never reached."""
    if result.violation:
        return "possible"
    return "impossible" if result.complete else "unknown"


def judge_path(
    answer: Answer, target: str, start: Session, bounds: str = "", assumption: str = ""
) -> Verdict:
    """Return the verdict on whether a run from a session's state reaches a condition or a goal.

    bounds      those that the user did not choose: what the run needs, or how far they were raised
    assumption  what the protocol has filled in, if the answer is different without it
    """
    assumptions = [assumption] if assumption else []
    match answer:
        case "possible":
            scope = f"with {bounds}" if bounds else ""
        case "impossible":
            scope = f"within bounds ({bounds})" if bounds else "within bounds"
            assumptions += ["there are no old messages"] if start.given else []
        case "unknown" if assumption:
            return Verdict(answer, (target,), detail=f"it depends on whether {assumption}")
        case "unknown":
            return Verdict(answer, detail=f"no run to {target} was found")
    proviso = f"if {join_words(assumptions)}" if assumptions else ""
    return Verdict(answer, (target,), ", ".join(filter(None, [scope, proviso])))


def name_changes(session: Session) -> str:
    names = [change.name for change in session.changes]
    return f"the {'change' if len(names) == 1 else 'changes'} {join_words(names)}"


def doubt_change(session: Session, reason: str) -> Verdict:
    """Return the verdict that the runs leave it open whether a session's changes are safe."""
    verb = "is" if len(session.changes) == 1 else "are"
    return Verdict("unknown", scope=f"whether {name_changes(session)} {verb} safe", detail=reason)
