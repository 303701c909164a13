"""The page that `playground explain` prints for a protocol."""
