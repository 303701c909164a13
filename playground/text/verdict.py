"""The first line of every verdict, on the screen, on slides and in the reports of all commands.

Readers often stop after a verdict's first words, so those must be true by themselves. A verdict has
one word, which the evidence decides: a doubt changes the word, and adds no caveat. The word comes
before the subject, because the name of a missed goal, such as "Value chosen", reads as a success.
The manual defines the words in `docs/verdicts.md`.
"""

from typing import Literal, NamedTuple

from playground.text.english import add_full_stop, capitalise, join_words, list_words

Word = Literal[
    "violated",  # a run breaks a safety property
    "blocked",  # a goal is not reached, even if the run goes on
    "livelock",  # the same, in a cycle that outlasts all repairs, or that a fair order leaves
    "possible",  # a run reaches a condition
    "impossible",  # no run within the bounds does
    "complete",  # no run within the bounds fails
    "not found",  # some runs were tried, and none fails
    "unknown",  # the question was not decided, or not exercised
    # Nothing has failed in one run so far:
    "holds",
    "reached",
    "open",
]

SIGNS: dict[Word, str] = {
    "violated": "✗",
    "blocked": "⊘",
    "livelock": "↻",
    "unknown": "?",
    "holds": "✓",
    "reached": "✓",
    "open": "…",
}
"""The signs of the words that a single run can get."""

STUCK: frozenset[Word] = frozenset({"blocked", "livelock"})
"""The words for a goal that a run misses."""

_MISSES: dict[Word, str] = {
    "blocked": " not reached",
    "livelock": " not reached",
    "open": " not reached yet",
}
"""What follows the name of a goal that does not hold."""

NOT_PROMISED = " (not promised)"
"""What follows every claim that a property fails, if the model gives it up."""


def note_given_up(is_given_up: bool) -> str:
    return NOT_PROMISED if is_given_up else ""


def mentions_stuck(narration: str) -> bool:
    """Check whether narration is probably about a goal that is stuck."""
    return not list_words(narration.lower()).isdisjoint({*STUCK, "block", "deadlock"})


class Verdict(NamedTuple):
    """A word, what it is said of, and how far it reaches.

    subjects  properties under the names that this reader knows, or a phrase such as a condition
    scope     follows the word, as "at event 7", "until c recovers" or "within bounds" do
    detail    what the reader asks next, such as the values that clash. It never weakens the word.
    aside     ends the claim; see `NOT_PROMISED`
    cut_off   opens the claim on a goal that a partition blocks, as in "p3 is cut off"
    is_local  the other nodes reach that goal
    """

    word: Word
    subjects: tuple[str, ...] = ()
    scope: str = ""
    detail: str = ""
    aside: str = ""
    cut_off: str = ""
    is_local: bool = False

    @property
    def sign(self) -> str:
        return SIGNS[self.word]

    def format_word(self) -> str:
        """Return "blocked until c recovers", for a table whose row already names the subject."""
        if self.is_local:
            return f"{self.word} only where {self.cut_off}{self._append_scope()}"
        return f"{self.word} {self.scope}".rstrip()

    def _append_scope(self) -> str:
        """Return the scope as it follows the place of a local block."""
        separator = " " if self.scope.startswith("(") else ", "
        return separator + self.scope if self.scope else ""

    def format_list(self, miss: str = "") -> str:
        """Return "Violated: Agreement and Validity", for a summary that goes word by word."""
        return f"{capitalise(self.format_word())}: {join_words(self.subjects)}{miss}{self.aside}"

    def format_claim(self) -> str:
        """Return the verdict without its detail, in one of these forms:

        Agreement is violated at event 7
        Blocked until c recovers: Termination not reached
        p3 is cut off: Progress is blocked only there, until the network heals
        No violation found with one crash
        Impossible within bounds: p3.state == leader
        """
        subject = join_words(self.subjects)
        verb = "are" if len(self.subjects) > 1 else "is"
        if self.is_local:
            scope = self._append_scope()
            return f"{self.cut_off}: {subject} {verb} blocked only there{scope}{self.aside}"
        if self.word == "violated":
            return f"{subject} {verb} {self.format_word()}{self.aside}"
        if self.word == "not found":
            return f"No {subject or 'violation'} found {self.scope}".rstrip()
        if not subject:
            return capitalise(self.format_word())
        claim = self.format_list(_MISSES.get(self.word, ""))
        return f"{self.cut_off}. {claim}" if self.cut_off else claim

    def format_detail(self) -> str:
        """Return the detail as it follows the claim, or ""."""
        if not self.detail:
            return ""
        has_colon = bool(self.subjects) and self.word not in ("violated", "not found")
        return f"{';' if has_colon else ':'} {self.detail}"

    def format_line(self) -> str:
        """Return the claim and its detail, without a full stop."""
        return self.format_claim() + self.format_detail()

    def format_sentence(self) -> str:
        return add_full_stop(self.format_line())

    def format_counterexample(self, label: str = "") -> str:
        """Return the sentence for a run that a search or the fuzzer has picked out of many. Other
        runs may reach the goal, and users' scripts match these openings:

        chosen may never be reached (Value chosen): blocked until a1 recovers.
        unanimity is violated (Commit Validity): c committed, but p1 has not voted yes.
        """
        aside = f" ({label})" if label else ""
        if self.word in STUCK:
            claim = f"{join_words(self.subjects)} may never be reached{aside}: {self.format_word()}"
        else:
            claim = self.format_claim() + aside
        return add_full_stop(f"{claim}: {self.detail}" if self.detail else claim)


NO_PROPERTIES = Verdict("unknown", detail="the protocol has no properties to check")
