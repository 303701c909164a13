"""The lines that tell a student how an attempt at a challenge stands."""

from playground.player import host
from playground.player.actions import key_of
from playground.player.narration_text import conclusion_lines
from playground.text.styled_text import Line, line, make_visible


def goal_line(goal: str, missing: str = "") -> Line:
    """Return the goal, followed by what an attempt still lacks of it."""
    stated = line(("goal ", "dim"), (make_visible(goal), "now"))
    return line(*stated, (" · so far ", "dim"), make_visible(missing)) if missing else stated


def par_line(moves: int | None, is_pending: bool) -> Line:
    """Return the par, as it follows the allowed moves."""
    label = (" · par ", "dim")
    if moves is None:
        return line(label, "…" if is_pending else "unknown")
    return line(label, str(moves), (" (fewest known)", "dim"))


def compare_to_par(moves: int, par: int) -> str:
    if moves > par:
        return f"Par, the fewest moves known, is {par}: can you find a shorter solution?"
    if moves < par:
        return f"You beat par, which is {par}."
    return "You made par: no shorter solution is known."


def setback_line(reason: str = "") -> Line:
    """Return the keys that lead back from a failed attempt, after the reason for that."""
    return line(
        (f"{reason} " if reason else "", "warn"),
        (f"{key_of('undo')} ", "key"),
        "undoes an event, ",
        (f"{key_of('return')} ", "key"),
        "starts over.",
    )


def success_line() -> Line:
    """Return the keys that lead on from a solution."""
    save = line((f"{key_of('save')} ", "key"), "saves your solution, ")
    again = line((f"{key_of('return')} ", "key"), "starts over")
    menu = line(", ", (f"{key_of('menu')} ", "key"), "opens the menu")
    return line(*save, *again, *(() if "menu" in host.current.hidden else menu), ".")


def claim_line(has_claimed: bool, is_right: bool | None) -> Line:
    """Return how to answer whether the goal is possible, or what follows from the claim."""
    if is_right is False:
        return line(("It is possible. ", "now"), "Find a run that reaches the goal.")
    if has_claimed:
        save = (f"{key_of('save')} ", "key")
        return line(("You claim: impossible. ", "now"), save, "saves this for grading.")
    claim = (f"{key_of('command')}impossible", "key")
    return line(("Is it possible? ", "now"), "Reach the goal, or type ", claim, ".")


def verdict_lines(is_right: bool, conclusion: str) -> list[Line]:
    """Say whether the claim that no run reaches the goal is right, and why."""
    if is_right:
        verdict = line(("✓ Correct: no run reaches the goal.", "good"))
    else:
        verdict = line(("✗ Incorrect: a run reaches the goal. ", "bad"), "Play it to finish.")
    return [verdict, *conclusion_lines(conclusion)]
