"""Carries out the claims that the correct code, or state that survives, avoids a failure."""

import inspect
import re
import warnings
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from playground.core import Crash, Heal, Recover, World
from playground.core.step import perform
from playground.protocol import Map, Role
from playground.protocol.events import Emit
from playground.protocol.execution import reset_all, with_fields, with_strategy
from playground.session.session import Session
from playground.values import naturally, replace
from tests.why.checker import Checker, Claim, assign_fields, read_fields
from tests.why.fresh_run import ADDED, Event, Hook, Run
from tests.why.reenactment import Reenactment


class RemedyChecker(Checker):
    def known_bug(self) -> Iterator[Claim]:
        if not (bug := self.found.bug):
            return
        if not bug.steps:
            run = Reenactment(self.script, self._start_correctly()).play()
            is_true = bool(run.error) if bug.error else self.fails(run)
            yield Claim("correct code fails too", is_true)
            return
        for steps in [[step] for step in bug.steps] if bug.needs == "any" else [bug.steps]:
            yield Claim("decisive step", self.avoids(self._correct(steps)), steps)
        for step in bug.steps if bug.needs == "all" else ():
            rest = [other for other in bug.steps if other != step]
            yield Claim("all are decisive", not self.avoids(self._correct(rest)), step)
        yield from self._check_differences(bug)
        for version in filter(None, bug.rule[:2] if bug.rule else ()):
            yield Claim("source", self._is_quoted(version), version)

    def _start_correctly(self) -> Run:
        return Run(self.session, {k: v for k, v in self.session.setup.items() if k != "bug"})

    @property
    def _wrong(self) -> type[Role]:
        return self.session.protocol.bugs[self.found.bug.bug].role

    def _make_corrector(self, lasts: bool, right: type[Role] | None = None) -> Hook:
        wrong, right = self._wrong, right or self._wrong.__mro__[1]

        def step_correctly(session: Session, action: Any) -> Any:
            _recast(session, wrong, right)
            try:
                return session.history.do(action)
            finally:
                if not lasts:
                    _recast(session, right, wrong)

        return step_correctly

    def _correct(self, steps: Any) -> Run:
        """Reenact the run with the correct code in these steps, or from the one step on."""
        wrong, right = self._wrong, self._wrong.__mro__[1]
        lasts = self.found.bug.needs == "later"
        run = self._start_correctly() if 0 in steps else Run(self.session)
        if 0 in steps and not lasts:
            _recast(run.session, right, wrong)
            run.begin(run.session.state)
        hooks = {self._find_effective(step): self._make_corrector(lasts) for step in steps}
        Reenactment(self.script, run, hooks=hooks).play()
        if max(steps) > self.found.step:
            _recast(run.session, wrong, right)
        return run

    def _find_effective(self, step: int) -> int:
        """Return the step in which a crash takes effect, or else the given step."""
        action = self.events[step].action if step in self.events else None
        if not isinstance(action, Crash):
            return step
        later = self.script.events[self.script.events.index(self.events[step]) :]
        return next((e.step for e in later if action.pid in e.after.world.down), step)

    def _check_differences(self, bug: Any) -> Iterator[Claim]:
        """Compare the two results of the first decisive step with what that step really does."""
        if not bug.results or not 0 < bug.steps[0] <= self.found.step:
            return
        step = self._find_effective(bug.steps[0])
        run = Reenactment(self.script, hooks={step: self._make_corrector(lasts=False)}).play()
        wrong, [right] = self.events[step], [e for e in run.events if e.step == step]
        for stated, event in zip(bug.results, (wrong, right), strict=True):
            yield Claim("result", _summarize(stated) == _summarize(event.result), step)
        if bug.rule and (mended := self._mend_rule(bug.rule)):
            run = Reenactment(self.script, hooks={step: self._make_corrector(False, mended)}).play()
            results = [_summarize(event.result) for event in run.events if event.step == step]
            yield Claim("rule", results != [_summarize(wrong.result)], bug.rule.wrong.name)
        line = next((line for line in self.found.lines if "with the bug, " in line), "")
        stated = r"(?:bug,|;) (\w+)'s ([\w ]+?)(?: \([^)]*\))? (?:is|differs)\b"
        for pid, words in re.findall(stated, line):
            actual, correct = (read_fields(event.after.world, pid) for event in (wrong, right))
            changed = (name for name in actual if actual[name] != correct.get(name))
            names = {name.rpartition(".")[2].replace("_", " ").strip() for name in changed}
            yield Claim("difference", words in names, line)
        for pid, verb in re.findall(r"(?:bug,|;) (\w+) (sends|does not send) ", line):
            sent = [Counter(event.result.step.sent) for event in (wrong, right)]
            only = sent[0] - sent[1] if verb == "sends" else sent[1] - sent[0]
            yield Claim("difference", any(envelope.src == pid for envelope in only), line)

    def _mend_rule(self, rule: Any) -> type[Role] | None:
        """Return the bug with only the named method corrected, if the correct role has one."""
        name = rule.wrong.name.partition(".")[2]
        correct = inspect.getattr_static(self._wrong.__mro__[1], name, None)
        if rule.is_field or correct is None:
            return None
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # that the override is not marked as one
            return type(self._wrong.__name__, (self._wrong,), {name: correct})

    def _is_quoted(self, version: Any) -> bool:
        file, _, line = version.place.partition(":")
        classes = [c for c in self._wrong.__mro__ if c.__name__ == version.name.partition(".")[0]]
        paths = (Path(inspect.getfile(c)) for c in classes)
        path = next(path for path in paths if path.name == file)
        source = [each.strip() for each in path.read_text().splitlines()[int(line) - 1 :]]
        is_there = version.name.partition(".")[2] in source[0]
        return is_there and all(each.strip() in (*source, "pass") for each in version.lines)

    def lost_state(self) -> Iterator[Claim]:
        for lost in self.found.lost:
            step, fields = self._find_effective(lost.step), dict(lost.fields)
            event = self.events[step]
            left = read_fields(_erase(event, lost.pid), lost.pid)
            yield Claim("state is lost", all(left.get(n) != v for n, v in fields.items()), lost)
            had = read_fields(_remember(event, lost.pid), lost.pid)
            yield Claim("lost value", all(had[n] == v for n, v in fields.items()), lost)
            for names in [fields] if lost.together else [[name] for name in fields]:
                hook = _keep_fields(lost.pid, {name: fields[name] for name in names})
                run = Reenactment(self.script, hooks={step: hook}).play()
                if lost.repaired:
                    _end_faults(run)
                yield Claim("state must survive", self.avoids(run), lost)


