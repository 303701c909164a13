"""One search from a session: `request` reads its options, `find` runs the model checker, and
`sentences` words the outcome. The command line, the screen and `search()` share them.
"""
