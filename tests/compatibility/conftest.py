"""The frozen files are read by the tests beside them, and not collected themselves."""

collect_ignore = ["version_0_1", "version_0_1_late"]