def _end_faults(run: Run) -> None:
    if run.session.world.cuts:
        run.take(ADDED, Heal())
    for pid in naturally(run.session.world.down):
        run.take(ADDED, Recover(pid))


def _summarize(result: Any) -> Any:
    """Return what a step has sent and output, and the timers and fields after it."""
    world = result.state.world
    outputs = [e for h in result.step.node_steps for e in h.effects if isinstance(e, Emit)]
    fields = [read_fields(world, pid) for pid in world.nodes]
    return result.step.sent, outputs, world.timers, world.time, fields


def _set_world(session: Session, **changes: Any) -> None:
    session.history.state = replace(session.state, world=replace(session.world, **changes))


def _recast(session: Session, old: type[Role], new: type[Role]) -> None:
    """Let all nodes and layers of one class run the code of another."""

    def recast(value: Any) -> Any:
        if isinstance(value, Map) and any(isinstance(part, Role) for part in value.values()):
            return Map((key, recast(part)) for key, part in value.items())
        if not isinstance(value, Role):
            return value
        value = with_fields(value, {name: recast(part) for name, part in vars(value).items()})
        return with_strategy(value, new) if type(value) is old else value

    _set_world(session, nodes=recast(session.world.nodes))


def _erase(event: Event, pid: str) -> World:
    """Return the world just after a node has lost its memory or its disk."""
    if not isinstance(event.action, Recover):
        return event.after.world
    world = event.before.world
    return replace(world, nodes=world.nodes | {pid: reset_all(world.nodes[pid])})


def _remember(event: Event, pid: str) -> World:
    """Return the world just before that. A step that a crash cuts short counts as finished."""
    world = event.before.world
    if pid not in world.crash_points or isinstance(event.action, Crash | Recover):
        return world
    return perform(replace(world, crash_points=Map()), event.result.action).world


def _keep_fields(pid: str, values: dict[str, Any]) -> Hook:
    def restore(session: Session, node: Role) -> None:
        _set_world(session, nodes=session.world.nodes | {pid: assign_fields(node, values)})

    def take(session: Session, action: Any) -> Any:
        if isinstance(action, Recover):
            restore(session, reset_all(session.world.nodes[pid]))
            return session.history.do(Recover(pid))
        result = session.history.do(action)
        restore(session, session.world.nodes[pid])
        return result

    return take
