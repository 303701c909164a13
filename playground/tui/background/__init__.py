"""What the screen does between key presses: verdicts, the search for a par, and waves."""
