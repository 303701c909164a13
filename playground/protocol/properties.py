"""Properties of a whole system: what must always, or eventually, be true of it."""

from __future__ import annotations

from abc import ABC
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from inspect import cleandoc
from typing import Any, Literal, Protocol, TypeVar, get_args
from warnings import warn

from playground.protocol.containment import bounded, in_plain_words
from playground.protocol.events import Pid
from playground.protocol.model import EVERYTHING, TRUST, Assumption
from playground.protocol.observations import F, InFlight, M, Observation, Trace
from playground.protocol.roles import Role, compared, stack
from playground.values import Instant, text

R = TypeVar("R", bound=Role)


class System(Protocol):
    """What a property may look at."""

    def all(self, role: type[R]) -> Sequence[R]:
        """The nodes of a role, in the order of setup, up or down."""

    def up(self, role: type[R]) -> Sequence[R]:
        """Those that are up."""

    def correct(self, role: type[R]) -> Sequence[R]:
        """Those that nobody has corrupted, up or down."""

    def local_time(self, pid: Pid) -> Instant:
        """What the clock of a node shows.  Only where timing is "timed" there are clocks."""

    def seen(self, observation: Observation[F]) -> frozenset[tuple[Pid, F]]:
        """The facts that an observer has gathered.  The property must name it in `sees`."""

    def told(self, trace: Trace[F]) -> tuple[tuple[Pid, F], ...]:
        """What was asked and told, in order.  The property must name the trace in `sees`."""

    def in_flight(self, messages: InFlight[M]) -> Sequence[tuple[Pid, Pid, M]]:
        """Sender, receiver and message, for each copy that is on its way.  The property must name
        `messages` in `sees`, as in sees=[transfers] for transfers = in_flight(Transfer)."""


class Clash(str):
    """A false verdict that says which facts clash."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return False


Verdict = bool | Clash
Check = Callable[[System], Verdict]
Kind = Literal["always", "between", "eventually"]
Excuse = Literal["crash", "permanent crash", "loss", "suspicion", "traitor"]


@dataclass(frozen=True)
class Property:
    """A named property.

    label    its name in the literature, such as "Leader Completeness"; for display only
    ids      short codes, such as "PX.S1", that are accepted wherever the name is
    sees     the observations that its check reads
    needs    the assumptions it depends on: broken without leaving any of them, it is a bug
    lasting  of a goal: once reached it must stay so; else it may open again, as "everybody who is
             up has decided" does when one more comes up
    check    takes a System; for kind "between" the System before and the one after a step
    each     if given, the property speaks of every node of this role on its own, and its check
             takes nodes instead of Systems: whoever watches a run need not look at all of them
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

    def __post_init__(self) -> None:
        """Warns of what is no assumption: nobody can leave it, so the property does not need it."""
        if self.needs <= EVERYTHING:
            return
        from difflib import get_close_matches  # where nothing is wrong nobody waits for it

        for strange in sorted(self.needs - EVERYTHING):
            near = get_close_matches(strange, EVERYTHING, 1) or [", ".join(sorted(EVERYTHING))]
            warn(f"{self.name} needs {strange!r}, and there is only {near[0]}", stacklevel=4)

    def known_as(
        self, *ids: str, needs: Iterable[Assumption] | None = None, label: str = ""
    ) -> Property:
        """Return the same property with a protocol's own ids, assumptions or label."""
        needed = self.needs if needs is None else frozenset(needs)
        return replace(self, ids=ids, needs=needed, label=label or self.label)

    def unless(self, *excuses: Excuse) -> Property:
        """Return the same goal, which the fuzzer does not expect after any of these faults."""
        if self.kind != "eventually":
            raise TypeError(f"{self.name} is not a goal; a safety property names what it `needs`")
        if not set(excuses) <= set(get_args(Excuse)):
            raise ValueError(f"unless takes some of: {', '.join(get_args(Excuse))}")
        return replace(self, excuses=frozenset(excuses))

    def __call__(self, *systems: System) -> Verdict:
        # `tampered` is no part of System, which users may implement in their tests.
        if not getattr(systems[-1], "tampered", False):
            return self._evaluate(systems)
        try:
            return bounded(lambda: self._evaluate(systems))
        except Exception as error:  # noqa: BLE001 - a forged value may break any check
            return Clash(f"tampering left a state that it cannot check: {in_plain_words(error)}")

    def _evaluate(self, systems: Sequence[System]) -> Verdict:
        if self.each is None:
            return _said(self.check(*systems))
        for nodes in _each(self.each, systems):
            if not (verdict := _said(self.check(*nodes))):
                return verdict
        return True

    def why(self, verdict: Verdict) -> str:
        """What is wrong when the verdict is false: the facts that clash, or what should be true.
        It is a plain text, which is not false as a clash is."""
        if isinstance(verdict, Clash):
            return str(verdict)
        return self.doc.split("\n")[0].removesuffix(".") or self.name


