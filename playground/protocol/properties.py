"""Safety and liveness properties of a whole system."""

from abc import ABC
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from inspect import cleandoc
from typing import Any, Literal, Protocol, get_args
from warnings import warn

from playground.protocol.accidents.calls import supervise
from playground.protocol.clashes import Clash as Clash
from playground.protocol.clashes import Dispute as Dispute
from playground.protocol.clashes import Unchecked as Unchecked
from playground.protocol.containment import bounded, in_plain_words, location, point_at
from playground.protocol.declared import record_property
from playground.protocol.events import Message, Pid
from playground.protocol.execution import pair_layers, stack
from playground.protocol.labels import describe_distinctly, describe_in_full
from playground.protocol.model import EVERYTHING, TRUST, Assumption
from playground.protocol.non_verdicts import review_result
from playground.protocol.observations import InFlight, Observation, Trace
from playground.protocol.role import Role
from playground.values import Instant

NO_REASON = "its function returned False"
"""The explanation of a false verdict that has neither a Clash nor a docstring."""


class System(Protocol):
    """The read-only view of the system that a property receives."""

    def all[R: Role](self, role: type[R]) -> Sequence[R]:
        """Return all nodes of a role, up or down, in setup order."""

    def up[R: Role](self, role: type[R]) -> Sequence[R]:
        """Return the nodes of a role that are up."""

    def correct[R: Role](self, role: type[R]) -> Sequence[R]:
        """Return the nodes of a role that are not corrupted, whether up or down."""

    def local_time(self, pid: Pid) -> Instant:
        """Return the time on a node's local clock. Requires the timing model "timed"."""

    def seen[F](self, observation: Observation[F]) -> frozenset[tuple[Pid, F]]:
        """Return the facts of an observation, which the property must list in `sees`."""

    def told[F](self, trace: Trace[F]) -> tuple[tuple[Pid, F], ...]:
        """Return the events of a trace in order. The property must list the trace in `sees`."""

    def in_flight[M: Message](self, messages: InFlight[M]) -> Sequence[tuple[Pid, Pid, M]]:
        """Return (sender, receiver, message) for each message in flight. The property must list
        `messages` in `sees`, as in sees=[transfers] for transfers = in_flight(Transfer).
        """


Verdict = bool | Clash
"""The result of a property's check: True, False, or a Clash that explains the violation."""

Check = Callable[[System], Verdict]
Kind = Literal["always", "between", "eventually"]
Excuse = Literal["crash", "permanent crash", "loss", "suspicion", "traitor"]

LOST_GOAL_HINT = (
    "a bug only if this goal must stay true; otherwise declare it with lasting=False, "
    "which gives up that check"
)


