"""Turns key presses and clicks on the play screen into commands or forms."""
