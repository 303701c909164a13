"""Views of a session as rows, lanes, previews and diagrams, independent of any terminal library."""
