"""Widgets that draw lines of cells. They contain no simulation or protocol logic."""