class _MakesLayers(ABC):  # noqa: B024 - a virtual base class
    """The roles that create layers during a run."""

    @classmethod
    def __subclasshook__(cls, role: type[Any]) -> bool:
        return bool(getattr(role, "_makers", None))


def _each(role: type[Role], systems: Sequence[System]) -> Iterable[tuple[Role, ...]]:
    """Return the nodes and layers of a role, each as it is in every one of the systems."""
    makers: Any = _MakesLayers
    if len(systems) == 1 or not systems[0].all(makers):
        return zip(*(system.all(role) for system in systems), strict=True)
    # A step may create or remove layers, so they are paired by path and not by position.
    nodes = zip(*map(_whole_nodes, systems), strict=True)
    return [pair for both in nodes for pair in compared(*both) if isinstance(pair[1], role)]


def _whole_nodes(system: System) -> Iterator[Role]:
    parts, at = system.all(Role), 0
    while at < len(parts):
        yield parts[at]
        at += sum(1 for _ in stack(parts[at]))


def _said(verdict: Verdict | None) -> Verdict:
    """Raises TypeError for a check that forgets to return."""
    if verdict is None:
        raise TypeError("it returned None, and neither True, nor False, nor a Clash")
    return verdict


def _decorator(
    kind: Kind, default: frozenset[Assumption]
) -> Callable[..., Callable[[Callable[..., Verdict]], Property]]:
    def decorator(
        *ids: str,
        sees: Sequence[Observation[Any]] = (),
        needs: Iterable[Assumption] = default,
        lasting: bool = True,
        each: type[Role] | None = None,
        label: str = "",
    ) -> Callable[[Callable[..., Verdict]], Property]:
        if not all(isinstance(i, str) for i in ids):
            raise TypeError(f"@{kind} needs parentheses, as in @{kind}()")

        def make(check: Callable[..., Verdict]) -> Property:
            doc = cleandoc(check.__doc__ or "")
            name, needed = check.__name__, frozenset(needs)
            return Property(
                name, kind, check, ids, tuple(sees), needed, doc, lasting, each, label=label
            )

        return make

    return decorator


always = _decorator("always", TRUST)
"""`@always("PX.S1", sees=[votes])`: a safety property, true in every reachable state.
`@always(each=Acceptor)` over `def f(acceptor)` is one of every acceptor on its own."""

between = _decorator("between", TRUST)
"""`@between("PX.S3")` over `def f(before, after)`: true of every two successive states."""

eventually = _decorator("eventually", EVERYTHING)
"""`@eventually("PX.L1")`: a goal.  Once reached it must stay so, unless `lasting=False`."""


def never_changes(
    role: type[Role], field: str, *ids: str, unset: Any = None, label: str = ""
) -> Property:
    """Once it is set, the field keeps its value, also across a crash and a recovery."""

    def check(old: Role, new: Role) -> Verdict:
        was, now = getattr(old, field), getattr(new, field)
        if was != unset and was != now:
            return Clash(f"{old.pid}.{field} was {was} and is {now}")
        return True

    doc = f"{role.__name__}.{field} never changes once it is set."
    return Property(
        f"{field}_never_changes", "between", check, ids, doc=doc, each=role, label=label
    )


def monotone(role: type[Role], field: str, *ids: str, label: str = "") -> Property:
    """The field never decreases, also across a crash and a recovery."""

    def check(old: Role, new: Role) -> Verdict:
        was, now = getattr(old, field), getattr(new, field)
        return now >= was or Clash(f"{old.pid}.{field} fell from {was} to {now}")

    doc = f"{role.__name__}.{field} never decreases."
    return Property(f"{field}_monotone", "between", check, ids, doc=doc, each=role, label=label)


def at_most_one(verb: str, facts: Iterable[tuple[Pid, Any]]) -> Verdict:
    """No two facts differ: `at_most_one("decided", ...)` else tells who clashes with whom."""
    told = list(facts)
    if len({value for _, value in told}) <= 1:
        return True
    first: dict[Any, Pid] = {}
    for pid, value in sorted(told, key=repr):
        first.setdefault(value, pid)
    return Clash(", ".join(f"{pid} {verb} {text(value)}" for value, pid in first.items()))


def at_most_one_per(thing: str, verb: str, facts: Iterable[tuple[Any, Pid, Any]]) -> Verdict:
    """No two facts about the same thing differ: `at_most_one_per("slot", "commits", ...)` takes
    slots, each with a node and with what that node commits there."""
    about: dict[Any, list[tuple[Pid, Any]]] = {}
    for one, pid, value in facts:
        about.setdefault(one, []).append((pid, value))
    verdicts = [(one, at_most_one(verb, told)) for one, told in about.items()]
    clashes = [f"{thing} {text(one)}: {verdict}" for one, verdict in verdicts if not verdict]
    return Clash(min(clashes)) if clashes else True
