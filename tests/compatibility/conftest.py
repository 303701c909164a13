"""The frozen files are read by the tests beside them, and not collected themselves."""

collect_ignore_glob = ["version_*"]
