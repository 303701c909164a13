"""Where things are in Pyodide's file system."""

PACKAGES = "/lib/python3.14/site-packages"
STANDARD_LIBRARY = "/lib/python314.zip"

HOME = "/home/pyodide"
DATA_FOLDER = f"{HOME}/data"
FILES_FOLDER = f"{HOME}/files"
"""The visitor's working directory, which starts with the lecturer's files."""

MANIFEST = f"{HOME}/shared.json"
"""Names the lecturer's files."""
