"""Looking for bugs. Playing needs none of this, and each package imports only those above it.

model_checker  exhaustive search, proofs and random runs over worlds
audit          tests what a verdict assumes about a user's file
forgeries      the messages that a traitor may forge
inputs         the inputs that nodes may be given
findings       the verdict, report and counterexample of a search or the fuzzer
search         one search from a session: its options and its outcome
fuzz           the fuzzer
portfolio      searches and the fuzzer combined, as for `--auto` and `--way`
api            the functions that `playground.testing` and `playground.search` export
"""
