"""playground check, playground schema"""

from pathlib import Path
from typing import Annotated, Any, NamedTuple

from playground.catalog import comparisons, course, courses, scenario, scenarios
from playground.catalog.masks import Mask
from playground.catalog.resolver import (
    AmbiguousName,
    describe_candidates,
    find_exact_kind,
    is_folder,
)
from playground.catalog.stored_names import name_script
from playground.cli import names
from playground.cli.compare import open_comparison
from playground.cli.folders import expand_folders
from playground.cli.guesses import find_protocol
from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, argument
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_OK,
    print_error,
    print_json,
    print_text,
    print_warning,
)
from playground.cli.play import open_playback
from playground.cli.progress_bar import ProgressBar
from playground.cli.resolving import resolve_name
from playground.consent import NotAllowed
from playground.files.encodings import read_text
from playground.files.toml_reader import check_escapes
from playground.notation.grammar import parse
from playground.shell import quote
from playground.text.english import format_count, join_words
from playground.text.errors import BadInput, locate_errors

Files = Annotated[
    list[str], argument("FILE...", "Names, files (.toml) or folders.", names.complete_scenario)
]


def command(file: Files, as_json: JSON = False) -> int:
    """Validate the structure, names and notation of scenarios, comparisons and courses.

    A course is valid if all its lessons are. No expectation is checked, and a script is played only
    to look for a card's row that `fields` names. If a challenge asks whether its goal is possible,
    a search checks the answer, and it computes a missing par. Markdown that will not be drawn gets
    a warning. Exits with 0 if all files are valid, and with 2 otherwise. To test that a script runs
    to its end, use `play`.
    """
    files = expand_folders(file)
    printed = set[str]()
    results: list[_Checked] = []
    try:
        with ProgressBar("checking files") as bar:
            checker = _Checker(bar)
            for name in files:
                bar.update("checking files", len(results), len(files))
                results.append(checker.check(name))
                if not as_json:
                    _print_result(results[-1], printed)
    except KeyboardInterrupt:
        sentence = f"Interrupted after {len(results)} of {format_count(len(files), 'file')}."
        raise PartialResult(sentence, _report(results)) from None
    if as_json:
        print_json(_report(results))
    else:
        _print_test_commands(results)
    return EXIT_BAD_INPUT if any(result.errors for result in results) else EXIT_OK


class _Checked(NamedTuple):
    """The result for one file.

    names_checked  False if looking up the names of its nodes and messages would start a program
    mask           the setting, if any, that keeps the scenario's known bug from showing
    """

    file: str
    error: BadInput | None = None
    names_checked: bool = True
    mask: Mask = Mask()
    lessons: tuple[_Checked, ...] | None = None  # of a course
    undrawn: tuple[BadInput, ...] = ()  # warnings of Markdown that will not be drawn
    is_index: bool = False

    @property
    def errors(self) -> list[BadInput]:
        """The file's own error, and those of its lessons."""
        return [each.error for each in (self, *(self.lessons or ())) if each.error]

    @property
    def warnings(self) -> list[BadInput]:
        """The file's own warnings, and those of its lessons."""
        return [warning for each in (self, *(self.lessons or ())) for warning in each.undrawn]


class _Checker:
    """Checks each script once, however many arguments and parts of courses name it."""

    def __init__(self, bar: ProgressBar) -> None:
        self._bar = bar
        self._scripts: dict[Path, _Checked] = {}

    def check(self, name: str) -> _Checked:
        try:
            # Resolving a protocol's name would replace it by its lesson. It is to be refused.
            if not (find_exact_kind(name) or is_folder(name)):
                kinds = ("scenario", "comparison", "course")
                name = find_protocol(name) or resolve_name(name, kinds)
            if courses.exists(name):
                return self._check_course(name)
            if comparisons.exists(name) or scenarios.exists(name):
                return self._check_once(name, comparisons.find(name))
            return _check_script(name)  # it is none of these, and loading it says why
        except AmbiguousName as bad:
            choices = describe_candidates(name, bad.candidates)
            return _Checked(name, BadInput(f"{choices}; choose one"))
        except BadInput as bad:
            return _Checked(name, bad)

    def _check_once(self, name: str, script: Path) -> _Checked:
        """Check a script and its narration, or return the earlier result for the same file."""
        from playground.slides.undrawn import check_narration

        path = script.resolve()
        if path not in self._scripts:
            result = _check_script(name)
            undrawn = () if result.error else check_narration(script)
            escapes = () if result.error else check_escapes(read_text(script), script)
            self._scripts[path] = result._replace(undrawn=(*undrawn, *escapes))
        return self._scripts[path]._replace(file=name)

    def _check_course(self, name: str) -> _Checked:
        """Check a course and its lessons. Raises BadInput if its file can't be read."""
        from playground.slides.undrawn import check_course

        # `course.load` stops at the first error, so the lessons are checked one by one before it.
        file = course.parse(courses.find(name))
        lessons: dict[Path | str, _Checked] = {}  # by file; a missing one by its name
        for place in file.places:
            self._bar.update("checking parts", place.number, len(file.course.part))
            try:
                if (script := place.script) and script.resolve() not in lessons:
                    lessons[script.resolve()] = self._check_lesson(place, script)
            except BadInput as missing:
                lessons.setdefault(place.part.play, _Checked(place.part.play, missing))
        names_checked = all(lesson.names_checked for lesson in lessons.values())
        result = _Checked(
            name,
            names_checked=names_checked,
            lessons=tuple(lessons.values()),
            undrawn=(*check_course(file), *check_escapes(file.source, file.path)),
            is_index=file.is_index,
        )
        try:
            course.load(file.path)
        except BadInput as bad:
            return result._replace(error=bad)
        return result

    def _check_lesson(self, place: course.CoursePlace, script: Path) -> _Checked:
        """Check a course's script. An error without a place gets the line that names the script."""
        name = str(script) if scenarios.is_path(place.part.play) else name_script(script)
        result = self._check_once(name, script)
        if result.error is None:
            return result
        return result._replace(
            error=result.error.at(place.file.place("part", place.number, "play"))
        )


