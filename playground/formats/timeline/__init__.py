"""Histories as exams draw them, with a row for each client and a bar for each operation.

`reading` turns a text into a `Timeline`, with `characters`, `rows`, `plain_rows`, `labels` and
`initial`, and `drawing` turns it back. `answers` checks it, with `orders`, `conflicts` and
`guarantees`, and `sentences` puts the answer into words.
"""
