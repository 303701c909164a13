"""The messages that a traitor may forge, in a search and in the fuzzer alike."""
