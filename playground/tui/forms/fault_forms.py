"""Forms for crashes, timers, partitions, clocks, random steps and moving through the history."""

import re
from functools import partial

from playground.core import Fire
from playground.core.choices import pending_options
from playground.notation.commands import RecoverCommand
from playground.notation.node_names import groups_text, link_text, name_text
from playground.session.playback.conditions import example_conditions, read
from playground.session.schedule import enabled_timers
from playground.session.session import Session
from playground.session.spelling import spell_timer
from playground.text.errors import BadInput
from playground.text.layer_names import name_timer
from playground.tui.forms.form import (
    Form,
    FormField,
    Values,
    choice_field,
    multi_choice_field,
    split_values,
    text_field,
)
from playground.values import naturally, text

HEAL_LABEL = "heal all"
TWO_SIDES_LABEL = "two sides"
ONE_WAY_LABEL = "one direction"

REAL_TIME_LABEL = "to real time"


def fire_form(session: Session, values: Values) -> Form:
    """Build the form that fires a timer or, if a node must choose, picks one of its options."""
    choosing = pending_options(session.world)
    verb, title = ("choose", "choose for a node") if choosing else ("fire", "fire a timer")
    enabled = enabled_timers(session.state)
    timers = choosing or naturally(session.world.timers)
    if not timers:
        raise BadInput("no timer is set")
    spelt = {spell_timer(Fire(pid, timer)): (pid, timer) for pid, timer in timers}

    def rank(choice: str) -> tuple[bool, bool]:
        """Prefer a timer that can fire, and then one of the selected node."""
        pid, timer = spelt[choice]
        return (pid, timer) in enabled, pid == values.get("pid")

    first = max(spelt, key=rank)
    nodes = session.world.nodes
    names = {each: f"{pid} {name_timer(nodes[pid], timer)}" for each, (pid, timer) in spelt.items()}
    field = choice_field("timer", "timer", names, {"timer": first, **values})
    return Form(title, (field,), lambda v: f"{verb} {v.get('timer', '')}")


def crash_form(session: Session, values: Values) -> Form:
    """Build the form that crashes a node, now or in the middle of a step, or recovers it."""
    pid = choice_field("pid", "node", session.world.rules.pids, values, steers=True)
    if pid.value in session.world.down:
        return _build_recovery(pid, values)
    event = "its last event" if session.just_ran(pid.value) else "its next event"
    hint = f"blank: now; 1: after the first effect of {event}"
    after = text_field("after", "after", values.get("after", ""), hint, _check_optional_integer)

    def spell(v: Values) -> str:
        effects = v.get("after", "").strip()
        return f"crash {name_text(v.get('pid', ''))}" + (f" after={effects}" if effects else "")

    return Form("crash a node", (pid, after), spell)


def recover_form(session: Session, values: Values) -> Form:
    down = [pid for pid in session.world.rules.pids if pid in session.world.down]
    if not down:
        raise BadInput("no node is down")
    return _build_recovery(choice_field("pid", "node", down, values), values)


def _build_recovery(pid: FormField, values: Values) -> Form:
    disk = choice_field("disk", "disk", ["kept", "lost"], values)

    def spell(v: Values) -> str:
        return str(RecoverCommand(v.get("pid", ""), v.get("disk") == "lost"))

    return Form("recover a node", (pid, disk), spell)


def partition_form(session: Session, values: Values) -> Form:
    """Build the form that partitions the network, cuts one directed link, or heals the cuts."""
    pids = session.world.rules.pids
    if len(pids) < 2:
        raise BadInput("a partition needs at least two nodes")
    ways = [TWO_SIDES_LABEL, ONE_WAY_LABEL]
    if session.world.cuts:
        ways.insert(0, HEAL_LABEL)
    how = choice_field("how", "links" if session.world.cuts else "cut", ways, values, steers=True)
    if how.value == HEAL_LABEL:
        return Form("heal the network, or cut more links", (how,), lambda _: "heal")
    if how.value == ONE_WAY_LABEL:
        src = choice_field("src", "from", pids, values)
        dst = choice_field("dst", "to", pids, {"dst": pids[-1], **values})

        def one_way(v: Values) -> str:
            if v.get("src") == v.get("dst"):
                raise BadInput("a node has no link to itself")
            return f"cut {link_text(v.get('src', ''), v.get('dst', ''))}"

        return Form("partition the network", (how, src, dst), one_way)
    side = multi_choice_field("side", "one side", pids, {"side": values.get("pid", ""), **values})

    def two_sides(v: Values) -> str:
        here = split_values(v.get("side", ""))
        there = [p for p in pids if p not in here]
        if not there:
            raise BadInput("leave at least one node on the other side")
        return f"cut {groups_text(here, there)}"

    return Form("partition the network", (how, side), two_sides)


