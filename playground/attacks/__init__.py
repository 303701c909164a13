"""What the forging sheet shows: a message as editable rows, and ready-made attacks."""
