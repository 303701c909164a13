"""playground export --to challenge: the copy that students get"""

from __future__ import annotations

import os
from pathlib import Path
from typing import TYPE_CHECKING

from playground.cli.out import print_notice
from playground.text.english import join_words
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.catalog.scenario import ScenarioFile


def format_challenge(file: ScenarioFile, output: Path | None) -> str:
    """Return a challenge as a site's visitors get it, and name the files that it needs.

    Raises BadInput if that copy would give the answer away, or replace the teacher's own.
    """
    from playground.web.shared import collect  # slow to import

    challenge = file.scenario.challenge
    if challenge is None:
        raise BadInput(f"{file.path} has no [challenge] table, so there is no task to hand out")
    if challenge.feedback:
        sentence = "with feedback, the students' copy would hold the answer; remove it for homework"
        raise BadInput(sentence, file.place("challenge", "feedback"))
    if output is not None and output.exists() and output.samefile(file.path):
        raise BadInput(f"{output} is your own copy, which grading needs; choose another name")
    shared = collect([str(file.path)])
    [name] = shared.listed
    others = [path for other, path in shared.files.items() if other != name]
    if paths := [os.path.relpath(path, file.path.parent) for path in others]:
        print_notice(f"hand out {join_words(paths)} too; the paths start at the students' copy")
    return shared.read(name).decode()