@dataclass(frozen=True)
class Property:
    """A named safety or liveness property.

    label    its name in the literature, such as "Leader Completeness"; accepted as the name is
    ids      short codes, such as "PX.S1", that are accepted wherever the name is
    sees     the observations that its check reads
    needs    the assumptions it depends on; a violation while all of them hold is a bug
    lasting  whether a goal must stay true once reached; if not, it may become false again, as
             "every running node has decided" does when a node recovers
    check    takes a System, or for kind "between" the Systems before and after a step
    each     a role whose nodes the property constrains one by one; `check` then takes nodes instead
             of Systems, and only nodes that changed need to be checked
    lemma    it is a step in the proof of the other properties, and no promise to users
    instead  see `assuming_majorities`; None if it holds with any quorums that intersect
    """

    name: str
    kind: Kind
    check: Callable[..., Verdict]
    ids: tuple[str, ...] = ()
    sees: tuple[Observation[Any], ...] = ()
    needs: frozenset[Assumption] = TRUST
    doc: str = ""
    lasting: bool = True
    each: type[Role] | None = None
    excuses: frozenset[Excuse] = frozenset()  # see `unless`
    label: str = ""
    background: bool = False  # see `in_background`
    lemma: bool = False
    instead: tuple[Property, ...] | None = None
    lasts_by_default: bool = False  # it is a goal whose declaration has no `lasting=`

    def __post_init__(self) -> None:
        """Record the declaration, and warn of unknown assumptions, which no action can violate."""
        self._check_arguments()
        record_property(self)
        if self.needs <= EVERYTHING:
            return
        from difflib import get_close_matches  # imported late to keep start-up fast

        for unknown in sorted(self.needs - EVERYTHING):
            similar = get_close_matches(unknown, EVERYTHING, n=1)
            advice = similar[0] if similar else ", ".join(sorted(EVERYTHING))
            # The levels are this method, `__init__`, the decorator, and the protocol's file.
            warn(f"{self.name} needs unknown assumption {unknown!r}; use {advice}", stacklevel=4)

    def _check_arguments(self) -> None:
        """Raise TypeError now, at the declaration, for what would fail in the middle of a run."""
        for each in self.sees:
            if not hasattr(each, "none"):  # an observation's empty value
                raise TypeError(f"sees takes observations, such as outputs(Decided), not {each!r}")
        try:
            isinstance(None, self.each or Role)
        except TypeError:
            raise TypeError(f"each takes a role, as in each=Acceptor, not {self.each!r}") from None

    def known_as(
        self, *ids: str, needs: Iterable[Assumption] | None = None, label: str = ""
    ) -> Property:
        """Return the same property with a protocol's own ids, assumptions or label."""
        needed = self.needs if needs is None else frozenset(needs)
        return replace(self, ids=ids, needs=needed, label=label or self.label)

    def unless(self, *excuses: Excuse) -> Property:
        """Return a copy of this goal that the fuzzer does not check in runs with any of the given
        faults. They replace those of an earlier call.
        """
        if self.kind != "eventually":
            raise TypeError(f"{self.name} is not a goal; for a safety property, use `needs`")
        if not set(excuses) <= set(get_args(Excuse)):
            raise ValueError(f"unless() takes any of: {', '.join(get_args(Excuse))}")
        return replace(self, excuses=frozenset(excuses))

    def as_lemma(self) -> Property:
        """Return a copy of this safety property that is marked as a lemma."""
        if self.kind == "eventually":
            raise TypeError(f"{self.name} is a goal; only a safety property can be a lemma")
        return replace(self, lemma=True)

    def assuming_majorities(self, *instead: Property) -> Property:
        """Return a copy of this property that is promised only while no change is selected, because
        it counts majorities and a change may use other quorums. A change must keep the properties
        `instead`, which are checked only then.
        """
        return replace(self, instead=instead)

    def in_background(self) -> Property:
        """Return a copy of this goal for which `finish` does not wait, such as slow maintenance."""
        if self.kind != "eventually":
            raise TypeError(f"{self.name} is not a goal; only goals are waited for")
        return replace(self, background=True)

    def __call__(self, *systems: System) -> Verdict:
        # `tampered` is not part of System, which users may implement in their tests.
        if not getattr(systems[-1], "tampered", False):
            return self._evaluate(systems)
        try:
            return bounded(lambda: self._evaluate(systems))
        except Exception as error:  # noqa: BLE001 - a forged value may break any check
            return Unchecked(f"cannot be checked after tampering: {in_plain_words(error)}")

    def _evaluate(self, systems: Sequence[System]) -> Verdict:
        if self.each is None:
            return self.run_check(*systems)
        for nodes in _zip_nodes(self.each, systems):
            if not (verdict := self.run_check(*nodes)):
                return verdict
        return True

    def run_check(self, *arguments: Any) -> Verdict:
        """Call `check`. Raises TypeError for a result that is not the verdict it seems to be."""
        # The check is both the owner of the supervised code and the function to call.
        try:
            verdict = supervise(self.check, self.check, *arguments)
        except TypeError as error:
            if not location(error):  # no line has run, since the check has the wrong parameters
                point_at(error, self.check)
            raise
        result: object = verdict  # nothing enforces the check's annotation
        if result is not True and result is not False and not isinstance(result, Clash):
            review_result(self.name, self.check, arguments, result, self.kind == "eventually")
        return verdict

    def why(self, verdict: Verdict) -> str:
        """Explain a false verdict by its Clash, or else by the first line of the docstring. The
        result is a plain string, which unlike a Clash is truthy.

        A docstring says what should hold, so on its own it would state the opposite of the facts.
        """
        if isinstance(verdict, Clash):
            return str(verdict)
        requirement = self.doc.split("\n")[0].removesuffix(".")
        return f'it requires "{requirement}"' if requirement else NO_REASON


class _MakesLayers(ABC):  # noqa: B024 - a virtual base class
    """A virtual base class that matches every role with a `layers()` field."""

    @classmethod
    def __subclasshook__(cls, role: type[Any]) -> bool:
        return bool(getattr(role, "_makers", None))


def _zip_nodes(role: type[Role], systems: Sequence[System]) -> Iterable[tuple[Role, ...]]:
    """Return one tuple per node or layer of `role`, holding its state in each of `systems`."""
    # `System.all` selects nodes by `isinstance`, so this class finds those that can create layers.
    makers: Any = _MakesLayers
    if len(systems) == 1 or not systems[0].all(makers):
        return zip(*(system.all(role) for system in systems), strict=True)
    # A step may create or remove layers, so they are paired by path and not by position.
    nodes = zip(*map(_whole_nodes, systems), strict=True)
    return [pair for both in nodes for pair in pair_layers(*both) if isinstance(pair[1], role)]


