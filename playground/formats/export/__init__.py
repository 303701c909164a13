"""Writers for other tools' formats: Mermaid, ShiViz, TLA+, Jepsen, asciinema and SVG."""
