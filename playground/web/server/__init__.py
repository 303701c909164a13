"""The server behind `playground serve`."""
