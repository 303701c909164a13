"""The parts of the static site that run under Pyodide."""
