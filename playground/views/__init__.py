"""Views of a session as rows, previews and diagrams, independent of any terminal library."""