def _whole_nodes(system: System) -> Iterator[Role]:
    """Yield the nodes without their layers, which follow each node in `system.all`."""
    parts = system.all(Role)
    at = 0
    while at < len(parts):
        yield parts[at]
        at += sum(1 for _ in stack(parts[at]))  # the node itself and its layers


def _decorator(
    kind: Kind, default: frozenset[Assumption]
) -> Callable[..., Callable[[Callable[..., Verdict]], Property]]:
    """Build the decorator for a kind of property, which by default needs these assumptions."""

    def decorator(
        *ids: str,
        sees: Sequence[Observation[Any]] = (),
        needs: Iterable[Assumption] = default,
        lasting: bool | None = None,
        each: type[Role] | None = None,
        label: str = "",
        lemma: bool = False,
    ) -> Callable[[Callable[..., Verdict]], Property]:
        if not all(isinstance(i, str) for i in ids):
            raise TypeError(f"@{kind} needs parentheses, as in @{kind}()")

        def make(check: Callable[..., Verdict]) -> Property:
            doc = cleandoc(check.__doc__ or "")
            name = check.__name__
            needed = frozenset(needs)
            lasts = lasting is None or lasting
            made = Property(
                name,
                kind,
                check,
                ids,
                tuple(sees),
                needed,
                doc,
                lasts,
                each,
                label=label,
                lasts_by_default=kind == "eventually" and lasting is None,
            )
            return made.as_lemma() if lemma else made

        return make

    return decorator


always = _decorator("always", TRUST)
"""Declare an invariant: a safety property that holds in every reachable state.

Write `@always("PX.S1", sees=[votes])` above `def f(system)`, or `@always(each=Acceptor)` above `def
f(acceptor)` to check each acceptor separately. With `lemma=True` it is a step in the proof, and a
report says if a run violates nothing else.
"""

between = _decorator("between", TRUST)
"""Declare a safety property of every pair of successive states.

Write `@between("PX.S3")` above `def f(before, after)`.
"""

eventually = _decorator("eventually", EVERYTHING)
"""Declare a goal: a liveness property.

Write `@eventually("PX.L1")` above `def f(system)`. Once reached, the goal must stay true unless
`lasting=False`.
"""


def never_changes(
    role: type[Role], field: str, *ids: str, unset: Any = None, label: str = ""
) -> Property:
    """Return the property that a field never changes once set, even across a crash."""
    words = field.replace("_", " ")

    def check(old: Role, new: Role) -> Verdict:
        was = getattr(old, field)
        now = getattr(new, field)
        if was != unset and was != now:
            before, after = describe_distinctly([was, now])
            return Clash(f"{old.pid}'s {words} changed from {before} to {after}")
        return True

    doc = f"Each {role.__name__}'s {words} never changes once it is set."
    label = label or f"Write-once {words}"
    return Property(
        f"{field}_never_changes", "between", check, ids, doc=doc, each=role, label=label
    )


def monotone(role: type[Role], field: str, *ids: str, label: str = "") -> Property:
    """Return the property that a field never decreases, even across a crash."""
    words = field.replace("_", " ")

    def check(old: Role, new: Role) -> Verdict:
        was = getattr(old, field)
        now = getattr(new, field)
        if now >= was:
            return True
        before, after = describe_distinctly([was, now])
        return Clash(f"{old.pid}'s {words} fell from {before} to {after}")

    doc = f"Each {role.__name__}'s {words} never decreases."
    label = label or f"Monotonic {words}"
    return Property(f"{field}_monotone", "between", check, ids, doc=doc, each=role, label=label)


def at_most_one(verb: str, facts: Iterable[tuple[Pid, Any]]) -> Verdict:
    """Check that all (pid, value) facts have the same value.

    Otherwise `at_most_one("decided", ...)` returns a Clash such as "p1 decided A, p2 decided B".
    """
    pairs = list(facts)
    if len({value for _, value in pairs}) <= 1:
        return True
    first: dict[Any, Pid] = {}
    for pid, value in sorted(pairs, key=repr):
        first.setdefault(value, pid)
    labels = zip(first.values(), describe_distinctly(first), strict=True)
    return Clash(", ".join(f"{pid} {verb} {label}" for pid, label in labels))


def at_most_one_per(thing: str, verb: str, facts: Iterable[tuple[Any, Pid, Any]]) -> Verdict:
    """Check that (key, pid, value) facts with the same key have the same value.

    For example, `at_most_one_per("slot", "commits", ...)` takes (slot, pid, command) triples.
    """
    by_key: dict[Any, list[tuple[Pid, Any]]] = {}
    for key, pid, value in facts:
        by_key.setdefault(key, []).append((pid, value))
    clashes = []
    for key, pairs in by_key.items():
        verdict = at_most_one(verb, pairs)
        if not verdict:
            clashes.append(f"{thing} {describe_in_full(key)}: {verdict}")
    return Clash(min(clashes)) if clashes else True
