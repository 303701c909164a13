"""Finds one-line bugs that are unsafe and hard to find: `python -m benchmarks.sift LOG`.

Each candidate gets one of these outcomes, which is appended to LOG. A later call with the same LOG
goes on from there.

raises    a handler raises an exception, or does not return
same      in the recorded runs it does nothing that the correct protocol could not do
easy      the fuzzer finds some failure within a second
open      no campaign has shown it to be unsafe so far; a higher --rounds tries again
kept      a campaign has found a safety violation, and a replay has confirmed it
"""

import argparse
import gc
import json
import re
import signal
from collections import Counter, deque
from collections.abc import Mapping, Sequence
from concurrent.futures.process import BrokenProcessPool
from contextlib import suppress
from math import inf
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from time import process_time
from typing import Any

from benchmarks.candidates import SUBJECTS, generate
from benchmarks.divergence import (
    Point,
    find_differences,
    index_steps,
    install,
    list_safety_properties,
)
from benchmarks.planted import RECORDS, Planted, save_half
from playground.catalog import catalog
from playground.checking.findings.counterexample import replay_actions
from playground.checking.findings.failing_run import FailingRun
from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.campaign import Budget, FuzzProgress, fuzz
from playground.checking.fuzz.finding import ProtocolReduction
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.random_runs.tally import Failure
from playground.core import CannotStep, step
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from tests.mutants import apart

EASY_SECONDS, EASY_SEEDS = 1, (1001, 1002, 1003)
"""A candidate is easy if it fails within a second for most of these seeds."""

ROUND_STEPS = 1_000
"""The unit of a campaign's length. Later rounds and those from the initial state are longer."""

ROUND_SECONDS = 30
"""The processor time after which a round is taken to be endless."""

PER_PROTOCOL = 6
"""The most mutants of one protocol in each half. No two are of the same line."""

KNOWN = {
    "raft_80910bc5",
    "viewstamped_replication_20f40674",
    "viewstamped_replication_5750fe7a",
    "viewstamped_replication_6abbd51b",
    "zab_4934a0d2",
    "zab_6e723350",
    "zab_d2a3a282",
}
"""Other spellings of known bugs, which are left out because the fuzzer is tuned on those."""

Result = dict[str, Any]


def _load(bug: Planted, setup: Mapping[str, Any]) -> Session:
    with TemporaryDirectory() as folder:
        return Session(catalog.load(str(bug.write(Path(folder)))), setup)


class _Failed(Exception):
    """Ends a campaign before it spends time on a counterexample."""


def _fails_within(seconds: float, session: Session, seed: int) -> bool:
    def stop_at_failure(progress: FuzzProgress) -> None:
        if progress.failed:
            raise _Failed

    try:
        budget = Budget(seconds, clock=process_time)
        return bool(fuzz(session, Scope(seed=seed), budget, stop_at_failure).violation)
    except _Failed, FailingRun:
        return True


def _is_easy(session: Session) -> bool:
    fails = (_fails_within(EASY_SECONDS, session, seed) for seed in EASY_SEEDS)
    first = next(fails)
    return first if next(fails) == first else next(fails)


def _skip_shrinking(progress: FuzzProgress) -> None:
    if progress.shrinking is not None:
        raise Stopped


def _resume(bug: Planted, point: Point, random: Random) -> Session:
    """Replay a recorded run on the installed mutant, up to a difference. A scenario may go on."""
    run = point.run
    session, possible = Session(catalog.load(bug.protocol), run.setup), []
    world = session.world
    ends = (point.length, len(run.actions), random.randint(point.length, len(run.actions)))
    for action in run.actions[: random.choice(ends) if run.scenario else point.length]:
        with suppress(CannotStep):
            world = step(world, action)
            possible.append(action)
    replay_actions(session, possible)
    return session


