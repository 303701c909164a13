"""Prints a course or an index of slides as plain text."""

from playground.catalog import comparisons, courses
from playground.catalog.course import CourseFile, CoursePlace, load
from playground.cli.out import print_text, terminal_width
from playground.cli.styled_out import PIPE_COLUMNS, StyledPrinter
from playground.shell import quote
from playground.text.blocks import LEVEL_COLUMNS, Table
from playground.text.english import add_full_stop, format_count
from playground.text.markdown import parse_paragraphs
from playground.text.pages.terminal import format_table, read_for_terminal, replace_wide_tables
from playground.text.styled_text import line, plain_text

# The widths of the columns in an index and in a week's outline. A longer text shifts its own row.
COMMAND_WIDTH = 46
STAGE_WIDTH = 12
NAME_WIDTH = 24


def print_course(name: str, verbose: bool = False) -> int:
    """Print a whole course as plain text and return the exit status. Raises BadInput."""
    file = load(courses.find(name))
    if file.is_index:
        _print_index(file)
        return 0
    parts = file.course.part
    title = add_full_stop(file.course.title)
    print_text(f"{title} A course of {len(parts)} parts, {file.minutes} minutes.", "bold")
    _print_paragraphs(file.course.lesson)
    for week in range(1, len(file.course.week) + 1):
        _print_week(file, week)
    status = 0
    for number, part in enumerate(parts):
        print_text()
        if CoursePlace(file, number).begins_week:
            print_text(file.name_week(part.week), "bold")
            print_text()
        heading = f"Part {number + 1} of {len(parts)}, {format_count(part.minutes, 'minute')}"
        print_text(f"{heading}: {file.title(number)}", "bold")
        print_text()
        _print_page(part.text)
        if part.play:
            status = max(status, _play(CoursePlace(file, number), verbose))
    return status


def _print_week(file: CourseFile, week: int) -> None:
    """Print the outline of a week, with the names that open its parts."""
    print_text()
    print_text(file.name_week(week), "bold")
    _print_paragraphs(file.describe_week(week), indent=2)
    for place in file.list_week(week):
        name = place.script.stem if place.script else ""
        margin = f"{place.part.stage:{STAGE_WIDTH}} {name:{NAME_WIDTH}} "
        print_text(margin + place.title, indent=2, hang=STAGE_WIDTH + NAME_WIDTH + 2)
    if deeper := file.course.week[week - 1].deeper:
        print_text(
            f"{'go deeper':{STAGE_WIDTH}} {', '.join(deeper)}", indent=2, hang=STAGE_WIDTH + 1
        )


def _print_index(file: CourseFile) -> None:
    """Print each slide with the commands that open its lessons. Nothing is played."""
    print_text(file.course.title, "bold")
    print_text(file.credit)
    _print_paragraphs(file.course.lesson)
    for place in file.places:
        part = place.part
        if place.begins_week:
            print_text()
            print_text(file.name_week(part.week), "bold")
            _print_paragraphs(file.describe_week(part.week))
        if not place.continues_slide:
            print_text()
            print_text(part.slide, "bold")
        if place.script is None:
            _print_page(part.text, indent=2)
            continue
        name = str(place.script) if part.play.lower().endswith(".toml") else part.play
        until = f" --until {quote(part.start)}" if part.start else ""
        command = f"playground {quote(name)}{until}"
        print_text(f"{command:{COMMAND_WIDTH}}  # {place.title}", indent=2, hang=COMMAND_WIDTH + 4)


def _play(place: CoursePlace, verbose: bool) -> int:
    from playground.cli.compare import open_comparison
    from playground.cli.compare_text import ComparisonPrinter
    from playground.cli.play import open_playback
    from playground.cli.play_text import PlaybackPrinter

    script = str(place.script)
    if comparisons.exists(script):
        return ComparisonPrinter(open_comparison(script), verbose=verbose, place=place).play()
    return PlaybackPrinter(open_playback(script), verbose=verbose, place=place).play()


def _print_page(text: str, indent: int = 0) -> None:
    columns = (terminal_width() or PIPE_COLUMNS) - indent
    for block in replace_wide_tables(read_for_terminal(text), columns):
        if isinstance(block, Table):
            printer = StyledPrinter()
            print_text()
            for row in format_table(block, columns):
                printer.print_row(line(" " * indent, *row) if row else ())
            print_text()
        else:
            margin = indent + LEVEL_COLUMNS * block.depth
            hang = len(block.mark) + 1 if block.mark else 0
            print_text(plain_text(block.marked_cells), indent=margin, hang=hang)


def _print_paragraphs(text: str, indent: int = 0) -> None:
    for paragraph in parse_paragraphs(text):
        print_text(plain_text(paragraph), indent=indent)
