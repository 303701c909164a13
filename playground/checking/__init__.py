"""Looking for bugs. Playing needs none of this, and each package imports only those above it.

model_checker  exhaustive search, proofs and random runs over worlds
audit          tests what a verdict assumes about a user's file
search         one search from a session: its options, counterexample and report
fuzz           the fuzzer
portfolio      searches and the fuzzer combined, as for `--auto` and `--way`
api            the functions that `playground.testing` and `playground.search` export
"""
