"""The templates of `playground new`. They are real, tested modules, so they can't go stale."""