def _find_witness(bug: Planted, points: Sequence[Point], number: int) -> Result | None:
    """Run one short campaign, for safety violations alone, from where the mutant differs."""
    random = Random(f"{bug.name} {number}")
    setups = SUBJECTS[bug.protocol].setups
    plain = [point for point in points if point.run.setup == setups[0]]
    lessons = [point for point in points if point.run.scenario]
    if starts := (plain, lessons, (), plain, points, plain)[number % 6]:
        point = random.choice(starts)
        session, start = _resume(bug, point, random), point.run.scenario or "a random run"
    else:
        session, start = _load(bug, setups[number // 6 % len(setups)]), "the initial state"
    if not bugs(session.state, session.properties):
        scope = Scope(properties=list_safety_properties(session), seed=2000 + number)
        steps = ROUND_STEPS * (2 + number // 6 if starts else 6 + number // 2)
        found = fuzz(session, scope, Budget(inf, steps), _skip_shrinking).violation
        if not (found and found.blame.bug):
            return None
        session = found.session
    return {"setup": session.setup, "start": start, "script": script_lines(session)}


def replay(bug: Planted, setup: Mapping[str, Any], script: Sequence[str]) -> str:
    """Play a script on a mutant's file, and name the safety property that it violates, if any."""
    session = _load(bug, setup)
    for line in script:
        session.execute(line)
    broken = (each.property for each in bugs(session.state, session.properties))
    return next((name for name in broken if name in list_safety_properties(session)), "")


def judge(bug: Planted, done: int, rounds: int) -> Result:
    """Take a candidate from round `done` to `rounds`. This changes the protocol in this process."""
    signal.setitimer(signal.ITIMER_PROF, ROUND_SECONDS)
    try:
        is_method = install(bug)
        points, repeated = find_differences(bug) if is_method else ([], 0)
        if is_method and not points:
            return {"outcome": "same"}
        for number in range(done, rounds):
            signal.setitimer(signal.ITIMER_PROF, ROUND_SECONDS)
            if found := _find_witness(bug, points, number):
                return _confirm(bug, found) | {"rounds": number + 1}
    except CannotStep, FailingRun:
        return {"outcome": "raises"}
    except BadInput as error:  # such as a run that the notation cannot repeat
        return {"outcome": "open", "rounds": rounds, "error": str(error)}
    return {"outcome": "open", "rounds": rounds, "differences": len(points), "repeated": repeated}


def _confirm(bug: Planted, found: Result) -> Result:
    violated = replay(bug, found["setup"], found["script"])
    if not violated:
        raise BadInput("a replay does not confirm the violation")
    # A larger set-up must not make an easy bug count as hard.
    simplest = SUBJECTS[bug.protocol].setups[0]
    setups = [simplest] if found["setup"] == simplest else [simplest, found["setup"]]
    is_easy = any(_is_easy(_load(bug, setup)) for setup in setups)
    return {"outcome": "easy" if is_easy else "kept", "violated": violated} | found


def read_log(log: Path) -> dict[str, Result]:
    lines = log.read_text("utf-8").splitlines() if log.exists() else []
    return {result["name"]: result for result in map(json.loads, lines)}


def sift(candidates: Sequence[Planted], log: Path, rounds: int) -> None:
    results = read_log(log)
    for bug in candidates:
        last = results.get(bug.name, {"outcome": "open", "rounds": 0})
        if last["outcome"] != "open" or last["rounds"] >= rounds:
            continue
        index_steps(bug.protocol)  # before the fork, so that it is done once
        gc.freeze()
        try:
            result = apart(judge, bug, last["rounds"], rounds)
        except BrokenProcessPool:
            result = {"outcome": "raises"}
        with log.open("a", encoding="utf-8") as file:
            print(json.dumps({"name": bug.name} | result), file=file)


def _shorten(bug: Planted, result: Result) -> Planted:
    """Add the witness to a mutant's record, shrunk if the fuzzer could have taken its steps."""
    setup, violated, script = result["setup"], result["violated"], result["script"]
    start = _load(bug, setup)
    played = Session(start.protocol, setup)
    for line in script:
        played.execute(line)
    actions = tuple(
        done.action for _, done in played.history.walk(1, played.state.step) if done.action
    )
    fuzzer = fuzzer_for(start, Scope(properties=(violated,)))
    with suppress(SearchError):
        reduction = ProtocolReduction(start, fuzzer, Failure("safety", violated, actions))
        with suppress(Stopped):
            deque(reduction.shrink(lambda: None))
        shorter = script_lines(reduction.confirm(minimal=False).session)
        script = shorter if replay(bug, setup, shorter) == violated else script
    return bug._replace(
        setup=setup, witness=result["start"], violates=violated, script="; ".join(script)
    )


def record(candidates: Sequence[Planted], results: Mapping[str, Result]) -> None:
    """Replace benchmarks/mutants with the kept candidates, in their seeded order."""
    kept: list[Planted] = []
    for bug in candidates:
        result = results.get(bug.name, {})
        lines = [
            each[:3] for each in kept if (each.protocol, each.half) == (bug.protocol, bug.half)
        ]
        has_room = len(lines) < PER_PROTOCOL and bug[:3] not in lines
        if result.get("outcome") == "kept" and has_room and bug.name not in KNOWN:
            kept.append(_shorten(bug, result))
    for half in RECORDS:
        save_half(half, kept)


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.sift",
        epilog=__doc__,
        formatter_class=argparse.RawTextHelpFormatter,
    )
    parser.add_argument("log", type=Path)
    parser.add_argument("--seed", type=int, default=0, help="for the order of the candidates")
    parser.add_argument("--sample", type=int, help="take only the first so many")
    parser.add_argument("--only", default="", help="a regular expression for their names")
    parser.add_argument("--rounds", type=int, default=4, help="short campaigns for each")
    parser.add_argument("--list", action="store_true", help="print them, and sift none")
    parser.add_argument("--record", action="store_true", help="replace benchmarks/mutants")
    options = parser.parse_args()
    candidates = generate(options.seed)
    chosen = [bug for bug in candidates if re.search(options.only, bug.name)][: options.sample]
    if not options.list:
        sift(chosen, options.log, options.rounds)
    results = read_log(options.log)
    outcomes = [results.get(bug.name, {}).get("outcome", "untried") for bug in chosen]
    for bug, outcome in zip(chosen, outcomes, strict=True) if options.list else ():
        print(f"{bug.name} {outcome} {bug.place}\n  - {bug.right}\n  + {bug.wrong}")
    print(", ".join(f"{count} {outcome}" for outcome, count in Counter(outcomes).most_common()))
    if options.record:
        record(candidates, results)


if __name__ == "__main__":
    main()
