"""Tests of real programs as nodes."""
