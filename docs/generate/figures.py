"""Generate the exported figures in docs/:  python -m docs.generate.figures"""

from pathlib import Path

from docs.generate.pictures import IMAGES
from playground.catalog import scenario, scenarios
from playground.cli.export import ExportSubject, as_svg
from playground.session.playback.playback import Playback
from playground.slides.compose import compose
from playground.slides.deck import Deck
from playground.slides.svg import render


def draw_figures() -> dict[Path, str]:
    deck = Deck()
    deck.add_script(Playback(scenario.load(scenarios.find("px_duel"))), 5)
    whole = as_svg(ExportSubject("kafka_lost_record"))
    return {
        IMAGES / "slide.svg": render(compose(deck.pages[-1], len(deck.pages))),
        IMAGES / "lost_record.svg": whole,
    }


def main() -> None:
    for path, svg in draw_figures().items():
        path.write_text(svg, encoding="utf-8")


if __name__ == "__main__":
    main()
