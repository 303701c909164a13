"""State shared by all screens with a session: the open session, narration, verdicts and waves."""
