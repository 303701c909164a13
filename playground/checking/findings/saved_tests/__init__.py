"""Saved tests: a run that has to keep failing while its protocol is edited, until the bug is fixed.

`lines` writes the run so that few edits affect it, `follow` executes it in the edited protocol,
`nearby` tries variations of it, and `report` words the result.
"""
