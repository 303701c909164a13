"""The line mode: reads commands, one per line, and answers in sentences.

It drives the same `OpenSession` and `ScriptNarrator` as the screen, so lessons, challenges and
journals behave as they do there.

    start      opens a name, and reads the lines from a terminal or a pipe
    words      what each line does, and the help
    controls   the words that change the run
    reports    the words that only describe it, and what is said after a command
    voice      prints the sentences
"""