def _check_script(name: str) -> _Checked:
    """Validate a scenario or comparison, and return its error instead of raising it."""
    names_checked = True
    mask = Mask()
    try:
        try:
            mask = _validate(name)
        except NotAllowed as refusal:
            if refusal.request:  # a Python file, since no user can agree to a program here
                raise
            names_checked = False
            _validate_syntax(name)
    except BadInput as bad:
        return _Checked(name, bad, names_checked)
    return _Checked(name, None, names_checked, mask)


def _print_result(result: _Checked, printed: set[str]) -> None:
    """Print a file's result, without the messages in `printed`, to which its own are added."""
    for warning in map(str, result.warnings):
        if warning not in printed:
            printed.add(warning)
            print_warning(warning)
    for error in map(str, result.errors):
        if error not in printed:
            printed.add(error)
            print_error(error)
    lessons = result.lessons or ()
    if broken := sum(1 for lesson in lessons if lesson.error is not None):
        print_error(f"{result.file}: errors in {broken} of {format_count(len(lessons), 'lesson')}")
    if not result.errors:
        print_text(f"{result.file}: {_describe_success(result)}")


def _print_test_commands(results: list[_Checked]) -> None:
    """Name the commands that play the valid files. Several of a kind get one, without names."""
    scripts: list[_Checked] = []
    courses: list[_Checked] = []
    for result in results:
        if result.errors:
            continue
        if result.lessons is None:
            scripts.append(result)
        elif result.is_index:  # `course` only lists its lessons
            scripts += result.lessons
        elif result.lessons:
            courses.append(result)
    for command, files in (("playground play", scripts), ("playground course --text", courses)):
        if files:
            name = files[0].file if len(files) == 1 else "FILE"
            print_text(f"Not tested by playing. For that, run: {command} {quote(name)}")


def _describe_success(result: _Checked) -> str:
    count = len(result.warnings)
    proviso = f", with {format_count(count, 'warning')}" if count else ""
    if result.names_checked:
        return f"fine{proviso}"
    unchecked = [lesson.file for lesson in result.lessons or () if not lesson.names_checked]
    what = f"the names in {join_words(unchecked)}" if unchecked else "its names"
    return f"fine in form{proviso}; {what} are not checked, as check never starts a program"


def _report(results: list[_Checked]) -> dict[str, Any]:
    verdict = "fail" if any(result.errors for result in results) else "pass"
    return {"verdict": verdict, "results": [*map(_report_file, results)]}


def _report_file(result: _Checked) -> dict[str, Any]:
    error = next(iter(result.errors), None)
    row = {
        "file": result.file,
        "verdict": "fail" if error else "pass",
        "why": error.sentence if error else "",
        "place": _report_place(error) if error else None,
        "names_checked": result.names_checked,
        **result.mask.report(),
    }
    if result.warnings:
        row["undrawn"] = [
            {"why": each.sentence, "place": _report_place(each)} for each in result.warnings
        ]
    if result.lessons is not None:
        row["lessons"] = [*map(_report_file, result.lessons)]
    return row


def _report_place(error: BadInput) -> dict[str, Any] | None:
    return error.place._asdict() if error.place else None


def _validate(name: str) -> Mask:
    """Load a script with its protocol. Raises BadInput, with the location.

    Return the setting, if any, that keeps a scenario's known bug from showing.
    """
    from playground.slides.scripts import check_figures

    if comparisons.exists(name):
        check_figures(open_comparison(name))
        return Mask()
    playback = open_playback(name)
    if playback.scenario.challenge is not None:
        _validate_challenge(playback.file)
    check_figures(playback)
    return playback.session.mask


def _validate_challenge(file: scenario.ScenarioFile) -> None:
    from playground.teaching.grading.challenge import Task
    from playground.teaching.grading.jobs import check_answer
    from playground.teaching.grading.par import compute_par

    task = Task(file)
    if task.challenge.asks_if_possible and (why := check_answer(task).why):
        raise BadInput(why, file.place("challenge", "impossible"))
    if task.challenge.lacks_par:
        compute_par(task)


def _validate_syntax(name: str) -> None:
    """Check what can be checked of a file without starting the program that it names."""
    if scenarios.exists(name) and not comparisons.exists(name):
        file = scenario.load(scenarios.find(name))
        for number, step in enumerate(file.scenario.step):
            for index, line in enumerate(step.do):
                with locate_errors(file.place, "step", number, "do", index):
                    parse(line)


def schema() -> None:
    """Print the JSON schema of scenario files, for editors."""
    print_json(scenario.schema())
