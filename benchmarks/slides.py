"""How legible and how wordy the bundled slides are, and how their time grows with the run."""

from collections.abc import Iterator
from pathlib import Path
from statistics import median
from time import process_time

from benchmarks.measure import Figure, start_session
from playground.catalog import comparisons, course, courses, scenario, scenarios
from playground.session.playback.playback import Playback
from playground.session.playback.save import script_lines
from playground.slides.compose import compose
from playground.slides.deck import Deck
from playground.slides.slide import Slide, Text
from playground.slides.svg import render
from playground.text.styled_text import plain_text
from tests.slides.checks import is_legible, list_shapes, make_deck


def _time_raft(steps: int) -> float:
    """Return the CPU time for the slides of a saved run, with a slide for each step."""
    session = start_session("raft")
    session.execute(f"run random {steps}")
    script = [
        scenario.ScenarioStep(do=[each]) for each in script_lines(session, range(1, steps + 1))
    ]
    source = scenario.dump(scenario.Scenario("Raft", "raft", step=script))
    began, deck = process_time(), Deck()
    deck.add_script(Playback(scenario.parse(source, Path("raft.toml"))))
    for page in deck.pages:
        render(compose(page))
    return process_time() - began


def _count_words(slide: Slide) -> int:
    """Count everything between spaces, also numbers, symbols and the heading."""
    return sum(len(plain_text(e.cells).split()) for e in slide.elements if isinstance(e, Text))


def figures(scale: float) -> Iterator[Figure]:
    short, long = (_time_raft(max(round(steps * scale), 2)) for steps in (100, 300))
    yield Figure("slides, 3 times the steps", f"{long:.1f} s", f"{short:.1f} s", long / short, 4)
    paths = [*scenarios.files().values(), *comparisons.files().values()][
        :: max(1, round(1 / scale))
    ]
    slides = (slide for path in paths for slide in make_deck(path).slides)
    legible = [is_legible(slide) for slide in slides if list_shapes(slide, "lifeline")]
    bad = legible.count(False)
    yield Figure(
        "illegible diagrams", f"{bad}", f"of {len(legible):,}", 100 * bad / len(legible), 2, "%"
    )
    semester = Deck()
    semester.add_course(course.load(courses.find(courses.SEMESTER)), 1 if scale < 1 else None)
    words = [_count_words(compose(page)) for page in semester.pages]
    middle = median(words)
    yield Figure("words on a slide, median", f"{middle:g}", f"of {len(words):,}", middle, 70, "")
