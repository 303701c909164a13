"""The overview of a comparison, which the screen, the terminal and slides all draw."""
