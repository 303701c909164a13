"""Formats the answer to a timeline as JSON: the keys of every history, and those of a timeline.

`formats/timeline/answers.py` explains the results of a ?. The keys up to "order" are those that
`lincheck_json` has for a recorded history.
"""

from typing import Any

from playground.formats.timeline.answers import Answer, TimelineVerdict, rank_value
from playground.formats.timeline.drawing import draw_timeline
from playground.formats.timeline.labels import format_call
from playground.formats.timeline.sentences import describe_assumptions, describe_conflict
from playground.formats.timeline.timeline import Bar, Initial, Timeline, convert_text
from playground.protocol.consistency.history import UNKNOWN


def report(
    timeline: Timeline, guarantee: str, answer: Answer, guessed: bool, seconds: float
) -> dict[str, Any]:
    """Return the whole JSON object. `guessed` says that the user did not name the model."""
    verdict = answer.verdict
    encoder = _Encoder(timeline, guarantee)
    steps = (f"{step}." for step in verdict.steps)
    explanation = " ".join([*describe_conflict(timeline, guarantee, answer), *steps])
    order = verdict.outcomes.get(())  # the outcome of a timeline without questions
    pending = sum(1 for bar in timeline.bars if bar.end is None)
    return {
        "file": timeline.bars[0].place.file,
        "model": timeline.model,
        "guessed": guessed,
        "notation": "timeline",
        "guarantee": guarantee,
        "verdict": encoder.encode_verdict(verdict),
        "operations": len(timeline.bars),
        "processes": len(timeline.clients),
        "keys": len({*timeline.keys} - {None}),
        "succeeded": len(timeline.bars) - pending,
        "failed": 0,
        "unknown": pending,
        "skipped": list(timeline.skipped),
        "unchecked_reads": 0,
        "ordered_by": "columns" if timeline.has_times else "rows",
        "seconds": round(seconds, 6),
        "configurations": verdict.states,
        "clash": explanation or verdict.reason or None,
        **encoder.encode_prefix(answer),
        "hints": [sentence for sentence, _ in describe_assumptions(timeline, guarantee, answer)],
        "order": None if order is None else encoder.encode_bars(order),
        "drawing": draw_timeline(timeline),
        "bars": encoder.encode_bars(timeline.bars),
        "initial": encoder.encode_initial(timeline.initial),
        "initial_from": timeline.initial.source,
        "other_initial": answer.other_initial and encoder.encode_initial(answer.other_initial),
        "questions": encoder.encode_questions(verdict),
        "outcomes": encoder.encode_outcomes(verdict),
        "conflict": encoder.encode_conflict(answer),
        "touching": encoder.encode_touching(answer),
    }


class _Encoder:
    def __init__(self, timeline: Timeline, guarantee: str) -> None:
        self.timeline = timeline
        self.guarantee = guarantee

    def encode_verdict(self, verdict: TimelineVerdict) -> str:
        words = {True: self.guarantee, False: f"not {self.guarantee}", None: "unknown"}
        return words[verdict.holds]

    def encode_value(self, value: Any) -> Any:
        """Convert a value, which a timeline holds as text.

        As in recorded histories, the model `kv` has strings, and the others numbers and null.
        """
        if isinstance(value, tuple | list):
            return [self.encode_value(part) for part in value]
        if not isinstance(value, str) or self.timeline.model == "kv":
            return None if value is UNKNOWN else value
        return convert_text(value)

    def encode_bar(self, bar: Bar) -> dict[str, Any]:
        return {
            "process": bar.client,
            "f": self.timeline.make_invocation(bar.call).f,
            "key": bar.call.key,
            "value": self.encode_value(bar.call.value),
            "result": self.encode_value(bar.call.result),
            "outcome": "info" if bar.end is None else "ok",
            "invoked": bar.place.line,
            "responded": None if bar.end is None else bar.place.line,
            "columns": [bar.start, bar.end],
            "text": format_call(bar.call),
        }

    def encode_bars(self, bars: tuple[Bar, ...] | list[Bar]) -> list[dict[str, Any]]:
        return [self.encode_bar(bar) for bar in bars]

    def encode_initial(self, initial: Initial) -> list[dict[str, Any]]:
        keys = self.timeline.keys
        return [{"key": key, "value": self.encode_value(initial.at(key))} for key in keys]

    def encode_questions(self, verdict: TimelineVerdict) -> list[dict[str, Any]]:
        questions = []
        for index, bar in enumerate(self.timeline.asked):
            results = None if verdict.holds is None else verdict.list_results(index)
            questions.append({"bar": self.encode_bar(bar), "results": self.encode_value(results)})
        return questions

    def encode_outcomes(self, verdict: TimelineVerdict) -> list[dict[str, Any]] | None:
        if verdict.holds is None or not self.timeline.asked:
            return None
        return [
            {"results": self.encode_value(results), "order": self.encode_bars(order)}
            for results, order in verdict.outcomes.items()
        ]

    def encode_conflict(self, answer: Answer) -> dict[str, Any] | None:
        """Describe the first result that no order explains, and the earlier ones against it."""
        if answer.conflict is None:
            return None
        return {
            "bar": self.encode_bar(answer.conflict.bar),
            "given": self.encode_bars(answer.conflict.given),
            "results": self.encode_value(sorted(answer.conflict.possible, key=rank_value)),
        }

    def encode_prefix(self, answer: Answer) -> dict[str, Any]:
        """Return the keys that a recorded history has for its shortest failing prefix.

        Here the prefix is the conflicting bar, after all bars that it does not precede.
        """
        if answer.conflict is None or self.guarantee != "linearizable":
            return {"possible": [], "shortest": None, "prefix": None}
        last = answer.conflict.bar
        earlier = [bar for bar in self.timeline.bars if bar != last and not last.precedes(bar)]
        earlier.sort(key=lambda bar: bar.start)
        states = answer.conflict.possible if last.call.f == "read" else ()
        return {
            "possible": self.encode_value(sorted(states, key=rank_value)),
            "shortest": True,
            "prefix": self.encode_bars([*earlier, last]),
        }

    def encode_touching(self, answer: Answer) -> dict[str, Any] | None:
        """Describe the columns in which one bar ends and another starts.

        Such bars count as concurrent. The keys say what would follow if they were ordered instead.
        """
        other = answer.if_ordered
        if other is None:
            return None
        return {
            "columns": sorted({bar.start for _, bar in self.timeline.touching}),
            "concurrent": True,
            "matters": answer.verdict.differs(other),
            "verdict_if_ordered": self.encode_verdict(other),
            "outcomes_if_ordered": self.encode_outcomes(other),
        }
