"""The names of scenarios and protocols, for lists and shell completion.

Completion runs at every press of the tab key, so nothing here imports a protocol.
"""

from collections.abc import Iterable, Mapping
from pathlib import Path

from playground.catalog import comparisons, courses, protocol_index, scenarios

Completion = tuple[str, str]


def complete_scenario(incomplete: str) -> list[Completion]:
    return [*_match_prefix(incomplete, scenarios.titles()), *_complete_path(incomplete, ".toml")]


def complete_protocol(incomplete: str) -> list[Completion]:
    return [*_match_prefix(incomplete, protocol_index.titles()), *_complete_path(incomplete, ".py")]


def complete_lane(incomplete: str) -> list[Completion]:
    return [*complete_protocol(incomplete), *_complete_comparison(incomplete)]


def _complete_comparison(incomplete: str) -> list[Completion]:
    sides = {f"compare/{name}": title for name, title in comparisons.titles().items()}
    return _match_prefix(incomplete, sides)


def complete_script(incomplete: str) -> list[Completion]:
    return [*complete_scenario(incomplete), *_complete_comparison(incomplete)]


def complete_exportable(incomplete: str) -> list[Completion]:
    lectures = _match_prefix(incomplete, courses.titles())
    return [*complete_script(incomplete), *lectures]


def complete_any_name(incomplete: str) -> list[Completion]:
    """Return shell completions for the name of anything that can be opened.

    Courses match only by full name, because a short one may also be a protocol's.
    """
    lectures = [row for row in courses.titles().items() if row[0].startswith(incomplete)]
    return [*complete_scenario(incomplete), *complete_lane(incomplete), *lectures]


def complete_course(incomplete: str) -> list[Completion]:
    return [*_match_prefix(incomplete, courses.titles()), *_complete_path(incomplete, ".toml")]


def complete_challenge(incomplete: str) -> list[Completion]:
    titles = {name: scenarios.read_title(path) for name, path in scenarios.challenges().items()}
    return [*_match_prefix(incomplete, titles), *_complete_path(incomplete, ".toml")]


def complete_file(incomplete: str) -> list[Completion]:
    return list(_complete_path(incomplete, ".toml"))


def _match_prefix(incomplete: str, titles: Mapping[str, str]) -> list[Completion]:
    """Return the full names with this prefix or, if there are none, the short names."""
    full = [(name, title) for name, title in titles.items() if name.startswith(incomplete)]
    short = [(name.split("/")[-1], title) for name, title in titles.items()]
    return full or [(name, title) for name, title in short if name.startswith(incomplete)]


def _complete_path(incomplete: str, ending: str) -> Iterable[Completion]:
    """Complete a path that begins with /, ./, ../ or ~/: with folders, and files of this ending."""
    folder, slash, begun = incomplete.rpartition("/")
    if not slash or folder.split("/")[0] not in ("", ".", "..", "~"):
        return
    try:
        found = sorted(Path(folder + slash).expanduser().iterdir())
    except OSError:
        return
    for path in found:
        if path.name.startswith(begun) and (path.is_dir() or path.suffix.lower() == ending):
            yield f"{folder}/{path.name}{'/' if path.is_dir() else ''}", ""
