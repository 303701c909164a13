"""The manual as searchable web pages, built by Sphinx: `python -m docs.manual`.

The pages stay plain Markdown for a code host, so this package supplies what Sphinx would otherwise
need special syntax for.
"""
