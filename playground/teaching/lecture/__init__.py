"""The lecturer's notes, and the shared position that a second terminal follows."""
