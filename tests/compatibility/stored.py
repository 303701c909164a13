"""The layout of a folder of stored files, which `store` writes and `test_stored_files` reads."""

COURSE_FILES = ("lesson.toml", "course.toml", "index.toml")
"""A lecturer's lesson, course and slide index, with the keys that the release knows."""

EXAM_FILES = ("question.toml", "timeline.txt", "hopeful.py")
"""Since 0.4: a challenge that begins in a given state, a timeline, and a changed rule."""

WRITTEN_BY_HAND = (*COURSE_FILES, *EXAM_FILES)

RUNS = ("free_play", "included_lesson", "own_lesson")
"""Each run is stored in three forms: NAME.journal, the saved NAME.toml, and a link."""

LINKS = "links.json"
"""The link to each run, and the lesson that each link to a part of a course opened."""

OWN_FOLDER = "/home/learner"
INSTALLATION = "/opt/playground"
"""These stand in the files for the two paths of the machine that wrote them."""
