"""Views of the history: its branches, its bookmarks, and the differences between two states."""

from collections.abc import Iterator

from playground.notation.property_names import name_in_sentence
from playground.protocol.role import variables
from playground.session.branch import Branch
from playground.session.history import History
from playground.session.session import Session
from playground.session.state import State
from playground.text.delta import change_label
from playground.text.layer_names import name_variable
from playground.text.styled_text import Line, line, make_visible
from playground.views.event_text import event_text
from playground.views.timers import timer_views

MAX_SHOWN_MESSAGES = 12
"""The maximum number of messages to list individually."""

BRANCH_COLUMNS = 21


def branch_lines(history: History) -> list[tuple[Line, str]]:
    """Return a line for each branch, with the `goto` argument that leads to its last step."""
    longest = max(branch.tip for branch in history.branches) or 1
    return [
        (_describe_branch(history, branch, longest), f"b{branch.number}")
        for branch in history.branches
    ]


def _describe_branch(history: History, branch: Branch, longest: int) -> Line:
    is_current = history.branch is branch
    # After an undo past its fork, the current step lies on an ancestor of the current branch.
    holds_current_step = history.branch.owner(history.step) is branch
    name = f"branch {branch.number:<3}"
    about = _describe_span(branch.fork + 1, branch.tip)
    command = ""
    if branch.parent:
        about += f", from event {branch.fork} of branch {branch.parent.number}"
        command = f": {make_visible(branch.chosen_name or branch.first_command)}"
    return line(
        (f"▸ {name}", "now") if is_current else (f"  {name}", "strong"),
        (
            _draw_branch(history, branch, longest),
            "arrow" if is_current or holds_current_step else "dim",
        ),
        (f"  {about}", "dim"),
        (command, "code"),
    )


def _describe_span(first: int, last: int) -> str:
    if first >= last:
        return f"event {last}" if first == last else "no events yet"
    return f"events {first} to {last}"


def _draw_branch(history: History, branch: Branch, longest: int) -> str:
    """Draw a branch to scale, with its bookmarks and the current step.

    Column 0 is the start of the run, and column `BRANCH_COLUMNS` the step `longest`. If both are
    10, a branch from step 3 to 8 with a bookmark at 5 and the current step at 8 is "   └─⚑──●  ".
    """

    def scale(step: int) -> int:
        return round(step * BRANCH_COLUMNS / longest)

    begin = scale(branch.fork)
    end = scale(branch.tip)
    rule = " " * begin + ("└" if branch.parent else "") + "─" * (end - begin)
    drawn = list(rule.ljust(BRANCH_COLUMNS + 1))
    for there, step in history.bookmarks.values():
        if there.owner(step) is branch:
            drawn[scale(step)] = "⚑"
    if history.branch.owner(history.step) is branch:
        drawn[scale(history.step)] = "●"
    return "".join(drawn)


def state_at(history: History, branch: Branch, step: int) -> State:
    """Return the state at a step of any branch, without moving the session."""
    if history.branch.tip >= step and history.branch.owner(step) is branch.owner(step):
        return history.at(step)
    # The history reads only along its current branch, so visit the other one and return.
    current_branch = history.branch
    current_step = history.step
    state = history.go(step, branch)
    history.go(current_step, current_branch)
    return state


def compare_steps(session: Session, where: str, there: str = "") -> list[Line]:
    """List the differences between two `goto` targets; the second defaults to the current step.

    Raises BadInput for an unknown target.
    """
    history = session.history
    before = state_at(history, *session.moment(where))
    after = state_at(history, *session.moment(there)) if there else session.state
    titles = {p.name: name_in_sentence(p, short=True) for p in session.properties}
    return [*compare_states(before, after), *_compare_verdicts(before, after, titles)]


def compare_states(before: State, after: State) -> Iterator[Line]:
    """Yield the differences in nodes and messages between two states of any branches."""
    for pid in after.world.rules.pids:
        if lines := list(_compare_node(before, after, pid)):
            yield line((pid, "name"))
            yield from lines
    yield from _list_own_messages("no longer in flight", before, after)
    yield from _list_own_messages("in flight now", after, before)


def _list_own_messages(title: str, state: State, other: State) -> Iterator[Line]:
    """List the messages that are in flight in `state`, but not in the `other`."""
    known = {(f.name, f.envelope) for f in other.in_flight()}  # ids recur across branches
    own = [f for f in state.in_flight() if (f.name, f.envelope) not in known]
    if own:
        yield line((f"{title}: {len(own)}", "strong"))
    for flight in own[:MAX_SHOWN_MESSAGES]:
        envelope = flight.envelope
        link = f"{envelope.src} → {envelope.dst}"
        yield line(f"  {event_text(envelope.message)} ", (link, "dim"))


def _compare_verdicts(before: State, after: State, titles: dict[str, str]) -> Iterator[Line]:
    was, now = ({b.property: b for b in state.broken} for state in (before, after))
    for name in [n for n in now if n not in was]:
        verdict = now[name].make_verdict(f"the {titles[name]}", f"at event {now[name].step}")
        yield line((f"{verdict.sign} {make_visible(verdict.format_line())}", "bad"))
    for name in [n for n in was if n not in now]:
        yield line((f"✓ the {titles[name]} is not violated here", "good"))
    for name in sorted(set(after.goals) - set(before.goals)):
        yield line((f"✓ the {titles[name]} is reached at event {after.goals[name]}", "good"))
    for name in sorted(set(before.goals) - set(after.goals)):
        yield line((f"… the {titles[name]} has not been reached here", "warn"))


def _compare_node(before: State, after: State, pid: str) -> Iterator[Line]:
    was_down = pid in before.world.down
    is_down = pid in after.world.down
    if was_down != is_down:
        yield line("  ", ("✖ down", "bad") if is_down else ("▲ recovered", "good"))
    node = after.world.nodes[pid]
    earlier = {name: value for name, value, _ in variables(before.world.nodes.get(pid, node))}
    for name, value, _ in variables(node):
        if (old := earlier.get(name, value)) != value:
            change = make_visible(change_label(old, value))
            yield line(f"  {name_variable(node, name)} ", (change, "now"))
    yield from _compare_timers(before, after, pid)
    yield from _compare_decisions(before, after, pid)


def _compare_timers(before: State, after: State, pid: str) -> Iterator[Line]:
    for timer in timer_views(pid, before, after):
        if timer.new:
            yield line("  ", ("◷ ", "warn"), f"{make_visible(str(timer))} is set")
    for timer in timer_views(pid, before, before):
        if (pid, timer.fire.timer) not in after.world.timers:
            yield line("  ", ("◷ ", "dim"), f"{make_visible(str(timer))} is no longer set")


def _compare_decisions(before: State, after: State, pid: str) -> Iterator[Line]:
    old = before.latest.get(pid)
    new = after.latest.get(pid)
    if new is not None and (old is None or old.output != new.output):
        yield line("  ", (f"★ {event_text(new.output)} at event {new.step}", "good"))
    elif old is not None and new is None:
        yield line("  ", ("★ has not decided here", "warn"))
