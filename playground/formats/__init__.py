"""Other tools' file formats: exports of a run, and histories recorded by Jepsen."""
