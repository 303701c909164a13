"""Random walks for `search --walks`, and the runner that they share with the fuzzer."""
