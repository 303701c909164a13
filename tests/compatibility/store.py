"""Writes the files that users keep, so that later releases can be tested with them.

`python -m tests.compatibility.store FOLDER` needs a folder with just the files `WRITTEN_BY_HAND`.
It adds the others through the functions that the screen and the commands call.
"""

import json
import os
import shutil
import sys
from contextlib import chdir
from pathlib import Path
from tempfile import TemporaryDirectory

import playground
from playground.catalog import comparisons, course, courses, scenarios
from playground.cli.run import run
from playground.folders import DATA_VARIABLE, data_folder
from playground.player import answers
from playground.player.first_lessons import CLAIMED_FILE, record_completed
from playground.player.open_session import OpenSession
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.locating import link_to_run, link_to_start
from tests.compatibility.stored import (
    COURSE_FILES,
    INSTALLATION,
    LINKS,
    OWN_FOLDER,
    WRITTEN_BY_HAND,
)

# For each run: what it opens, up to which step of the script, and what the user then types.
SESSIONS = {
    "free_play": ("raft", None, ["run live 30", "crash p1", "cut {p2} | {p3}", "run fifo 4"]),
    "included_lesson": (
        "px_duel",
        4,
        ["drop m7", "duplicate m8", "edit m9 value=X", "run fifo 6", "undo 2"],
    ),
    "own_lesson": ("lesson.toml", "1a", ["forge Vote p1>c vote=no", "run fifo 2"]),
}

SOLUTION = (
    "deliver Request p1>p2",
    "deliver Reply p2>p1",
    "forge Reply p1>p2 time=1",
    "deliver Reply p1>p2",
)

SEARCH = "search two_phase_commit --set bug=hasty_answer --set participants=2 --crashes 1"

# The commands, each with its exit status. A search that finds a violation exits with 1.
COMMANDS = {
    "check lesson.toml course.toml index.toml": 0,
    "export lesson.toml --until 1 --to slides -o slides": 0,
    "export lesson.toml --until 1 --to markdown -o markdown": 0,
    "export lesson.toml --until 1 --to pptx -o deck.pptx": 0,
    "export question.toml --to challenge -o handout.toml": 0,
    "search hopeful.py --set bug=hopeful --timers 1 --save changed.toml": 1,
    f"{SEARCH} --save found.toml": 1,
    f"{SEARCH} --save test_found.py": 1,
}

LINKED_COURSES = ("course.toml", "index.toml", "courses/cap", "courses/chase", "courses/semester")
LINKS_PER_COURSE = 4


def store_run(name, host):
    """Write a run's journal and its saved scenario, and return its link."""
    opens, until, lines = SESSIONS[name]
    opened = OpenSession.open(opens, until)
    for line in lines:
        opened.session.execute(line)
    opened.begin_save(f"{name}.toml").finish()
    opened.journal.store()
    opened.close()
    shutil.copyfile(opened.journal.path, f"{name}.journal")
    return link_to_run(opened, host.own_files()).suffix()


def store_claim():
    """Claim that the question's goal is impossible, and save that as a student does."""
    opened = OpenSession.open("question.toml", 1)
    opened.claim_impossible()
    opened.begin_save("claim.toml").finish()
    opened.close()
    record_completed(scenarios.find("question.toml"), CLAIMED_FILE)


def store_solution():
    """Solve an included challenge, and keep its journal."""
    opened = OpenSession.open("one_forged_yes", 1)
    for line in SOLUTION:
        opened.session.execute(line)
    opened.journal.mark_solved()
    opened.close()
    shutil.copyfile(opened.journal.path, "solution.journal")


def store_attempt():
    """Make the first move in an included challenge, and save that unsolved run."""
    opened = OpenSession.open("one_forged_yes", 1)
    opened.session.execute(SOLUTION[0])
    opened.begin_save("attempt.toml").finish()
    opened.close()


def link_to_parts(name):
    """Yield links to parts from all over a course, each with the name of its lesson."""
    places = course.load(courses.find(name)).places
    scripted = [place for place in places if place.script]
    lessons = [place for place in scripted if not comparisons.exists(str(place.script))]
    for place in lessons[:: max(1, len(lessons) // LINKS_PER_COURSE)]:
        opened = OpenSession.open(str(place.script), 0)
        opened.place = place
        opened.close()
        yield link_to_start(opened).suffix(), place.script.stem


def store_progress():
    """Complete three lessons. In the last two, miss the first question and answer the others."""
    tutorial, *lessons = map(scenarios.find, ("commit/tutorial", "px_duel", "lesson.toml"))
    for script in (tutorial, *lessons):
        record_completed(script)
    for script in lessons:
        for number, asked in enumerate(answers.list_questions(script)):
            question = asked.question
            wrong = next(choice for choice in question.choices if choice != question.answer)
            chosen = question.answer if number else wrong
            answers.record_answer(script, asked.step, question, chosen, asked.position)
    for path in data_folder().glob("*.txt"):
        shutil.copyfile(path, path.name)


def store_all():
    """Write all files into the working directory."""
    for command, status in COMMANDS.items():
        assert run(command.split()) == status, command
    host = VisitorHost(None, COURSE_FILES, ())
    runs = {name: store_run(name, host) for name in SESSIONS}
    parts = dict(link for name in LINKED_COURSES for link in link_to_parts(name))
    Path(LINKS).write_text(json.dumps({"runs": runs, "parts": parts}, indent=2) + "\n", "utf-8")
    store_claim()
    store_solution()
    store_attempt()
    store_progress()


def hide_paths(folder):
    installation = Path(playground.__file__).resolve().parents[1]
    for path in [*folder.glob("*.journal"), *folder.glob("*.txt")]:
        text = path.read_text("utf-8").replace(str(folder), OWN_FOLDER)
        path.write_text(text.replace(str(installation), INSTALLATION), "utf-8")


def main(target):
    if {path.name for path in target.glob("*")} != {*WRITTEN_BY_HAND}:
        sys.exit(f"{target} must hold only {', '.join(WRITTEN_BY_HAND)}; stored files never change")
    # Like a user's, the files are written outside the installation.
    with TemporaryDirectory() as temporary:
        folder = Path(temporary, "class").resolve()
        os.environ[DATA_VARIABLE] = str(folder.with_name("data"))
        shutil.copytree(target, folder)
        with chdir(folder):
            store_all()
        hide_paths(folder)
        shutil.copytree(folder, target, dirs_exist_ok=True)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
