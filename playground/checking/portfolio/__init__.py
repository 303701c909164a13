"""Answers "is there a bug?" by combining exhaustive searches with the fuzzer.

A search is thorough within its bounds and blind beyond them, and the fuzzer is the opposite. The
command line, the screen and the library all come through here, so that nobody has to choose.

check          `check_protocol()`, the entry point: a search, and a look beyond its bounds
auto           shares the time of `--auto` between the three methods below
rising_bounds  a series of searches with rising bounds, which are listed in `ladders`
known_bounds   searches with the bounds of the protocol's other known bugs
random_runs    the fuzzer's part
lying_traitors  repeats a search with forgeries, unless the user has bounded them
changed_rules  what differs if a change is selected; `change_report` words its verdict
reaching_bounds  searches with the faults and inputs that reach a change
lessons        searches for a change from the middle of a related bug's lesson
time_slices    how long a method may search, by the `stopwatch` that all share
outcome        what they have found, as a result, JSON and a file
lacked         what a random run has that the search did not
report         the outcome as sentences, and for the screen
way            the same methods for another question: "can this condition follow?"
"""