def advance_form(session: Session, values: Values) -> Form:
    """Build the form that advances time, by default until the next timer is due."""
    if session.world.time is None:
        raise BadInput(f"this model has no clocks: timing is {session.world.rules.model.timing}")
    by = session.world.time.next()
    field = text_field("by", "by", values.get("by", text(by or 1)), "10, 0.5 or 1/3", _check_amount)
    return Form("advance time", (field,), lambda v: f"advance {v.get('by', '').strip()}")


def clock_form(session: Session, values: Values) -> Form:
    if session.world.time is None:
        raise BadInput(f"this model has no clocks: timing is {session.world.rules.model.timing}")
    pid = choice_field("pid", "node", ["*", *map(name_text, session.world.rules.pids)], values)
    how = choice_field("how", "change", ["rate", "offset", REAL_TIME_LABEL], values, steers=True)
    hint = "1 is normal, 0.5 half speed" if how.value == "rate" else "2 is forward, -2 is back"
    preposition = "to" if how.value == "rate" else "by"  # an offset is added to the clock
    amount = text_field("by", preposition, values.get("by", "0.5"), hint, _check_amount)

    def spell(v: Values) -> str:
        change = v.get("how", "")
        change = "strobe" if change == REAL_TIME_LABEL else f"{change}={v.get('by', '').strip()}"
        return f"clock {v.get('pid', '')} {change}"

    fields = (pid, how) if how.value == REAL_TIME_LABEL else (pid, how, amount)
    return Form("set a clock", fields, spell)


def heal_form(session: Session, values: Values) -> Form:
    cuts = [link_text(src, dst) for src, dst in naturally(session.world.cuts)]
    if not cuts:
        raise BadInput("no link is cut")
    field = choice_field("link", "link", ["all", *cuts], values)

    def spell(v: Values) -> str:
        return "heal" if v.get("link") == "all" else f"heal {v.get('link', '')}"

    return Form("heal links", (field,), spell)


def random_form(session: Session, values: Values) -> Form:
    """Build the form for random steps. It shows the seed, so that the run can be reproduced."""
    seed = text_field("seed", "seed", values.get("seed", "1"), "an integer", _check_integer)
    steps = text_field("steps", "events", values.get("steps", "20"), "a number", _check_integer)

    def spell(v: Values) -> str:
        return f"seed {v.get('seed', '').strip()} random {v.get('steps', '').strip()}"

    return Form("random events", (seed, steps), spell)


def until_form(session: Session, values: Values) -> Form:
    """Build the form that runs the fair schedule until a condition holds."""
    kinds = [type(f.envelope.message).__name__ for f in session.state.in_flight()]
    first = f"no {kinds[0]} in flight" if kinds else f"{session.world.rules.pids[0]} decided"
    check = partial(read, session)
    field = text_field(
        "condition", "until", values.get("condition", first), example_conditions(session), check
    )
    return Form("run until", (field,), lambda v: f"until {v.get('condition', '').strip()}")


def bookmark_form(session: Session, values: Values) -> Form:
    name = values.get("name", f"event{session.state.step}")
    field = text_field("name", "name", name, "a word", _check_name)
    return Form("bookmark this event", (field,), lambda v: f"bookmark {v.get('name', '').strip()}")


def goto_form(session: Session, values: Values) -> Form:
    history = session.history
    marks = ", ".join(history.bookmarks)
    hint = f"an event, 0 to {history.branch.tip}"
    if marks:
        hint += f", or a bookmark: {marks}"
    if len(history.branches) > 1:
        hint += ", or b1.7: a branch and an event"
    check = partial(_check_moment, session)
    field = text_field("where", "go to", values.get("where", "0"), hint, check)
    return Form("go to an event", (field,), lambda v: f"goto {v.get('where', '').strip()}")


def changes_form(session: Session, values: Values) -> Form:
    hint = "an event, a bookmark, b2 or b2.7"
    check = partial(_check_moment, session)
    since = text_field("since", "since", values.get("since", "0"), hint, check)
    now = str(session.history.step)
    until = text_field("until", "until", values.get("until", now), hint, check)

    def spell(v: Values) -> str:
        return f"changed {v.get('since', '').strip()} {v.get('until', '').strip()}"

    return Form("compare two events", (since, until), spell)


def _check_moment(session: Session, where: str) -> None:
    session.moment(where.strip())


def _check_amount(value: str) -> None:
    if not re.fullmatch(r"-?\d+(\.\d+)?(/[1-9]\d*)?", value.strip()):
        raise BadInput(f"{value!r} is not a number; enter one such as 10, 0.5 or 1/3")


def _check_integer(value: str) -> None:
    if not re.fullmatch(r"\d{1,9}", value.strip()):
        raise BadInput(f"{value!r} is not an integer")


def _check_optional_integer(value: str) -> None:
    if value.strip():
        _check_integer(value)


def _check_name(value: str) -> None:
    if not re.fullmatch(r"[\w.-]+", value.strip()):
        raise BadInput("a name may contain only letters, digits, _, - and .")
