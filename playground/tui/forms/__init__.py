"""Forms whose fields are turned into commands."""
