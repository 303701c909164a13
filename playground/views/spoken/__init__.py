"""Describes a run in sentences that can be read aloud: no meaning depends on a sign or a column."""
